#include "tools/images/ignore_file.hpp"

#include <filesystem>
#include <string_view>

#include "tools/images/stream.hpp"

namespace sim::images {

namespace {

/// A file that is named after the Dockerfile replaces that of the context.
std::string own_patterns(const Build& build, IgnoreFiles files) {
  for (const std::string& stem : {build.dockerfile, build.context + "/"}) {
    for (const std::string_view ending : {".containerignore", ".dockerignore"}) {
      if (ending == ".containerignore" && files == IgnoreFiles::dockerignore) continue;
      const std::string path = stem + std::string(ending);
      if (std::filesystem::is_regular_file(path)) return Extent::open(path).text();
    }
  }
  return {};
}

std::string literal_pattern(const std::string& path) {
  std::string pattern = "/";  // or a leading # or ! would have a meaning
  for (const char c : path) {
    if (std::string_view("*?[]\\").find(c) != std::string_view::npos) pattern += '\\';
    pattern += c;
  }
  return pattern;
}

}  // namespace

std::optional<std::string> extended_ignore_file(const Build& build, IgnoreFiles files) {
  if (std::error_code none; !std::filesystem::is_directory(build.excluded, none)) return std::nullopt;
  const std::filesystem::path inside = std::filesystem::relative(build.excluded, build.context);
  if (inside.empty() || inside == "." || *inside.begin() == "..") return std::nullopt;
  return own_patterns(build, files) + "\n" + literal_pattern(inside) + "\n";
}

}  // namespace sim::images
