// Named files: what a scenario names is read into it, so that its bundles need no files.
#pragma once

#include <string>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace sim::cli {

/// The files beside a scenario.
struct NamedFiles {
  std::string folder;  ///< empty: the current one

  std::string path_of(const std::string& name) const;
  /// The `where` of an error is the file's path.
  Result<std::string> read(const std::string& name) const;
};

/// Replaces each name of a file by its content. Programs and their data stay outside, and are guarded against outputs. The `where`
/// of an error begins with the file that has the mistake.
std::vector<Error> inline_named_files(Value& scenario, const NamedFiles& files);

}  // namespace sim::cli
