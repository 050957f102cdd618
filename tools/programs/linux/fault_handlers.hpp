// FaultHandlers: what a process does on the signals that cpuid and the counter raise under the tracer.
//
// If a thread has blocked or ignored the signal of a fault, the kernel unblocks it, and forgets the action of the whole process.
// The program itself has not faulted, so both are put back.
#pragma once

#include <map>
#include <span>

#include "tools/programs/ptrace/traced_thread.hpp"

namespace sim::kernel {

class FaultHandlers {
 public:
  /// rt_sigaction need not stop if any of these holds.
  static std::span<const ArgumentTest> other_signals();
  static bool is_about_them(const Request& request);

  /// Before such a call.
  void note_sigaction(const TracedThread& thread);
  /// Before a signal reaches the program.
  void note_delivery(int signal);
  /// After a query has raised the signal, and was answered.
  void restore(TracedThread& thread, int signal) const;

 private:
  /// As the kernel takes it.
  struct Action {
    std::uint64_t handler = 0;
    std::uint64_t flags = 0;
    std::uint64_t restorer = 0;
    SignalSet mask = 0;
  };
  std::map<int, Action> actions_;  // those that are not the default
};

}  // namespace sim::kernel
