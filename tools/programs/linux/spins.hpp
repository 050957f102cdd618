// Spins: lets the others run when a thread waits in a loop without system calls, such that the run still repeats.
//
// Real time only decides when a thread is looked at (ptrace/loops.hpp). If all its registers repeat, it is brought to a fixed place
// of the loop, where its state is the same however long it has run. It waits there, and a breakpoint tells whether it comes back.
//
// A loop that counts its rounds has no such state. So the attempt is given up, and the guest is started again with a SpinHint. This
// time a breakpoint is there before the loop begins, and the thread gives way after a fixed number of rounds.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "tools/programs/linux/processes.hpp"

namespace sim::kernel {

class Spins {
 public:
  struct Spin {
    std::uint64_t address = 0;
    std::int64_t since = 0;
    bool is_exact = false;  ///< nothing changes until another thread has run
    bool is_new = false;    ///< the thread has done something else since it last gave way
  };

  Spins(const Settings& settings, const Clock& clock, Processes& processes, Findings& findings);

  /// Before the thread continues.
  void arm(Thread& thread);
  /// At a tick. A Stop: the thread no longer runs.
  std::optional<Stop> look_at(Thread& thread);
  /// At a breakpoint. Nothing: it is to go on.
  std::optional<Spin> spin_of(Thread& thread);
  /// It has stopped for another reason, or has ended.
  void leave(const Thread& thread) { episodes_.erase(thread.number); }
  /// After exec, or its end.
  void forget(const Process& process) { counting_loops_.erase(process.id); }

 private:
  /// What a thread has done since its last other stop.
  struct Episode {
    std::optional<std::int64_t> since;  ///< it first gave way
    std::uint64_t exact_address = 0;
    std::uint64_t exact_state = 0;
    int misses = 0;  ///< visits of that address in another state
    int rounds = 0;  ///< of counting loops
  };

  void set_breakpoints(Thread& thread);
  std::optional<Stop> examine(Thread& thread);

  bool finds_counting_loops_;
  std::vector<SpinHint> hints_;
  const Clock& clock_;
  Processes& processes_;
  Findings& findings_;
  std::uint64_t resumptions_ = 0;
  std::map<std::uint64_t, Episode> episodes_;                    // by the number of the thread
  std::map<long, std::array<std::uint64_t, 2>> counting_loops_;  // by process: the addresses of the newest

  // Of the thread that runs, since it was resumed.
  int ticks_ = 0;
  int next_examination_ = 0;
  std::int64_t user_time_ = 0;
};

}  // namespace sim::kernel
