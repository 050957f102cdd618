// Sources: the files from which a student's program is built and started.
//
// These are the files of the student's folder, if all are plain text (plain_text.hpp) and each script can be started. Otherwise
// they are converted copies in build/.plain, so that the student's own stay as they are. Its `build` is a link to the folder's.
#pragma once

#include <filesystem>
#include <string>

#include "sim/core/result.hpp"
#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

/// The folder with the sources: `folder` itself, or its copy, which it brings up to date. Error: the copy cannot be written.
Result<std::filesystem::path> prepare_sources(const Lab& lab, const std::filesystem::path& folder);

/// The student's folder for a result of prepare_sources().
std::filesystem::path origin_of_sources(const std::filesystem::path& sources);

/// A message of a compiler or a program, in which the files of `sources` have the names that the student knows.
std::string with_short_paths(std::string message, const std::filesystem::path& sources);

}  // namespace sim::cli::lab
