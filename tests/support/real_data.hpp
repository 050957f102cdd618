// Data sets of other projects, and how a Catch2 case is skipped without them. docs/project/test-data.md says where they come from.
#pragma once

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>

namespace real_data {

/// $FAULTLINE_DATA, or ../shared/data beside the source folder, in which tests run. It need not exist.
inline std::filesystem::path folder() {
  if (const char* named = std::getenv("FAULTLINE_DATA")) return named;
  return "../shared/data";
}

/// ctest counts the case as skipped, unless it fails.
///
/// Catch2 2 has no SKIP, and its exit code is the number of failed assertions, so no code is free to mean "skipped". ctest looks
/// for a last line instead (cmake/testing.cmake). That line would outweigh a failure, so it is written only once the exit code is
/// known.
inline void skip(const std::string& why) {
  std::printf("SKIPPED: %s\n", why.c_str());
  const auto write_last_line = [](int exit_code, void*) {
    if (exit_code == 0) std::puts("Nothing failed, but something was skipped");
  };
  static const bool registered = on_exit(write_last_line, nullptr) == 0;
  if (!registered) std::abort();  // the case would count as passed
}

/// Whether `path` is missing. If so, the case is skipped.
[[nodiscard]] inline bool skipped_without(const std::filesystem::path& path) {
  if (std::filesystem::exists(path)) return false;
  skip("there is no " + path.string() + " (see docs/project/test-data.md)");
  return true;
}

}  // namespace real_data
