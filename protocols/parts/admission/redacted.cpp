#include "protocols/parts/admission/redacted.hpp"

#include <charconv>

#include "protocols/parts/admission/steps.hpp"

namespace protocols::admission {

namespace {

std::string annotation_of(const Value& object, std::string_view key) {
  const Value* found = tree::at(object, "metadata/annotations").find(key);
  return found == nullptr ? "" : tree::text(*found, "");
}

}  // namespace

std::vector<std::string> removed_fields(const Value& object) {
  return words_of(annotation_of(object, kNotSimulatedAnnotation), ' ');
}

std::uint64_t template_digest(const Value& pod) {
  const std::string digits = annotation_of(pod, kDigestAnnotation);
  const char* const end = digits.data() + digits.size();
  std::uint64_t difference = 0;
  const std::from_chars_result parsed = std::from_chars(digits.data(), end, difference, 16);
  if (parsed.ec != std::errc() || parsed.ptr != end) return digest_of(pod);  // any other text is an annotation like all others
  Value rest = pod;
  tree::slot(tree::reach(rest, "metadata/annotations"), kDigestAnnotation) = "";
  return digest_of(rest) ^ difference;
}

}  // namespace protocols::admission
