// Signals: which threads have signals pending, and who takes them.
//
// The kernel keeps masks, handlers and pending signals. A signal arrives when its thread continues, which is a fixed place. So it
// is enough to know when a waiting thread has one.
#pragma once

#include <sys/signalfd.h>

#include <map>
#include <set>

#include "tools/programs/linux/descriptors.hpp"

namespace sim::kernel {

/// Of one thread, as the kernel has it.
struct SignalState {
  SignalSet for_thread = 0;  ///< these two are pending
  SignalSet for_process = 0;
  SignalSet blocked = 0;
  SignalSet ignored = 0;
  SignalSet caught = 0;

  static SignalState of(pid_t tid);
  SignalSet pending() const { return for_thread | for_process; }
  /// A traced thread gets even those signals that it ignores.
  SignalSet without_effect() const;
  /// The two are as in Wait.
  bool ends_wait(std::optional<SignalSet> mask, SignalSet awaited) const;
};

class Signals {
 public:
  Signals(Processes& processes, Descriptors& descriptors) : processes_(processes), descriptors_(descriptors) {}

  /// Something may have sent a signal to it.
  void note(const Process& process);
  void note(Thread& thread);
  /// The same after the end of a process, for which the kernel signals parents, children and orphaned groups.
  void note_all();
  /// It has asked for SIGIO, which may come after any call of anybody.
  void expect_asynchronous(const Process& process) { asynchronous_.insert(process.id); }

  /// From outside, or from the simulated kernel.
  void send(Process& process, int signal);
  void send(Thread& thread, int signal);
  /// Carries out what the kernel would not do for a traced process: SIGKILL at a fixed place, job control, and that process 1
  /// ignores what it does not expect. Returns whether the signal needs no sending any more.
  bool take_effect(Process& process, int signal);

  static bool is_caught(const Thread& thread, int signal);
  /// It is caught or blocked.
  static bool is_expected(const Thread& thread, int signal);
  /// Whether an instruction has raised the signal that is about to be delivered.
  static bool is_fault(const Thread& thread, int signal);

  /// Between two turns.
  void update();
  /// Whether a pending signal ends its wait.
  bool interrupts(Thread& thread);
  /// The thread that must run in place of this one. Linux gives a signal for a process to its main thread, unless that blocks it.
  Thread& first_to_run(Thread& thread);

  /// Returns the descriptor of a new signalfd.
  int add_file(Thread& thread, SignalSet signals, int flags);
  void change_file(const OpenFile& file, SignalSet signals);
  /// What a read of a signalfd gets next.
  std::optional<signalfd_siginfo> take(Thread& thread, const OpenFile& file);

  void forget(const Process& process) { asynchronous_.erase(process.id); }
  void clear();

 private:
  /// Only its owner could poll a real one.
  struct SignalFile {
    Doorbell doorbell;
    SignalSet signals = 0;
    long process = 0;  ///< that has made or read it last
  };

  void report_to_parent(Process& process, int wait_status);
  void update_file(SignalFile& file);

  Processes& processes_;
  Descriptors& descriptors_;
  std::set<long> asynchronous_;
  std::map<FileId, SignalFile> files_;
  std::set<long> noted_;  // processes, since their files were updated
};

/// The kernel's siginfo has the real CPU time of a child.
void hide_times_of_child(const Thread& thread);

}  // namespace sim::kernel
