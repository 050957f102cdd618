// Named pipes, whose open waits for the other end.
#pragma once

#include "tools/programs/linux/file_system.hpp"

namespace sim::kernel {

/// For a call without O_NONBLOCK that only reads or only writes.
Outcome open_fifo(Call& call, OpenHow how);
/// poll() does not say of a named pipe that nobody has opened it for writing.
bool lacks_writer(int reader);

}  // namespace sim::kernel
