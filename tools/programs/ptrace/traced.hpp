// Traced: a guest that follows its seed. Only for x86-64.
//
// A seccomp filter stops its threads at the system calls that wait, write, or ask for time, chance or an id. One thread runs at a
// time, and the seed picks it. No call ever waits in the kernel: the thread stays stopped until the call would return at once, or
// until its virtual time is up. Computation takes no virtual time. Threads switch only at system calls, so a race between two
// plain accesses to memory stays hidden.
//
// With Command::preemption or call_takes, the filter stops at all calls but those that manage memory. Before any of them a thread
// may lose the processor, also for some virtual time, in which more input arrives. So requests overlap.
#pragma once

#include <sys/ptrace.h>

#include <list>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/core/random.hpp"
#include "tools/programs/ptrace/clock_page.hpp"
#include "tools/programs/ptrace/one_core.hpp"
#include "tools/programs/ptrace/own_files.hpp"
#include "tools/programs/ptrace/tracee.hpp"

struct sock_fprog;

namespace sim::guest {

class Traced : public Guest {
 public:
  Traced(const Command& command, std::uint64_t seed) : Traced(command, seed, {}) {}
  ~Traced() override;
  /// Returns the reason why programs cannot be traced here, or an empty text.
  std::string launch(const Command& command);

  Step step(Moment now, std::string_view input) override;
  bool belongs_to_this_thread() const override;

 protected:
  /// For a tracer that is process 1 of a namespace: a whole host (tools/programs/servers/machine). Its guests see their real ids,
  /// which repeat there. `clock_file` is as for ClockPage.
  Traced(const Command& command, std::uint64_t seed, const std::string& clock_file);

  /// What follows a stop.
  enum class Next : std::uint8_t {
    go,     ///< the thread continues, perhaps after others
    first,  ///< it continues before any other, which could make its call wait
    other,  ///< it waits, gives way, or has ended
  };
  struct Call {
    long number;
    Next (Traced::*handle)(Thread&);
  };
  /// An alarm, a POSIX timer or a timerfd.
  struct Timer {
    enum class Kind : std::uint8_t { alarm, posix, file };
    Process* process = nullptr;
    Kind kind{};
    long id = 0;
    bool wall = false;
    int signal = 0;
    pid_t thread = 0;  ///< that gets the signal; 0: any
    long value = 0;
    Fd counter{};  ///< the eventfd that stands for a timerfd
    std::int64_t due = kNever;
    std::int64_t interval = 0;
  };

  // traced.cpp: who runs next
  void set_clocks(Moment now);
  /// Lets threads run until all wait, or until a little virtual time has passed. Sets wake_.
  void run_threads(Moment now);
  void schedule(std::int64_t horizon);
  virtual void between_turns();
  bool can_continue(Thread& t);
  Next end_wait(Thread& t);
  void run(Thread& t);
  int run_to_stop(Thread& t);
  Next stopped(Thread& t, int status);
  bool preempt(Thread& t);
  virtual Next handle_call(Thread& t);
  bool any_ready(std::vector<pollfd>& files);
  bool stops_at_all_calls() const { return call_takes_ > 0 || preemption_.billionths > 0; }
  Next wait_for(Thread& t, Wait wait, std::int64_t span);
  bool polls_in_vain(Thread& t);
  void end(std::string why, bool unsupported = false);
  void remark(const std::string& text);

  // control.cpp: ptrace and waitpid
  int resume(Thread& t, __ptrace_request how);
  pid_t next_event(pid_t of, int& status);
  void look_at_running_thread();
  /// For the sentence about a loop: " at ADDRESS", or nothing.
  virtual std::string place_of_loop(const Thread&) { return {}; }
  long complete(Thread& t, const user_regs_struct& restored);
  Next born(Thread& t, bool vfork);
  Thread& add_thread(pid_t tid, Process* process, const Process* parent);
  void died(pid_t tid, int status);
  virtual void process_ended(const Process& process, int status);
  void bury(const Process& process);
  void kill_all();

  // launch.cpp: a new program
  std::string start_process(const Command& command, cli::Spawn plan, const sock_fprog& filter);
  void prepare_image(Thread& t);
  long inject(Thread& t, long number, std::initializer_list<long> arguments);
  void set_auxiliary_vector(Thread& t, long vdso);
  bool emulate_instruction(Thread& t);
  void weigh_start(const Process& node);

  // isolation.cpp: only with Command::own_files
  void add_isolating_filter(Thread& t);
  bool stops_only_for_isolation(const Thread& t, int status) const;
  /// Whether it has dealt with the thread's call.
  bool isolate(Thread& t);

  // calls_files.cpp
  static std::span<const Call> calls();
  Stream stream_of(Process& process, int fd, Fd& copy);
  /// Empty if the process has no such descriptor. If this program has none left, the guest ends.
  Fd copy_of(const Process& process, long fd);
  void watch(Wait& wait, Process& process, int fd, short events);
  long noise(const Thread& t, long address, long bytes);
  Next on_read(Thread& t);
  Next on_write(Thread& t);
  Next take_output(Thread& t, Stream stream);
  Next on_poll(Thread& t);
  Next on_select(Thread& t);
  Next on_epoll(Thread& t);
  Next on_close(Thread& t);
  Next on_open(Thread& t);
  Next on_network(Thread& t);
  Next on_absent(Thread& t);

  // calls_time.cpp
  std::int64_t until(std::int64_t absolute, bool wall) const;
  virtual void time_out(Thread& t);
  Next on_clock(Thread& t);
  Next on_sleep(Thread& t);
  Next on_yield(Thread& t);
  Next on_futex(Thread& t);
  long wake(const Process& process, long address, bool shared, long most, std::uint32_t bits);
  Next on_machine(Thread& t);
  Timer* find_timer(const Thread& t, Timer::Kind kind, long id);
  Next on_new_timer(Thread& t);
  Next on_alarm(Thread& t);
  Next on_timer(Thread& t);
  void fire(Timer& timer);

  // calls_processes.cpp
  pid_t real_id(long id) const;
  virtual void note_signal(const Process& process, pid_t thread = 0);
  bool child_would_wait(const Process& parent, long id) const;
  Next on_id(Thread& t);
  Next on_foreign_id(Thread& t);
  Next on_kill(Thread& t);
  Next on_pause(Thread& t);
  Next on_wait(Thread& t);
  Next on_exit(Thread& t);

  Rng chance_;  // what the guest draws
  Rng order_;   // of its threads
  std::uint32_t cpu_seconds_;
  std::int64_t call_takes_;
  Ratio preemption_;
  OneCore core_;
  std::uint64_t owner_;  // the tracing thread
  ClockPage clock_;
  std::int64_t skew_;
  Input input_;
  Pipe out_;
  Pipe err_;
  std::array<ino_t, 3> inodes_{};  // of the three pipes
  Lines out_lines_;
  Lines err_lines_;
  std::optional<OwnFiles> files_;
  bool is_isolated_ = false;  // the first process has the filter for them

  // The first process; all others stay in its process group. For process 1 it is 1, and -1 means all its processes.
  pid_t group_ = 0;
  bool is_init_;
  long next_id_;
  std::list<Process> processes_;
  std::list<Thread> threads_;
  std::list<Timer> timers_;
  std::vector<pid_t> newborn_;  // have stopped for the first time before their parent reported them

  Step step_;  // so far
  std::string end_;
  std::set<std::string> remarks_;
  std::optional<std::int64_t> born_;
  std::int64_t busy_until_ = 0;
  std::int64_t wake_ = kNever;
  std::uint64_t stops_ = 0;        // in this step, and in earlier ones that ended before all threads waited
  std::uint64_t lines_ = 0;        // written in those earlier ones
  bool at_work_ = false;           // the last step was such a one
  bool input_empty_ = true;        // known without asking the kernel
  bool has_written_ = false;       // to stdout
  bool has_answered_ = false;      // the same, in an earlier step
  std::int64_t next_stall_ = 0;    // no thread is held up before this time
  std::int64_t cpu_of_ended_ = 0;  // processes, until it has written

  // A timer interrupts waitpid during a step, to look at a thread that does not stop.
  int ticker_ = -1;
  const Thread* running_ = nullptr;
  struct Watch {
    pid_t process = 0;
    std::int64_t cpu = 0;  // of that process at the last look
    std::int64_t spent = 0;
    std::uint64_t stops = 0;
    int asleep = 0;  // looks in a row
  } watch_;
};

}  // namespace sim::guest
