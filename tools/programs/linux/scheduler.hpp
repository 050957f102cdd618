// Scheduler: which thread runs, and when virtual time passes.
//
// One thread runs at a time, and the seed picks it. Its turn ends at a system call, in a spin, or where a trap
// preempts it (traps.hpp). Computation takes no virtual time.
#pragma once

#include <functional>
#include <vector>

#include "sim/core/random.hpp"
#include "tools/programs/linux/spins.hpp"
#include "tools/programs/linux/watchdog.hpp"

namespace sim::kernel {

class Kernel;
struct Syscall;

class Scheduler {
 public:
  explicit Scheduler(Kernel& kernel);

  /// Lets threads run until all wait, or until a little virtual time has passed since `now`. `between_turns` joins them to the
  /// world. Returns the time at which there is something to do again.
  std::int64_t run(std::int64_t now, const std::function<void()>& between_turns);
  /// Loops are judged by what happens between two calls of this.
  void renew_budget();
  /// Whether some thread lacks only the processor.
  bool is_at_work();
  /// Input has come, for which they may have polled.
  void wake_pollers();
  void allow_preemption() { may_preempt_ = true; }

  // ---- for handlers

  bool is_ready(Wait& wait);
  Outcome block(Thread& thread, Wait wait);
  /// The kernel makes the call when it would not wait. If its deadline has passed already, that is at once.
  Outcome pass_when_ready(Thread& thread, Wait wait);
  /// Whether a call that passes now is made before any other thread runs.
  bool passes_in_this_turn(const Thread& thread) const;
  /// The call has found nothing to do. After some such calls in a row, time passes: then the thread waits, and its call is handled
  /// again afterwards.
  std::optional<Outcome> count_poll(Thread& thread, Wait wait = {});
  /// A condition for a call whose end the kernel cannot foretell: that any other thread has run.
  std::function<bool()> progress_of_others();

  Rng& rng() { return rng_; }
  Spins& spins() { return spins_; }

 private:
  void collect_ready_threads();
  bool can_end_wait(Thread& thread);
  void take_turn(Thread& thread);
  void run_slice(Thread& thread);
  Turn end_wait(Thread& thread);
  Outcome usual_end(Thread& thread, const Wait& wait, WaitEnd end);
  Stop next_stop(Thread& thread);
  Turn on_stop(Thread& thread, Stop stop);
  Turn on_syscall(Thread& thread);
  bool is_on_its_own(const Process& process) const;
  Turn on_spin(Thread& thread);
  bool is_preempted_at_call(Thread& thread);
  Turn preempt_between_calls(Thread& thread);
  Turn preempt(Thread& thread, std::int64_t stall);
  std::optional<std::int64_t> draw_stall(const Thread& thread);
  std::int64_t pause_after(int polls) const;
  void count_stop();
  void charge(Thread& thread, std::int64_t cpu_time);

  Kernel& kernel_;
  Rng rng_;
  Spins spins_;
  Watchdog watchdog_;
  std::vector<Thread*> ready_;
  std::vector<pollfd> watched_;      // the files of the threads that are awake
  std::optional<Spins::Spin> spin_;  // at which the thread that runs has stopped
  std::int64_t wake_ = kNever;
  std::uint64_t stops_ = 0;  // of this budget
  int stops_in_slice_ = 0;
  std::uint64_t progress_ = 0;
  bool may_preempt_ = false;
  std::int64_t next_stall_ = 0;  // no thread is held up before this time
};

}  // namespace sim::kernel
