// Trouble: a failure that is the machine's, and not the student's.
//
// A student's program can print any error and end in any way, so its output is no evidence. These functions try the machine
// themselves. Each returns a sentence about the trouble, or an empty text.
#pragma once

#include <filesystem>
#include <string>

#include "tools/host/os/child.hpp"
#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

inline constexpr const char* kNoTemporaryFolder = "no temporary folder can be made: see TMPDIR";

/// The compiler or interpreter of the lab is not installed.
std::string lack_of_tool(const Lab& lab);

/// The same for one that the student's scripts in `folder` call. `failure` is how the build or a node has ended: a script may call
/// a command only if it is there, so this counts only after something could not be started.
std::string lack_of_command(const Lab& lab, const std::filesystem::path& folder, const std::string& failure);

/// There is too little disk space for the lab, or too few processes can be started. It takes milliseconds.
std::string lack_of_resources(const Lab& lab);

/// So many more threads cannot be started. Ask before they are needed: the libraries end the program if one fails to start.
std::string lack_of_threads(unsigned count);

/// The lab's own skeleton, which is known to work, cannot be built or started with these limits. It takes as long as a build.
std::string failure_of_skeleton(const Lab& lab, const Home& home, const Limits& for_build, const Limits& for_run);

}  // namespace sim::cli::lab
