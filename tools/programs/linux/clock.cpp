#include "tools/programs/linux/clock.hpp"

#include <algorithm>
#include <cerrno>

#include "tools/programs/ptrace/memory.hpp"

namespace sim::kernel {

namespace {

constexpr std::int64_t kUptimeAtStart = 1000 * kSecond;
/// .NET doubles a loop until two readings of the clock around it are a microsecond apart.
constexpr std::int64_t kMeasuredComputation = 2 * kMicrosecond;
/// Later times are never reached, and sums of two of them do not overflow.
constexpr std::int64_t kMaxSeconds = 4'500'000'000;

}  // namespace

ClockKind kind_of_clock(clockid_t clock) {
  switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
    case CLOCK_REALTIME_ALARM:
    case CLOCK_TAI: return ClockKind::realtime;
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_BOOTTIME:
    case CLOCK_BOOTTIME_ALARM: return ClockKind::monotonic;
    case CLOCK_PROCESS_CPUTIME_ID: return ClockKind::process_cpu;
    case CLOCK_THREAD_CPUTIME_ID: return ClockKind::thread_cpu;
    default: break;
  }
  if (clock >= 0) fail_with(EINVAL);
  return ClockKind::process_cpu;
}

std::int64_t nanoseconds_of(const timespec& time) {
  if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= kSecond) fail_with(EINVAL);
  return time.tv_sec > kMaxSeconds ? kNever : time.tv_sec * kSecond + time.tv_nsec;
}

std::int64_t nanoseconds_of(const timeval& time) {
  if (time.tv_usec < 0 || time.tv_usec >= kSecond / kMicrosecond) fail_with(EINVAL);
  return nanoseconds_of(timespec{time.tv_sec, time.tv_usec * kMicrosecond});
}

timespec timespec_of(std::int64_t nanoseconds) { return {nanoseconds / kSecond, nanoseconds % kSecond}; }

timeval timeval_of(std::int64_t nanoseconds) { return {nanoseconds / kSecond, nanoseconds % kSecond / kMicrosecond}; }

Clock::Clock(const Settings& settings, std::int64_t skew)
    : page_(settings.clock_file), epoch_(settings.epoch + skew), looks_for_jumps_(settings.is_host()) {
  page_->steady_origin = kUptimeAtStart + skew;
  page_->wall_origin = epoch_;
  if (settings.call_takes > 0) page_->later_reading = kMeasuredComputation;
}

void Clock::set(std::int64_t steady, std::int64_t wall) {
  page_->now = std::max(page_->now, steady);
  page_->wall_origin = epoch_ + wall - steady;
}

std::int64_t Clock::read(ClockKind kind) const {
  switch (kind) {
    case ClockKind::monotonic: return now() + page_->steady_origin;
    case ClockKind::realtime: return now() + page_->wall_origin;
    case ClockKind::process_cpu: return now() + page_->process_cpu_origin;
    case ClockKind::thread_cpu: return now() + page_->thread_cpu_origin;
  }
  return 0;
}

void Clock::set_cpu_times(std::int64_t of_process, std::int64_t of_thread) {
  page_->process_cpu_origin = of_process - now();
  page_->thread_cpu_origin = of_thread - now();
}

Deadline Clock::after(std::int64_t span) const { return {.at = span == kNever ? kNever : now() + span}; }

Deadline Clock::at(ClockKind kind, std::int64_t time) const {
  if (time == kNever) return {};
  if (kind == ClockKind::realtime) return {.at = time, .on_wall_clock = true};
  return after(time - read(kind));
}

std::int64_t Clock::due(Deadline deadline) const { return deadline.on_wall_clock ? deadline.at - page_->wall_origin : deadline.at; }

std::int64_t Clock::next_look(Deadline deadline) const {
  if (!deadline.on_wall_clock || !looks_for_jumps_) return due(deadline);
  return std::min(due(deadline), now() + kSecond);
}

std::int64_t Clock::left(Deadline deadline) const {
  return deadline.at == kNever ? kNever : std::max<std::int64_t>(0, due(deadline) - now());
}

}  // namespace sim::kernel
