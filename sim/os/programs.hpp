// The programs that the user has allowed on this command line. A scenario or a bundle runs no other.
#pragma once

#include <string>

namespace sim::cli {

/// Call these before a scenario is opened, and before there are threads.
void allow_program(const std::string& path);
/// For a command that runs nothing.
void allow_all_programs();
/// Whether this is one of them: by the same path, or by another path of the same file.
bool program_allowed(const std::string& path);

}  // namespace sim::cli
