// Timers: the interval timers, POSIX timers and timerfds of a guest.
#pragma once

#include <list>
#include <variant>

#include "tools/programs/linux/signals.hpp"

namespace sim::kernel {

struct Timer {
  /// Of alarm and setitimer.
  struct Interval {
    int which = ITIMER_REAL;
    friend bool operator==(const Interval&, const Interval&) = default;
  };
  struct Posix {
    int id = 0;
    friend bool operator==(const Posix&, const Posix&) = default;
  };
  using Name = std::variant<Interval, Posix, FileId>;

  struct Setting {
    std::int64_t value = 0;  ///< 0: disarmed
    std::int64_t interval = 0;
  };

  Name name;
  Process* process = nullptr;  ///< null for a timerfd, which belongs to whoever has it open
  ClockKind clock = ClockKind::monotonic;
  Deadline deadline{};  ///< for a CPU clock, in the CPU time of the process
  std::int64_t interval = 0;

  int signal = 0;           ///< 0: none
  long thread = 0;          ///< that gets the signal; 0: any
  std::uint64_t value = 0;  ///< comes with the signal
  Doorbell doorbell{};
  std::uint64_t expirations = 0;  ///< of a timerfd, since it was read

  bool counts_cpu_time() const { return clock == ClockKind::process_cpu || clock == ClockKind::thread_cpu; }
};

class Timers {
 public:
  Timers(const Clock& clock, Processes& processes, Descriptors& descriptors, Signals& signals)
      : clock_(clock), processes_(processes), descriptors_(descriptors), signals_(signals) {}

  Timer& add(Timer timer);
  Timer* find(const Process* process, const Timer::Name& name);
  void remove(const Timer& timer);

  bool will_signal(const Process& process) const;

  Timer::Setting get(const Timer& timer) const;
  void set(Timer& timer, Timer::Setting setting, bool is_absolute);
  /// What a read of a timerfd gets. 0: it would wait.
  std::uint64_t take_expirations(const OpenFile& file);

  /// Fires those that are due. Returns the time of the next.
  std::int64_t fire();
  /// exec ends the POSIX timers of a process.
  void process_executed(const Process& process);
  /// Forgets the timers of processes that have ended.
  void purge();
  void clear();

 private:
  std::int64_t overdue(const Timer& timer) const;
  void expire(Timer& timer, std::int64_t late);
  void send_signal(const Timer& timer);
  void remove_closed_files();

  const Clock& clock_;
  Processes& processes_;
  Descriptors& descriptors_;
  Signals& signals_;
  std::list<Timer> timers_;
};

}  // namespace sim::kernel
