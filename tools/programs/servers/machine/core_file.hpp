// Core files, as core(5) describes them. The kernel's own would go where the user's machine says, and would end the process.
#pragma once

#include "tools/programs/linux/processes.hpp"

namespace sim::servers {

/// Writes core.PROGRAM.PID into rootfs::kCoresFolder, and a link core.PROGRAM.PID.exe to the program. A debugger shows `thread`
/// first. `signal` may be 0.
void write_core(kernel::Processes& processes, const kernel::Thread& thread, int signal);

}  // namespace sim::servers
