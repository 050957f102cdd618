// Guest: an unmodified program as a function from a time and some input to lines of output and the time of its next step.
//
// It is a child under ptrace, and follows its seed (traced.hpp). Where ptrace is missing, it runs in real time (piped.cpp). This is
// no sandbox: the program has the user's rights.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/remark.hpp"
#include "tools/programs/guest/spool.hpp"
#include "tools/programs/linux/settings.hpp"

namespace sim {
struct ProgramContext;  // tools/host/os/program_context.hpp
}

namespace sim::guest {

class Guest;

/// What to start.
struct Command {
  std::string program;  ///< a path, which is not looked up in PATH
  std::vector<std::string> arguments{};
  std::vector<std::string> variables{};  ///< names of environment variables that it gets besides those of language runtimes
  std::uint32_t cpu_seconds = 5;         ///< the longest computation without a wait
  bool real_time = false;                ///< use pipes, even if there is ptrace
  std::int64_t call_takes = 0;           ///< the virtual time of a system call, in nanoseconds
  std::uint32_t preemption = 0;          ///< billionths of the system calls before which a thread loses the processor
  bool diagnostics = true;               ///< false: runtimes are told not to wait for a debugger
  /// Starts another kind of guest, whose input and output are not lines of text. nullptr: start() does.
  std::unique_ptr<Guest> (*starter)(const Command& command, std::uint64_t seed) = nullptr;
  /// What it writes to files stays with it and ends with it, and it reaches no other process. Only under ptrace.
  bool own_files = false;
  std::vector<kernel::SpinHint> spins{};  ///< those that earlier attempts at its run have given
  int snapshot = -1;                      ///< a descriptor that a machine gets as kSnapshotFd (orders.hpp); -1: none
  bool logs_calls = false;                ///< into Step::calls
  /// That of its scenario. Without one, a Journal takes the command line's.
  std::shared_ptr<ProgramContext> context{};
};

/// The clocks of its host, in nanoseconds since the run began.
struct Moment {
  std::int64_t steady = 0;
  std::int64_t wall = 0;
};

/// The result of a step.
struct Step {
  std::vector<std::string> out{};      ///< complete lines of stdout
  std::vector<std::string> log{};      ///< complete lines of stderr
  std::optional<std::int64_t> wake{};  ///< steady time of the next step if no input comes; empty: it only waits for input
  std::vector<std::string> remarks{};  ///< what it does outside of the seed's control, each once: "writes the file x: ..."
  std::string end{};                   ///< why it no longer runs, without a subject: "exited with code 1". Empty: it runs
  bool unsupported = false;            ///< the end is not the program's mistake
  std::optional<kernel::SpinHint> repeat_with{};  ///< with this among Command::spins, the same steps get further
  std::vector<kernel::CallDigest> calls{};        ///< if Command::logs_calls
  bool is_refused = false;                        ///< this machine forbids what it needs to start. `end` has the advice
  std::optional<std::int32_t> wait_status{};      ///< if `end` is that its process has ended
  /// All that bears on the worth of the run. A Journal completes it, and the node tells each (Ctx::tell).
  std::vector<verdicts::Remark> run_remarks{};
  SIM_DESCRIBE(Step, out, log, wake, remarks, end, unsupported, repeat_with, calls, is_refused, wait_status, run_remarks)

  /// Whether its Journal could not repeat the earlier steps. `end` says which one differs.
  bool has_diverged() const {
    return std::ranges::count(run_remarks, verdicts::Remark::Kind::diverged, &verdicts::Remark::kind) > 0;
  }
};

/// A running program. It ends with this object, and with this process, together with all that it has started.
class Guest {
 public:
  Guest() = default;
  Guest(const Guest&) = delete;
  Guest& operator=(const Guest&) = delete;
  virtual ~Guest() = default;

  /// Appends `input` to its stdin, and lets it run until all its threads wait. The steady time never decreases.
  virtual Step step(Moment now, std::string_view input) = 0;
  /// If the last step has logged too much for memory: the lines that precede those of Step::log.
  virtual Spool take_spooled_log() { return {}; }
  /// Whether the calling thread can make steps. Only the thread that traces a program can.
  virtual bool belongs_to_this_thread() const { return true; }
  /// Why it runs in real time. Empty: it follows its seed.
  virtual std::string why_real_time() const { return {}; }
};

/// Starts a program. If it cannot be started, its first step says so.
std::unique_ptr<Guest> start(const Command& command, std::uint64_t seed);

}  // namespace sim::guest
