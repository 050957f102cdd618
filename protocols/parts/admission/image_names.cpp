#include "protocols/parts/admission/image_names.hpp"

#include <string>

namespace protocols::admission {

std::string_view without_tag(std::string_view image) {
  image = image.substr(0, image.find('@'));
  const std::size_t colon = image.rfind(':');
  return colon == std::string_view::npos || image.find('/', colon) != std::string_view::npos ? image : image.substr(0, colon);
}

bool matches_image(std::string_view pattern, std::string_view image) {
  const bool any_beginning = pattern.starts_with('*');
  if (any_beginning) pattern.remove_prefix(1);
  const bool any_end = pattern.ends_with('*');
  if (any_end) pattern.remove_suffix(1);
  if (pattern.empty()) return true;
  const auto fits = [&](std::string_view name) {
    if (any_beginning && any_end) return name.find(pattern) != std::string_view::npos;
    if (any_beginning) return name.ends_with(pattern);
    return any_end ? name.starts_with(pattern) : name == pattern;
  };
  if (fits(image) || fits(without_tag(image))) return true;
  const std::size_t digest = image.find('@');
  if (digest == std::string_view::npos) return false;
  return fits(image.substr(0, digest)) || fits(std::string(without_tag(image)).append(image.substr(digest)));
}

}  // namespace protocols::admission
