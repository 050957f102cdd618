// The clocks that a program reads.
#pragma once

#include <cstdint>
#include <ctime>

namespace omp {

/// The nanoseconds until this clock shows `deadline`, or 0 if that is past.
std::int64_t time_until(clockid_t which, const timespec& deadline);

}  // namespace omp
