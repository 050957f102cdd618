// Clock: the virtual clocks of a guest. "Now" counts from the beginning of the run, and each clock adds its origin to that.
#pragma once

#include <sys/time.h>

#include <cstdint>
#include <ctime>

#include "tools/programs/linux/settings.hpp"
#include "tools/programs/ptrace/clock_page.hpp"

namespace sim::kernel {

enum class ClockKind : std::uint8_t { monotonic, realtime, process_cpu, thread_cpu };

/// It fails with EINVAL if Linux has no such clock.
ClockKind kind_of_clock(clockid_t clock);

/// One on the wall clock follows that clock's jumps.
struct Deadline {
  std::int64_t at = kNever;  ///< a value of now(), or of the wall clock
  bool on_wall_clock = false;
};

/// These two fail with EINVAL as Linux does. Centuries are kNever.
std::int64_t nanoseconds_of(const timespec& time);
std::int64_t nanoseconds_of(const timeval& time);
timespec timespec_of(std::int64_t nanoseconds);
timeval timeval_of(std::int64_t nanoseconds);

class Clock {
 public:
  /// `skew` is added to both clocks.
  Clock(const Settings& settings, std::int64_t skew);

  /// The engine's clocks of the node. Now never decreases.
  void set(std::int64_t steady, std::int64_t wall);
  void advance(std::int64_t span) { page_->now += span; }
  void advance_to(std::int64_t time) { page_->now = time; }

  std::int64_t now() const { return page_->now; }
  /// The CPU clocks are those of the thread that runs.
  std::int64_t read(ClockKind kind) const;
  /// Computation takes no time. So CPU time is what passes in a thread's turns: by its calls, and its readings of clocks.
  void set_cpu_times(std::int64_t of_process, std::int64_t of_thread);

  Deadline after(std::int64_t span) const;
  /// When that clock shows `time`.
  Deadline at(ClockKind kind, std::int64_t time) const;
  /// The value of now() at which it is due, unless the wall clock jumps.
  std::int64_t due(Deadline deadline) const;
  /// When to look at it again. The engine tells nobody of a jump of the wall clock.
  std::int64_t next_look(Deadline deadline) const;
  /// Never less than 0.
  std::int64_t left(Deadline deadline) const;

  const guest::ClockPage& page() const { return page_; }

 private:
  guest::ClockPage page_;
  std::int64_t epoch_;
  bool looks_for_jumps_;
};

}  // namespace sim::kernel
