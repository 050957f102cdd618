#include "tools/programs/ptrace/time.hpp"

#include <sys/syscall.h>
#include <unistd.h>

#include <ctime>

namespace sim {

namespace {

/// CPUCLOCK_VIRT and CPUCLOCK_SCHED of Linux.
enum class CpuClock : std::uint8_t { user = 1, all = 2 };

std::int64_t read_cpu_clock(pid_t process, CpuClock kind) {
  const auto clock = static_cast<clockid_t>(~static_cast<unsigned>(process) << 3U | static_cast<unsigned>(kind));
  timespec used{};
  if (syscall(SYS_clock_gettime, clock, &used) != 0) return 0;
  return used.tv_sec * guest::kSecond + used.tv_nsec;
}

}  // namespace

std::int64_t guest::cpu_time_of(pid_t process) { return read_cpu_clock(process, CpuClock::all); }

std::int64_t kernel::user_time_of(pid_t process) { return read_cpu_clock(process, CpuClock::user); }

}  // namespace sim
