// The files that a bundle of real servers needs: how they are found in another checkout, and whether they are the same.
//
// The root is the folder that has them all. Paths in the bundle's scenario are relative to it, and the member `inputs` has the ways
// that led to it and the digest of each file.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace sim::cli {

/// Makes the paths of an open scenario relative. Returns `inputs` for a bundle at that path, or nil if it needs no files.
Value detach_inputs(Value& scenario, const std::string& bundle_path);

/// The reverse, also for the absolute paths of a bundle without `inputs`. Returns a sentence for each file that differs.
std::vector<std::string> attach_inputs(Value& scenario, const Value& inputs, const std::string& bundle_path,
                                       std::vector<Error>& errors);
/// A few of them in one sentence.
std::string first_changes(const std::vector<std::string>& changes);

/// For a scenario in `folder` that may be a copy of one in another folder. If its relative paths lead to more files from the
/// current folder or its checkout, they are changed to those, and stderr says so.
void find_moved_inputs(Value& scenario, const std::filesystem::path& folder);

}  // namespace sim::cli
