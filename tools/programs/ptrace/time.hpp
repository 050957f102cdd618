// Times are nanoseconds.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <limits>

namespace sim::guest {

inline constexpr std::int64_t kMicrosecond = 1'000;
inline constexpr std::int64_t kMillisecond = 1'000'000;
inline constexpr std::int64_t kSecond = 1'000'000'000;
inline constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();

/// The real CPU time of a process; 0 if it is gone.
std::int64_t cpu_time_of(pid_t process);

}  // namespace sim::guest

namespace sim::kernel {

using guest::kMicrosecond;
using guest::kMillisecond;
using guest::kNever;
using guest::kSecond;

/// The part of cpu_time_of() that was spent outside of the kernel. It grows in ticks.
std::int64_t user_time_of(pid_t process);

}  // namespace sim::kernel
