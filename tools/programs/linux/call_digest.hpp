// What two runs of a seed must agree on at each system call (tools/host/os/call_log.hpp).
#pragma once

#include "tools/programs/linux/processes.hpp"

namespace sim::kernel {

/// The thread stands before a system call, at the virtual time `now`.
CallDigest digest_of_call(const Thread& thread, std::int64_t now);
/// Something else that a thread decides: the deadline of a wait, or the signal of a crash.
CallDigest digest_of_effect(const Thread& thread, std::int64_t effect);

}  // namespace sim::kernel
