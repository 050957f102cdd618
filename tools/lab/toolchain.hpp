// Toolchain: the compilers and interpreters that a lab or a student's script needs, and whether this machine has them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

/// The words of a script's #! line. Empty: it has none.
std::vector<std::string> shebang_of(const std::string& script);

/// The interpreter that a script's #! line names, if it is not installed. Empty: nothing is missing.
std::string missing_interpreter(const std::string& script);

/// A well-known compiler or interpreter that the lab's build or one of the student's scripts in `folder` calls, and that is not
/// installed. Empty: there is none. A misspelt name is not known, so it stays the student's mistake.
std::string missing_command(const Lab& lab, const std::filesystem::path& folder);

}  // namespace sim::cli::lab
