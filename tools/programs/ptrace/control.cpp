// Lets one thread of a traced guest run, and keeps the books of births and deaths.
#ifdef __x86_64__

#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "tools/programs/ptrace/traced.hpp"

namespace sim::guest {

// Returns the status of the thread's next stop, or of its end.
int Traced::resume(Thread& t, __ptrace_request how) {
  // The first thread of a process is reported only after the ends of all others. But to wait for one thread is much faster.
  pid_t awaited = t.signal != 0 || t.process->exiting ? -group_ : t.tid;
  core_.bind(t.tid, t.core);
  ptrace(how, t.tid, nullptr, static_cast<long>(std::exchange(t.signal, 0)));
  running_ = &t;
  int status = 0;
  while (!t.dead) {
    const pid_t who = next_event(awaited, status);
    if (who > 0 && WIFSTOPPED(status) && (who == t.tid || status >> 16 == PTRACE_EVENT_EXEC)) {
      t.tid = who;  // exec gives it the id of the first thread
      return status;
    }
    awaited = -group_;
  }
  if (WIFSIGNALED(status) || t.process->exiting) bury(*t.process);
  return status;
}

// Waits for one event, and notes it if it is an end or a first stop. Returns its thread, or 0 if there was none.
pid_t Traced::next_event(pid_t of, int& status) {
  const pid_t who = waitpid(of, &status, __WALL);
  if (who > 0 && !WIFSTOPPED(status)) died(who, status);
  if (who > 0 && WIFSTOPPED(status) && WSTOPSIG(status) == SIGSTOP) newborn_.push_back(who);
  if (who > 0) return who;
  if (errno == EINTR) {
    look_at_running_thread();
  } else if (of == -group_) {
    for (const Process& process : processes_) died(process.pid, SIGKILL);
  }
  return 0;
}

// Only here does real time count. Such an end is not part of the seed's run, but a loop or a hang is one in every run.
void Traced::look_at_running_thread() {
  constexpr int most_asleep = 50;
  if (running_ == nullptr || running_->dead) return;
  const pid_t process = running_->process->pid;
  const std::int64_t cpu = cpu_time_of(process);
  if (watch_.process == process) watch_.spent += cpu - watch_.cpu;
  const bool asleep = watch_.stops == stops_ && running_->proc_file("status").find("\nState:\tS") != std::string::npos;
  watch_ = {.process = process, .cpu = cpu, .spent = watch_.spent, .stops = stops_, .asleep = asleep ? watch_.asleep + 1 : 0};
  if (end_.empty() && watch_.spent > cpu_seconds_ * kSecond) end(end_by_loop(cpu_seconds_) + place_of_loop(*running_));
  if (watch_.asleep > most_asleep) {
    const std::string call = running_->proc_file("syscall");
    end("waits in system call " + call.substr(0, call.find(' ')) + ", which is not simulated (a lock on a file, a named pipe?)",
        true);
  }
  if (!end_.empty()) kill(-group_, SIGKILL);
}

// Makes the call in the thread's registers, which must not wait, and returns its result. The guest then finds the registers
// `restored`, because compilers rely on it.
long Traced::complete(Thread& t, const user_regs_struct& restored) {
  const user_regs_struct before = restored;
  t.store_registers();
  resume(t, PTRACE_SYSCALL);
  if (t.dead) return -ESRCH;
  t.load_registers();
  const std::uint64_t result = t.regs.rax;
  t.regs = before;
  t.regs.rax = result;
  t.store_registers();
  return static_cast<long>(result);
}

// Without a process, the thread is the first of a new one.
Thread& Traced::add_thread(pid_t tid, Process* process, const Process* parent) {
  const long id = is_init_ ? tid : next_id_++;
  if (process == nullptr) {
    Fd handle(syscall(SYS_pidfd_open, tid, 0));
    // For the first process, launch() finds this out. It may still run in real time.
    if (!handle && parent != nullptr) end(end_by_lost_track(errno), true);
    process = &processes_.emplace_back(Process{.pid = tid,
                                               .id = id,
                                               .parent = parent == nullptr ? 1 : parent->id,
                                               .group = parent == nullptr ? id : parent->group,
                                               .handle = std::move(handle),
                                               .root = parent == nullptr ? id : parent->root,
                                               .own_folder = parent == nullptr ? "" : parent->own_folder});
  }
  return threads_.emplace_back(Thread{.tid = tid, .id = id, .process = process});
}

Traced::Next Traced::born(Thread& t, bool vfork) {
  constexpr std::size_t most_threads = 4096;
  constexpr std::size_t most_processes = 256;
  unsigned long message = 0;
  ptrace(PTRACE_GETEVENTMSG, t.tid, nullptr, &message);
  const auto tid = static_cast<pid_t>(message);
  const bool thread = syscall(SYS_tgkill, t.process->pid, tid, 0) == 0;
  const Thread& child = add_thread(tid, thread ? t.process : nullptr, t.process);
  for (int status = 0; std::erase(newborn_, tid) == 0 && !child.dead;) {
    if (next_event(tid, status) == 0 && errno != EINTR) break;
  }
  if (!thread) t.result = child.id;
  if (threads_.size() > most_threads) end("has more than 4,096 threads");
  if (processes_.size() > most_processes) end("has more than 256 processes");
  if (!vfork) return Next::go;
  t.wait = Wait{.vforked = child.id};
  return Next::other;
}

void Traced::died(pid_t tid, int status) {
  const auto found = std::find_if(threads_.begin(), threads_.end(), [&](const Thread& t) { return t.tid == tid && !t.dead; });
  if (found == threads_.end()) return;
  found->dead = true;
  Process& process = *found->process;
  process.dead = tid == process.pid;
  for (Thread& t : threads_) {
    if (t.process == &process && process.dead) t.dead = true;
    if (t.dead || !t.wait) continue;
    if (process.dead && t.wait->vforked == process.id) {
      t.wait.reset();
    } else if (t.process == &process && t.wait->futex != 0 && t.get<std::uint32_t>(t.wait->futex) != t.wait->futex_value) {
      t.wait.reset();  // it joins that thread: the kernel has cleared the word, and has woken only real waiters
      t.answer(0);
    }
  }
  if (!process.dead) return;
  process.handle = Fd();
  process.reaped = true;
  for (Process& other : processes_) {
    if (other.parent == process.id && other.dead) other.reaped = true;
    if (other.id != process.parent || other.dead) continue;
    process.reaped = false;
    note_signal(other);
  }
  process_ended(process, status);
}

void Traced::process_ended(const Process& process, int status) {
  if (process.pid == group_) end(end_by_status(status));
}

// Waits until a process that is ending has ended with all its threads.
void Traced::bury(const Process& process) {
  for (int status = 0; !process.dead;) next_event(-group_, status);
}

void Traced::kill_all() {
  if (group_ == 0) return;
  // If none is left, the id of the group may belong to somebody else.
  if (std::any_of(processes_.begin(), processes_.end(), [](const Process& p) { return !p.dead; })) kill(-group_, SIGKILL);
  while (waitpid(-group_, nullptr, __WALL) > 0 || errno == EINTR) {
  }
  group_ = 0;
  timers_.clear();
  threads_.clear();
  processes_.clear();
}

}  // namespace sim::guest

#endif
