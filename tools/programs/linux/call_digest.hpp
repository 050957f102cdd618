// What two runs of a seed must agree on at each system call (tools/host/os/call_log.hpp).
#pragma once

#include "tools/programs/linux/processes.hpp"

namespace sim::kernel {

/// The thread stands before a system call, at the virtual time `now`.
CallDigest digest_of_call(const Thread& thread, std::int64_t now);

}  // namespace sim::kernel
