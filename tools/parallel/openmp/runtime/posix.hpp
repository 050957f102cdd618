// The waits of posix.cpp that other functions of the libraries are built from.
#pragma once

#include <cstdint>

namespace omp {

/// In place of a timeout in nanoseconds.
constexpr std::int64_t kForever = -1;

/// FUTEX_WAIT. Returns 0, or the error. The atomic accesses around a futex do the ordering.
int wait_for_futex(const unsigned* word, unsigned expected, std::uintptr_t pc, std::int64_t timeout);
/// FUTEX_WAKE. Returns how many threads it has signalled. The seed chooses them.
int send_signal(const void* address, int most);

}  // namespace omp
