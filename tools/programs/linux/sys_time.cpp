// Clocks and sleeps.
#include "tools/programs/linux/handlers.hpp"

namespace sim::kernel {

namespace {

using guest::ClockPage;

/// Nothing, unless the thread has read the clock so often in a row that it waits.
std::optional<Outcome> count_reading(Call& call) {
  const ClockPage& page = call.kernel.clock.page();
  page->readings += ClockPage::kMostReadings / 16;  // a reading by a system call costs as much as many in the vDSO
  if (page->readings >= ClockPage::kMostReadings) {
    page->readings = 0;
    if (std::optional<Outcome> waits = call.kernel.scheduler.count_poll(call.thread)) return waits;
  }
  call.kernel.clock.advance(ClockPage::kReading);
  return std::nullopt;
}

/// A sleep may always last longer. Go's monitor asks for 20 us again and again, which would be most of all stops of a host.
std::int64_t with_slack(Call& call, std::int64_t span) {
  constexpr std::uint64_t kMaxSlack = 2 * kMillisecond;
  if (!call.kernel.settings.is_host() || span == 0 || span >= kMillisecond) return span;
  return span + static_cast<std::int64_t>(call.kernel.scheduler.rng().below(kMaxSlack));
}

Outcome sleep_until(Call& call, Deadline deadline, Ptr<timespec> remaining) {
  if (call.kernel.clock.left(deadline) == 0) return yield(call, 0);
  const auto report_rest = [deadline, remaining](Call& again, WaitEnd end) {
    if (end == WaitEnd::interrupted) again.memory.write_optional(remaining, timespec_of(again.kernel.clock.left(deadline)));
    return std::nullopt;
  };
  return call.block({.deadline = deadline, .on_signal = Wait::OnSignal::fail, .then = report_rest});
}

}  // namespace

Outcome sys_clock_gettime(Call& call, clockid_t clock, Ptr<timespec> time) {
  if (const std::optional<Outcome> waits = count_reading(call)) return *waits;
  call.memory.write(time, timespec_of(call.kernel.clock.read(kind_of_clock(clock))));
  return returns(0);
}

Outcome sys_gettimeofday(Call& call, Ptr<timeval> time, Ptr<struct timezone> zone) {
  if (const std::optional<Outcome> waits = count_reading(call)) return *waits;
  call.memory.write_optional(time, timeval_of(call.kernel.clock.read(ClockKind::realtime)));
  call.memory.write_optional(zone, {});
  return returns(0);
}

Outcome sys_time(Call& call, Ptr<time_t> time) {
  if (const std::optional<Outcome> waits = count_reading(call)) return *waits;
  const time_t seconds = call.kernel.clock.read(ClockKind::realtime) / kSecond;
  call.memory.write_optional(time, seconds);
  return returns(seconds);
}

Outcome sys_clock_getres(Call& call, clockid_t clock, Ptr<timespec> resolution) {
  constexpr std::int64_t kJiffy = 4 * kMillisecond;
  kind_of_clock(clock);
  call.memory.write_optional(resolution,
                             timespec_of(clock == CLOCK_REALTIME_COARSE || clock == CLOCK_MONOTONIC_COARSE ? kJiffy : 1));
  return returns(0);
}

// The clock says that it is synchronized, whatever a fault has done to it.
Outcome sys_adjtimex(Call& call, Ptr<timex> state) {
  if (call.memory.read(state).modes != 0) return fails(EPERM);
  timex shown{};
  shown.maxerror = 1000;
  shown.precision = 1;
  shown.tick = 10'000;
  shown.time = timeval_of(call.kernel.clock.read(ClockKind::realtime));
  call.memory.write(state, shown);
  return returns(TIME_OK);
}

Outcome sys_clock_adjtime(Call& call, clockid_t clock, Ptr<timex> state) {
  return clock == CLOCK_REALTIME ? sys_adjtimex(call, state) : fails(EOPNOTSUPP);
}

Outcome sys_nanosleep(Call& call, Ptr<timespec> duration, Ptr<timespec> remaining) {
  return sys_clock_nanosleep(call, CLOCK_MONOTONIC, 0, duration, remaining);
}

Outcome sys_clock_nanosleep(Call& call, clockid_t clock, int flags, Ptr<timespec> time, Ptr<timespec> remaining) {
  const ClockKind kind = kind_of_clock(clock);
  const std::int64_t given = nanoseconds_of(call.memory.read(time));
  if ((flags & TIMER_ABSTIME) != 0) return sleep_until(call, call.kernel.clock.at(kind, given), {});
  return sleep_until(call, call.kernel.clock.after(with_slack(call, given)), remaining);
}

Outcome yield(Call& call, long result) {
  return call.kernel.scheduler.count_poll(call.thread).value_or(Outcome{.result = result, .turn = Turn::ends});
}

Outcome sys_sched_yield(Call& call) { return yield(call, 0); }

}  // namespace sim::kernel
