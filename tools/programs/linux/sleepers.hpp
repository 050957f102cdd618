// Sleepers: the threads that the scheduler need not look at, so that a turn does not cost more if many others wait.
//
// A sleeper's wait has no condition. It is roused before that wait can end: by its deadline, by its files, or by whoever else
// changes it. A thread that is roused for nothing only costs time.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "tools/programs/linux/clock.hpp"
#include "tools/programs/ptrace/fd.hpp"

namespace sim::kernel {

struct Thread;

class Sleepers {
 public:
  /// By their numbers, and so in the order of their births.
  using Threads = std::map<std::uint64_t, Thread*>;

  /// All that do not sleep.
  const Threads& awake() const { return awake_; }
  void add(Thread& thread);
  void remove(Thread& thread);
  void clear();

  /// It stays awake if epoll does not take its files.
  void put_to_sleep(Thread& thread);
  /// It may be awake already.
  void rouse(Thread& thread);
  /// Rouses those whose deadline has come, or that have a ready file. Returns the next look for the others, as Clock::next_look().
  std::int64_t rouse_ready(const Clock& clock);

 private:
  /// The numbers of threads, by Deadline::at.
  using Deadlines = std::set<std::pair<std::int64_t, std::uint64_t>>;
  struct Sleeper {
    Thread* thread = nullptr;
    Deadline deadline{};
    std::vector<Fd> files{};  // in the epoll. They are copies, since two waits may have the same descriptor
  };

  Deadlines& deadlines_like(Deadline deadline) { return deadline.on_wall_clock ? wall_deadlines_ : steady_deadlines_; }
  void rouse_readers();
  std::int64_t rouse_due(const Deadlines& deadlines, const Clock& clock);

  Threads awake_;
  std::map<std::uint64_t, Sleeper> asleep_;  // by number
  Deadlines steady_deadlines_;
  Deadlines wall_deadlines_;
  Fd epoll_;
  std::size_t files_ = 0;  // in it
};

}  // namespace sim::kernel
