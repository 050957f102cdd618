// Kernel: the Linux of one guest.
//
// The real kernel does all that cannot differ between two runs. A seccomp filter stops the programs at the other system calls, and
// the handlers of the table (syscalls.hpp) carry those out with the parts that are here. A step is a function of the seed and of
// all input so far.
#pragma once

#include "tools/programs/linux/futexes.hpp"
#include "tools/programs/linux/portability.hpp"
#include "tools/programs/linux/scheduler.hpp"
#include "tools/programs/linux/timers.hpp"

namespace sim::kernel {

class FileSystem;
class Host;

class Kernel final : Processes::Observer {
 public:
  /// `standard_streams` is null for a host.
  Kernel(Settings chosen, Console* standard_streams);
  Kernel(const Kernel&) = delete;
  Kernel& operator=(const Kernel&) = delete;
  ~Kernel() { kill_all(); }

  /// Starts a process. Null: `spawned` says why not. It throws TracingRefused.
  Process* start(cli::Spawn plan, cli::Spawned& spawned);
  void kill_all();
  /// What `work` throws ends the guest, as a limit of Faultline.
  void guard(const std::function<void()>& work);
  std::string random_bytes(std::size_t size);

  // What follows the stops that are no system calls.
  Thread& add_child_of(Thread& parent);
  void add_vfork_child_of(Thread& parent);
  void finish_exec(Thread& thread);
  void deliver(Thread& thread, int signal);
  /// Before a call that stops_only_for_caches().
  void drop_caches(const Thread& thread);
  /// Linux delivers on loopback before a call returns. Here that happens between turns, and when somebody looks.
  void settle_loopback() const;

  const Settings settings;
  Console* const console;
  Findings findings;
  Rng entropy;  ///< what the programs draw
  Clock clock;
  Processes processes;
  Descriptors descriptors;
  Signals signals;
  Futexes futexes;
  Timers timers;
  Portability portability;
  Scheduler scheduler;

  // The owner sets these before the first start.
  FileSystem* files = nullptr;
  Host* host = nullptr;
  std::function<void(const Process&)> on_exec;
  std::function<void(const Process&)> on_exit;         ///< while it still exists
  std::function<void(Thread&, int signal)> on_signal;  ///< before it is delivered
  std::function<void(const Process&, int wait_status)> on_end;

 private:
  bool lacks_init();
  void prepare_program(Thread& thread, const Filter* filter);
  /// At exec, and at its end.
  void forget_program_of(const Process& process);
  void thread_ended(const Thread& thread) override;
  void process_ended(const Process& process, int wait_status) override;

  std::set<long> vfork_children_;  // whose parents wait until they execute a program, or end
};

}  // namespace sim::kernel
