// The stack of a stopped thread, as libdw unwinds it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tools/programs/linux/processes.hpp"

namespace sim::servers {

/// The innermost frame first: "append at log.c:12", or without debug information "abort in libc.so.6+0x2647b".
std::vector<std::string> stack_of(const kernel::Thread& thread);
std::filesystem::path program_of(const kernel::Thread& thread);

}  // namespace sim::servers
