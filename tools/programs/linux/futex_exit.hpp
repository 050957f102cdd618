// What Linux does to futexes when a thread exits, for a thread whose real exit is put off.
#pragma once

#include "tools/programs/linux/call.hpp"

namespace sim::kernel {

/// Marks the caller's robust mutexes as those of a dead owner, clears the word of set_tid_address(2), and wakes their waiters.
/// The caller's own call then counts as made.
void release_futexes_at_exit(Call& call);

}  // namespace sim::kernel
