// Processes: the processes and threads of a guest, from birth until their parents have waited for them.
#pragma once

#include <sys/resource.h>

#include <array>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/random.hpp"
#include "tools/programs/linux/credentials.hpp"
#include "tools/programs/linux/fault_handlers.hpp"
#include "tools/programs/linux/findings.hpp"
#include "tools/programs/linux/sleepers.hpp"
#include "tools/programs/linux/wait.hpp"

namespace sim::kernel {

/// Orphans go to the tracer, which a guest sees as process 1, unless it has a PidNamespace.
inline constexpr long kInit = 1;

/// What a child gets from its parent, and keeps across exec.
struct Inheritance {
  long group = 0;
  long session = 0;
  long task = 0;                              ///< the id of its first ancestor, which the tracer has started
  std::string own_folder{};                   ///< its current folder, if that is one of OwnFiles, which the kernel does not know
  std::array<rlimit, RLIM_NLIMITS> limits{};  ///< these two are what a host's programs see
  int nice = 0;
  std::string auxiliary_vector{};  ///< as its program has got it. exec replaces these two
  FaultHandlers fault_handlers{};
};

struct Process : Inheritance {
  enum class State : std::uint8_t { running, stopped, exiting, zombie, reaped };

  pid_t pid = 0;   ///< for the calls of the tracer
  pid_t vpid = 0;  ///< for those of the guest. It differs in a PidNamespace
  long id = 0;     ///< the process id that the guest sees. On a host it is `vpid`, which repeats there
  long parent = 0;
  Fd handle{};  ///< a pidfd
  State state = State::running;
  std::optional<int> unreported_status{};  ///< of a stop or a continuation, for waitpid
  std::int64_t born_at = 0;
  std::int64_t cpu_time = 0;  ///< virtual, as in Clock
  std::int64_t cpu_time_of_children = 0;
  std::optional<int> fatal_signal{};  ///< SIGKILL has stood in for it

  bool is_init() const { return id == kInit; }
  bool is_alive() const { return state != State::zombie && state != State::reaped; }
};

struct Thread : TracedThread {
  using TracedThread::TracedThread;

  /// A trap has chosen this thread (traps.hpp).
  struct Preemption {
    std::uint32_t fault = 0;
    std::uint64_t instructions = 0;  ///< that it runs after its call, before it is held
  };

  pid_t vtid = 0;            ///< as Process::vpid
  long id = 0;               ///< the thread id that the guest sees
  std::uint64_t number = 0;  ///< counts the threads of a guest, and is never used again
  Process* process = nullptr;
  std::optional<Wait> wait{};
  std::optional<long> fork_result{};  ///< replaces the result of the call that it is in
  int polls = 0;                      ///< calls in a row that found nothing to do
  bool may_have_signal = false;
  std::int64_t cpu_time = 0;
  std::uint64_t last_calls = 0;
  std::optional<Preemption> preemption{};
  Credentials credentials{};
  /// A main thread that has called exit. To the guest it is a zombie, but it stays in that call until it is the last thread.
  bool has_exited = false;
  int exit_code = 0;  ///< of such a thread: that of the latest exit in its process

  bool is_main() const { return tid() == process->pid; }
};

class Processes {
 public:
  /// These may not wait for any thread.
  class Observer {
   public:
    virtual void thread_ended(const Thread& thread) = 0;
    virtual void process_ended(const Process& process, int wait_status) = 0;

   protected:
    ~Observer() = default;
  };

  /// `first_id` is for guests whose real ids would differ from run to run.
  Processes(const Settings& settings, long first_id, const Clock& clock, Findings& findings, Observer& observer);
  ~Processes() { kill_all(); }

  Tracer& tracer() { return tracer_; }
  /// In the order of their births. Some may have ended since the last purge().
  std::list<Thread>& threads() { return threads_; }
  Sleepers& sleepers() { return sleepers_; }
  std::list<Process>& all() { return processes_; }
  /// By an id that the guest sees, or by a `vpid`: C libraries learn those from clone. A zombie is found too.
  Process* find(long id);
  Thread* find_thread(long id);
  Thread* main_thread(const Process& process);
  std::size_t count_threads(const Process& process) const;
  /// The `vpid` of a thread or a process; 0 if it is none of this guest.
  pid_t real_id(long id);

  /// For a process that has changed its group or its session on a host.
  void read_groups(Process& process) const;

  /// For a process that the tracer has started.
  Thread& adopt(pid_t pid);
  /// For a thread that has stopped in clone.
  Thread& add_child_of(Thread& parent);
  /// After exec, it is the only thread of its process.
  void end_siblings_of(Thread& thread);

  /// Sends SIGKILL, and waits for the end.
  void kill(Process& process);
  void kill_all();
  /// Waits for the ends that have begun, and for those that follow from them.
  void settle();
  /// It grows whenever a thread ends, a process is reaped, or a parent has something new to learn.
  std::uint64_t changes() const { return changes_; }
  void note_change() { ++changes_; }
  /// Forgets the children that are no longer zombies.
  void note_reaped_children(Process& parent);
  void purge();

 private:
  Thread& add_thread(pid_t tid, Process& process);
  Process& add_process(pid_t pid, const Process* parent);
  pid_t vpid_of(pid_t tid) const;
  void end(Thread& thread);
  void on_end(Tracer::Report report);
  void reparent_children_of(const Process& process);
  void note_if_reaped(Process& process);

  bool is_host_;
  bool is_nested_;  // in a PidNamespace
  long next_id_;
  const Clock& clock_;
  Findings& findings_;
  Observer& observer_;
  Tracer tracer_;
  std::list<Process> processes_;
  std::list<Thread> threads_;
  Sleepers sleepers_;
  std::uint64_t threads_born_ = 0;
  std::uint64_t changes_ = 0;
  std::uint64_t purged_changes_ = 0;
  bool has_unsettled_ends_ = false;
};

/// The number behind a name in /proc/PID/status.
std::uint64_t status_field(std::string_view status, std::string_view name, int base = 10);

}  // namespace sim::kernel
