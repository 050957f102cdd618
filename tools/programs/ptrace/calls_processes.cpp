// The system calls of a traced guest that concern processes: ids, signals, children and ends.
#ifdef __x86_64__

#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>

#include "tools/programs/ptrace/traced.hpp"

namespace sim::guest {

// The id of a thread or process of this guest, which may be virtual or real: C libraries learn real ones from clone. 0: none.
pid_t Traced::real_id(long id) const {
  for (const Thread& t : threads_) {
    if (!t.dead && (t.id == id || t.tid == id)) return t.tid;
  }
  for (const Process& process : processes_) {
    if (!process.reaped && (process.id == id || process.pid == id)) return process.pid;
  }
  return 0;
}

void Traced::note_signal(const Process& process, pid_t thread) {
  for (Thread& t : threads_) {
    if (t.process != &process || (thread != 0 && t.tid != thread)) continue;
    t.signalled = true;
    if (t.wait) t.wait->signals_checked = false;
  }
}

// All processes really stay in one process group, by which they are awaited and killed.
Traced::Next Traced::on_id(Thread& t) {
  const long call = t.call();
  const bool of_another = (call == SYS_getpgid || call == SYS_setpgid) && t.small(0) != 0;
  const auto meant = [&](const Process& it) { return of_another ? it.id == t.small(0) : &it == t.process; };
  const auto process = std::find_if(processes_.begin(), processes_.end(), meant);
  if (process == processes_.end()) {
    t.answer(-ESRCH);
    return Next::go;
  }
  if (call == SYS_setpgid || call == SYS_setsid) process->group = call == SYS_setsid || t.small(1) == 0 ? process->id : t.small(1);
  switch (call) {
    case SYS_getpid: t.answer(process->id); break;
    case SYS_gettid: t.answer(t.id); break;
    case SYS_getppid: t.answer(process->parent); break;
    case SYS_setpgid: t.answer(0); break;
    default: t.answer(process->group);
  }
  return Next::go;
}

Traced::Next Traced::on_foreign_id(Thread& t) {
  const std::size_t n = t.call() == SYS_getpriority || t.call() == SYS_setpriority ? 1 : 0;
  const pid_t real = real_id(t.small(n));
  if (real == 0) return Next::go;
  const user_regs_struct asked = t.regs;
  t.set_argument(n, real);
  complete(t, asked);
  return Next::go;
}

// A signal arrives when its thread continues, which is a fixed place. It cannot leave the guest.
Traced::Next Traced::on_kill(Thread& t) {
  const long call = t.call();
  const bool two_ids = call == SYS_tgkill || call == SYS_rt_tgsigqueueinfo;
  const int signal = t.small(two_ids ? 2 : 1);
  long target = t.small(two_ids ? 1 : 0);
  if (call == SYS_pidfd_send_signal) {
    const std::string info = t.proc_file(("fdinfo/" + std::to_string(target)).c_str());
    const std::size_t at = info.find("\nPid:");
    target = at == std::string::npos ? -1 : std::strtol(info.c_str() + at + 5, nullptr, 10);
  }
  const pid_t real = real_id(target);
  const bool to_group = call == SYS_kill && target <= 0;
  const long group = target == 0 ? t.process->group : -target;
  long result = real == 0 ? -ESRCH : 0;
  std::vector<const Process*> hit;
  for (const Thread& other : threads_) {
    if (other.dead || !(to_group ? other.process->group == group && other.tid == other.process->pid : other.tid == real)) continue;
    const bool to_thread = two_ids || call == SYS_tkill;
    if (to_thread) result = syscall(SYS_tgkill, other.process->pid, real, signal) == 0 ? 0 : -errno;
    if (!to_thread) result = kill(other.process->pid, signal) == 0 ? 0 : -errno;
    note_signal(*other.process, to_thread ? real : 0);
    hit.push_back(other.process);
  }
  for (const Process* process : hit) {
    if (signal == SIGKILL) bury(*process);
  }
  if (signal == SIGSTOP) remark("sends SIGSTOP, which has no effect here");
  if (!t.dead) t.answer(result);
  return Next::go;
}

Traced::Next Traced::on_pause(Thread& t) {
  Wait wait;
  if (t.call() == SYS_rt_sigsuspend) wait.mask = t.get<std::uint64_t>(t.argument(0));
  if (t.call() == SYS_rt_sigtimedwait) wait.awaited = t.get<std::uint64_t>(t.argument(0));
  return wait_for(t, std::move(wait), t.call() == SYS_rt_sigtimedwait ? t.span(t.argument(2)) : kNever);
}

bool Traced::child_would_wait(const Process& parent, long id) const {
  bool lives = false;
  for (const Process& child : processes_) {
    if (child.parent != parent.id || child.reaped || (id != 0 && child.id != id)) continue;
    if (child.dead) return false;
    lives = true;
  }
  return lives;
}

Traced::Next Traced::on_wait(Thread& t) {
  constexpr int by_pidfd = 3;
  const bool with_info = t.call() == SYS_waitid;
  const std::size_t id_at = with_info ? 1 : 0;
  const std::size_t options_at = with_info ? 3 : 2;
  const int options = t.small(options_at);
  const long id = (with_info && t.small(0) != P_PID) || t.small(id_at) < 0 ? 0 : t.small(id_at);
  const bool pidfd = with_info && t.small(0) == by_pidfd;
  Wait wait;
  if (pidfd) watch(wait, *t.process, t.small(1), POLLIN);
  if (!pidfd) wait.child = id;
  if (pidfd ? !any_ready(wait.files) : child_would_wait(*t.process, id)) {
    if (wait_for(t, std::move(wait), (options & WNOHANG) != 0 ? 0 : kNever) == Next::other) return Next::other;
  }
  const user_regs_struct asked = t.regs;
  if (const pid_t real = real_id(id); real != 0) t.set_argument(id_at, real);
  if (!with_info && id == 0) t.set_argument(id_at, -1);
  t.set_argument(options_at, options | WNOHANG);
  long result = complete(t, asked);
  auto info = t.get<siginfo_t>(with_info ? t.argument(2) : 0);
  const long ended = result < 0 ? 0 : with_info ? info.si_pid : result;
  for (Process& child : processes_) {
    if (child.parent != t.process->id || !child.dead || child.reaped) continue;
    if (ended == 0 && !pidfd && (id == 0 || child.id == id)) child.reaped = true;  // the parent ignores SIGCHLD
    if (child.pid != ended) continue;
    child.reaped = (options & WNOWAIT) == 0;
    info.si_pid = static_cast<pid_t>(child.id);
    info.si_utime = info.si_stime = 0;
    if (with_info) t.put(t.argument(2), info);
    if (!with_info) result = child.id;
    t.put(t.argument(options_at + 1), rusage{});
  }
  t.regs.rax = static_cast<std::uint64_t>(result == 0 && ended == 0 && (options & WNOHANG) == 0 ? -EINTR : result);
  t.store_registers();
  return Next::go;
}

// The end of the first thread is reported only with that of all others, so it ends last.
Traced::Next Traced::on_exit(Thread& t) {
  t.process->exiting = t.call() == SYS_exit_group;
  if (t.process->exiting && !has_written_) cpu_of_ended_ += cpu_time_of(t.process->pid);
  if (t.process->exiting || t.tid != t.process->pid) return Next::first;
  t.wait = Wait{.last_thread = true};
  return Next::other;
}

}  // namespace sim::guest

#endif
