// The routines of <omp.h> that only ask or set something, the clocks and sleeps of the C library, and what is refused.
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/times.h>

#include <ctime>

#include "tools/parallel/openmp/runtime/hybrid.hpp"
#include "tools/parallel/openmp/runtime/library.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

namespace {

constexpr std::int64_t kSecond = 1'000'000'000;
constexpr std::int64_t kEpoch = 1'700'000'000;  // the date at which every run begins, in seconds
constexpr std::int64_t kLongest = 100LL * 365 * 86'400;
constexpr unsigned kMonotonicFlag = 1U << 31U;
constexpr int kMostLevels = 255;

Controls& controls() { return me->task->controls; }
const Team& own_team() { return *me->member->team; }

const Member* ancestor(int level) {
  const Member* it = me->member;
  while (it != nullptr && it->team->level != level) it = it->team->outer;
  return it;
}

/// A reading takes time, so that a loop on the clock ends. Other libraries may ask before this one has started.
std::int64_t read_clock(clockid_t which = CLOCK_MONOTONIC) {
  if (detector == nullptr) return 0;
  static bool logged = false;
  if (!std::exchange(logged, true)) log("clock\n");
  compute(20);
  const std::int64_t time = now();
  if (settings.counted_clock) return ++me->readings * (kSecond / 1000);
  if (which == CLOCK_PROCESS_CPUTIME_ID) return totals.processor;
  if (which == CLOCK_THREAD_CPUTIME_ID) return me->processor;
  return host != nullptr ? host->clock() : time;
}

std::int64_t epoch_of(clockid_t which) { return which == CLOCK_REALTIME || which == CLOCK_REALTIME_COARSE ? kEpoch : 0; }

int pass_time(std::int64_t seconds, std::int64_t nanoseconds) {
  if (seconds > kLongest - now() / kSecond) misuse(site_of(0), "the program sleeps for more than 100 years");
  sleep_for(std::max<std::int64_t>(seconds * kSecond + nanoseconds, 1));
  return 0;
}

}  // namespace

std::int64_t time_until(clockid_t which, const timespec& deadline) {
  const std::int64_t seconds = std::clamp<std::int64_t>(deadline.tv_sec, 0, kEpoch + kLongest) - epoch_of(which);
  return std::max<std::int64_t>(seconds * kSecond + deadline.tv_nsec - read_clock(which), 0);
}

OMP_ENTRY int omp_get_thread_num() {
  bind();
  return static_cast<int>(me->member->number);
}
OMP_ENTRY int omp_get_num_threads() { return static_cast<int>(own_team().size); }
OMP_ENTRY int omp_get_max_threads() { return static_cast<int>(controls().threads); }
OMP_ENTRY void omp_set_num_threads(int n) { controls().threads = static_cast<std::uint32_t>(std::max(n, 1)); }
OMP_ENTRY int omp_get_num_procs() { return static_cast<int>(settings.threads != 0 ? settings.threads : Controls{}.threads); }
OMP_ENTRY int omp_get_thread_limit() { return kMostThreads; }
OMP_ENTRY int omp_in_parallel() { return own_team().active_level > 0 ? 1 : 0; }
OMP_ENTRY int omp_in_final() { return me->task->final ? 1 : 0; }
OMP_ENTRY int omp_in_explicit_task() { return me->task->parent != nullptr ? 1 : 0; }
OMP_ENTRY void omp_set_dynamic(int on) { controls().dynamic = on != 0; }
OMP_ENTRY int omp_get_dynamic() { return controls().dynamic ? 1 : 0; }

OMP_ENTRY void omp_set_nested(int on) { controls().most_active_levels = on != 0 ? kMostLevels : 1; }
OMP_ENTRY int omp_get_nested() { return controls().most_active_levels > 1 ? 1 : 0; }
OMP_ENTRY void omp_set_max_active_levels(int n) { controls().most_active_levels = std::clamp(n, 0, kMostLevels); }
OMP_ENTRY int omp_get_max_active_levels() { return controls().most_active_levels; }
OMP_ENTRY int omp_get_supported_active_levels() { return kMostLevels; }
OMP_ENTRY int omp_get_level() { return own_team().level; }
OMP_ENTRY int omp_get_active_level() { return own_team().active_level; }
OMP_ENTRY int omp_get_team_size(int level) {
  return ancestor(level) == nullptr ? -1 : static_cast<int>(ancestor(level)->team->size);
}
OMP_ENTRY int omp_get_ancestor_thread_num(int level) {
  bind();
  return ancestor(level) == nullptr ? -1 : static_cast<int>(ancestor(level)->number);
}

OMP_ENTRY void omp_set_schedule(unsigned kind, int chunk) {
  const unsigned number = (kind & ~kMonotonicFlag) - 1;
  if (number > static_cast<unsigned>(Kind::automatic)) misuse(site_of(OMP_CALLER), "omp_set_schedule gets no kind of schedule");
  controls().schedule = {.kind = static_cast<Kind>(number),
                         .chunk = static_cast<std::uint64_t>(std::max(chunk, 0)),
                         .monotonic = (kind & kMonotonicFlag) != 0};
}
OMP_ENTRY void omp_get_schedule(unsigned* kind, int* chunk) {
  const Schedule& it = controls().schedule;
  *kind = (static_cast<unsigned>(it.kind) + 1) | (it.monotonic ? kMonotonicFlag : 0);
  *chunk = it.chunk == 0 && it.kind != Kind::fixed ? 1 : static_cast<int>(it.chunk);
}

// A machine without devices and places, with the default settings.
#define OMP_CONSTANT(name, value) \
  OMP_ENTRY int omp_##name() { return value; }
OMP_CONSTANT(get_cancellation, 0)
OMP_CONSTANT(get_max_task_priority, 0)
OMP_CONSTANT(get_proc_bind, 0)
OMP_CONSTANT(get_num_places, 0)
OMP_CONSTANT(get_place_num, -1)
OMP_CONSTANT(get_num_devices, 0)
OMP_CONSTANT(get_default_device, 0)
OMP_CONSTANT(get_initial_device, 0)
OMP_CONSTANT(get_device_num, 0)
OMP_CONSTANT(is_initial_device, 1)
OMP_CONSTANT(get_num_teams, 1)
OMP_CONSTANT(get_team_num, 0)

#define OMP_REFUSED(name, what) \
  OMP_ENTRY void name() { refuse(site_of(OMP_CALLER), what " is not supported"); }
OMP_REFUSED(GOMP_target_ext, "a `target` region")
OMP_REFUSED(GOMP_target_data_ext, "`target data`")
OMP_REFUSED(GOMP_target_end_data, "`target data`")
OMP_REFUSED(GOMP_target_update_ext, "`target update`")
OMP_REFUSED(GOMP_target_enter_exit_data, "`target enter data` or `target exit data`")
OMP_REFUSED(GOMP_teams, "`target teams`")
OMP_REFUSED(GOMP_teams4, "`target teams`")
OMP_REFUSED(GOMP_teams_reg, "a `teams` region")
OMP_REFUSED(GOMP_parallel_reductions, "reduction(task, ...)")
OMP_REFUSED(GOMP_workshare_task_reduction_unregister, "reduction(task, ...)")
OMP_REFUSED(omp_fulfill_event, "the clause detach")

OMP_ENTRY double omp_get_wtime() { return static_cast<double>(read_clock()) / kSecond; }
OMP_ENTRY double omp_get_wtick() { return 1.0 / kSecond; }

// These replace the C library's for everybody, so that std::chrono and std::thread come here too.
OMP_REPLACES(int, clock_gettime, clockid_t which, timespec* out) {
  const std::int64_t time = read_clock(which);
  *out = {.tv_sec = time / kSecond + epoch_of(which), .tv_nsec = time % kSecond};
  return 0;
}
OMP_REPLACES(int, gettimeofday, timeval* out, void*) {
  const std::int64_t time = read_clock();
  if (out != nullptr) *out = {.tv_sec = time / kSecond + kEpoch, .tv_usec = time % kSecond / 1000};
  return 0;
}
OMP_REPLACES(time_t, time, time_t* out) {
  const time_t seconds = read_clock() / kSecond + kEpoch;
  if (out != nullptr) *out = seconds;
  return seconds;
}
OMP_REPLACES(clock_t, clock, ) { return read_clock(CLOCK_PROCESS_CPUTIME_ID) / (kSecond / CLOCKS_PER_SEC); }
OMP_REPLACES(int, getrusage, int who, rusage* out) {
  const std::int64_t time =
      who == RUSAGE_CHILDREN ? 0 : read_clock(who == RUSAGE_THREAD ? CLOCK_THREAD_CPUTIME_ID : CLOCK_PROCESS_CPUTIME_ID);
  *out = {};
  out->ru_utime = {.tv_sec = time / kSecond, .tv_usec = time % kSecond / 1000};
  return 0;
}
OMP_REPLACES(clock_t, times, tms* out) {
  constexpr std::int64_t kTick = kSecond / 100;
  if (out != nullptr)
    *out = {.tms_utime = read_clock(CLOCK_PROCESS_CPUTIME_ID) / kTick, .tms_stime = 0, .tms_cutime = 0, .tms_cstime = 0};
  return read_clock() / kTick;
}
OMP_REPLACES(int, clock_nanosleep, clockid_t which, int flags, const timespec* time, timespec*) {
  return (flags & TIMER_ABSTIME) != 0 ? pass_time(0, time_until(which, *time)) : pass_time(time->tv_sec, time->tv_nsec);
}
OMP_REPLACES(int, sleep, unsigned seconds) { return pass_time(seconds, 0); }
OMP_REPLACES(int, usleep, unsigned microseconds) { return pass_time(0, std::int64_t{microseconds} * 1000); }
OMP_REPLACES(int, nanosleep, const timespec* time, timespec*) { return pass_time(time->tv_sec, time->tv_nsec); }
OMP_REPLACES(int, pthread_create, ) { refuse(site_of(OMP_CALLER), "a thread of pthread_create or std::thread is not supported"); }
OMP_REPLACES(int, thrd_create, ) { refuse(site_of(OMP_CALLER), "a thread of thrd_create is not supported"); }

}  // namespace omp
