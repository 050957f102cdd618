// Tracer: starts programs under ptrace, and waits for what their threads do. One thread of this process owns it.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "tools/host/os/spawn.hpp"
#include "tools/programs/ptrace/filter.hpp"
#include "tools/programs/ptrace/one_core.hpp"
#include "tools/programs/ptrace/time.hpp"

namespace sim::kernel {

/// Thrown where the programs need what Faultline cannot do. `why` has no subject: "is a program of 32 bits".
struct Unsupported {
  std::string why;
};

/// Thrown where the system forbids what tracing needs: "ptrace is refused here (Operation not permitted)".
struct TracingRefused {
  std::string why;
};

class Tracer {
 public:
  /// The real time between two interruptions of a wait.
  static constexpr std::int64_t kTick = 10 * kMillisecond;

  /// What waitpid has reported.
  struct Report {
    pid_t tid = 0;
    int status = 0;
  };
  using EndListener = std::function<void(Report)>;

  /// `is_init`: this process is process 1 of a namespace, all of whose other processes are traced. Otherwise the traced ones are
  /// one process group.
  Tracer(bool is_init, EndListener on_end);
  Tracer(const Tracer&) = delete;
  Tracer& operator=(const Tracer&) = delete;
  ~Tracer();

  /// The child stands before the first instruction of its program. `mounts_proc`: it is the first of a new namespace.
  cli::Spawned spawn(cli::Spawn plan, const Filter& filter, bool mounts_proc = false);
  /// Ends all processes, and tells nobody. `any_exists` is false if the id of their group may be somebody else's by now.
  void kill_all(bool any_exists);

  /// Around a step. Ticks come only between these two.
  void begin_step();
  void end_step();
  guest::OneCore& core() { return core_; }

  /// The next stop or end of that thread, or of any. An end goes to the listener too. Nothing: a tick came first, or no such
  /// thread exists.
  std::optional<Report> wait_for(pid_t tid);
  std::optional<Report> wait_for_any(pid_t running = 0);
  /// For the first stop of a thread that another one has started. False: it has ended instead.
  bool wait_for_birth(pid_t tid);

 private:
  void set_ticker(std::int64_t period) const;

  bool is_init_;
  EndListener on_end_;
  guest::OneCore core_;
  pid_t group_ = 0;  // 0: there is no process
  int ticker_ = -1;
  std::set<pid_t> newborn_;  // have stopped before their parent reported them
};

}  // namespace sim::kernel
