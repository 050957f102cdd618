// What the machine says about itself, its limits and its load. It has one processor, which is never busy.
#include <sched.h>
#include <sys/random.h>

#include <algorithm>
#include <cstring>

#include "tools/programs/linux/handlers.hpp"
#include "tools/programs/linux/hardware.hpp"

namespace sim::kernel {

namespace {

Process& process_of_thread(Call& call, pid_t id) {
  const Thread* const thread = id == 0 ? &call.thread : call.kernel.processes.find_thread(id);
  if (thread == nullptr) fail_with(ESRCH);
  return *thread->process;
}

/// The kernel enforces it, as far as the user's own hard limit allows. Real CPU time and the user's other processes must not count.
void enforce_limit(const Process& process, unsigned resource, rlim_t soft) {
  if (resource != RLIMIT_NOFILE && resource != RLIMIT_FSIZE && resource != RLIMIT_STACK && resource != RLIMIT_AS &&
      resource != RLIMIT_DATA)
    return;
  const auto which = static_cast<__rlimit_resource>(resource);
  rlimit real{};
  prlimit(process.pid, which, nullptr, &real);
  real.rlim_cur = std::min(soft, real.rlim_max);
  prlimit(process.pid, which, &real, nullptr);
}

}  // namespace

Outcome succeeds(Call&) { return returns(0); }

Outcome sys_getrandom(Call& call, Ptr<char> buffer, size_t count, unsigned flags) {
  constexpr size_t kMaxBytes = size_t{1} << 26U;
  constexpr unsigned kKnownFlags = 7;
  if ((flags & ~kKnownFlags) != 0) return fails(EINVAL);
  const std::string bytes = call.kernel.random_bytes(std::min(count, kMaxBytes));
  call.memory.write_bytes(buffer, bytes);
  return returns_size(bytes.size());
}

Outcome sys_sched_getaffinity(Call& call, pid_t id, size_t size, Ptr<uint64_t> cores) {
  if (size < sizeof(uint64_t)) return fails(EINVAL);
  process_of_thread(call, id);
  call.memory.write(cores, 1);
  return returns(sizeof(uint64_t));
}

Outcome sys_sched_setaffinity(Call& call, pid_t id, size_t size, Ptr<unsigned char> cores) {
  process_of_thread(call, id);
  const bool has_only_core = size > 0 && (call.memory.read(cores) & 1U) != 0;
  return has_only_core ? returns(0) : fails(EINVAL);
}

Outcome sys_getcpu(Call& call, Ptr<unsigned> core, Ptr<unsigned> node) {
  call.memory.write_optional(core, 0);
  call.memory.write_optional(node, 0);
  return returns(0);
}

Outcome sys_getrusage(Call& call, int who, Ptr<rusage> usage) {
  if (who != RUSAGE_SELF && who != RUSAGE_CHILDREN && who != RUSAGE_THREAD) return fails(EINVAL);
  const ClockKind clock = who == RUSAGE_SELF ? ClockKind::process_cpu : ClockKind::thread_cpu;
  rusage shown{};
  shown.ru_utime = timeval_of(who == RUSAGE_CHILDREN ? call.process.cpu_time_of_children : call.kernel.clock.read(clock));
  call.memory.write(usage, shown);
  return returns(0);
}

Outcome sys_times(Call& call, Ptr<tms> times) {
  tms shown{};
  shown.tms_utime = call.kernel.clock.read(ClockKind::process_cpu) / kClockTick;
  shown.tms_cutime = call.process.cpu_time_of_children / kClockTick;
  call.memory.write_optional(times, shown);
  return returns(call.kernel.clock.read(ClockKind::monotonic) / kClockTick);
}

// A program also reads the real /proc/meminfo, and the two must agree.
Outcome sys_sysinfo(Call& call, Ptr<struct sysinfo> info) {
  struct sysinfo real {};
  real.totalram = kMemoryBytes;
  real.mem_unit = 1;
  if (!call.kernel.settings.is_host()) sysinfo(&real);
  struct sysinfo shown {};
  shown.uptime = call.kernel.clock.read(ClockKind::monotonic) / kSecond;
  shown.totalram = real.totalram;
  shown.freeram = call.kernel.settings.is_host() ? kFreeMemoryBytes : real.totalram;
  shown.mem_unit = real.mem_unit;
  call.memory.write(info, shown);
  return returns(0);
}

Outcome sys_uname(Call& call, Ptr<utsname> names) {
  utsname real{};
  uname(&real);
  utsname shown{};
  std::strcpy(shown.sysname, "Linux");
  std::memcpy(shown.nodename, real.nodename, sizeof shown.nodename);
  kKernelRelease.copy(shown.release, kKernelRelease.size());
  kKernelVersion.copy(shown.version, kKernelVersion.size());
  processor::kIdentity.machine.copy(shown.machine, sizeof shown.machine - 1);
  std::strcpy(shown.domainname, "(none)");
  call.memory.write(names, shown);
  return returns(0);
}

// ---- limits and priorities of a host's processes --------------------------------------------------------------------

Outcome sys_getrlimit(Call& call, unsigned resource, Ptr<rlimit> old) { return sys_prlimit(call, 0, resource, {}, old); }

Outcome sys_setrlimit(Call& call, unsigned resource, Ptr<rlimit> wanted) { return sys_prlimit(call, 0, resource, wanted, {}); }

Outcome sys_prlimit(Call& call, pid_t id, unsigned resource, Ptr<rlimit> wanted, Ptr<rlimit> old) {
  Process& process = process_of_thread(call, id);
  if (resource >= process.limits.size()) return fails(EINVAL);
  const rlimit before = process.limits.at(resource);
  if (wanted) {
    const rlimit given = call.memory.read(wanted);
    if (given.rlim_cur > given.rlim_max) return fails(EINVAL);
    if (given.rlim_max > before.rlim_max) return fails(EPERM);
    process.limits.at(resource) = given;
    enforce_limit(process, resource, given.rlim_cur);
  }
  call.memory.write_optional(old, before);
  return returns(0);
}

Outcome sys_getpriority(Call& call, int which, pid_t id) {
  constexpr int kBias = 20;  // so that no result looks like an error
  if (which < PRIO_PROCESS || which > PRIO_USER) return fails(EINVAL);
  return returns(kBias - process_of_thread(call, which == PRIO_PROCESS ? id : 0).nice);
}

Outcome sys_setpriority(Call& call, int which, pid_t id, int nice) {
  if (which < PRIO_PROCESS || which > PRIO_USER) return fails(EINVAL);
  Process& process = process_of_thread(call, which == PRIO_PROCESS ? id : 0);
  if (nice < 0) return fails(EACCES);
  process.nice = std::min(nice, PRIO_MAX - 1);
  return returns(0);
}

Outcome sys_sched_getparam(Call& call, pid_t id, Ptr<int> priority) {
  if (id < 0 || !priority) return fails(EINVAL);
  process_of_thread(call, id);
  call.memory.write(priority, 0);
  return returns(0);
}

Outcome sys_sched_setparam(Call& call, pid_t id, Ptr<int> priority) {
  if (id < 0 || !priority) return fails(EINVAL);
  process_of_thread(call, id);
  return call.memory.read(priority) == 0 ? returns(0) : fails(EINVAL);
}

Outcome sys_sched_getscheduler(Call& call, pid_t id) {
  if (id < 0) return fails(EINVAL);
  process_of_thread(call, id);
  return returns(SCHED_OTHER);
}

Outcome sys_sched_setscheduler(Call& call, pid_t id, int policy, Ptr<int> priority) {
  if (policy < 0) return fails(EINVAL);
  return policy == SCHED_FIFO || policy == SCHED_RR ? fails(EPERM) : sys_sched_setparam(call, id, priority);
}

Outcome sys_sched_rr_get_interval(Call& call, pid_t id, Ptr<timespec> interval) {
  constexpr long kTimeSlice = 4'000'000;  // one tick at 250 Hz
  if (id < 0) return fails(EINVAL);
  process_of_thread(call, id);
  call.memory.write(interval, {.tv_sec = 0, .tv_nsec = kTimeSlice});
  return returns(0);
}

}  // namespace sim::kernel
