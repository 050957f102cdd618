// Ids of processes, their groups, their ends, and the waits for those.
#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tools/programs/linux/futex_exit.hpp"
#include "tools/programs/linux/handlers.hpp"

namespace sim::kernel {

namespace {

constexpr int kByPidfd = 3;  // P_PIDFD

/// What a call of the family of wait asks for.
struct Awaited {
  enum class By : std::uint8_t { any, id, group };
  By by = By::any;
  long id = 0;
  int options = 0;  ///< as for waitid

  bool includes(const Process& parent, const Process& child) const {
    if (child.parent != parent.id || child.state == Process::State::reaped) return false;
    if (by == By::group) return child.group == id;
    return by == By::any || child.id == id || child.vpid == id;
  }
  bool finds_change_in(const Process& child) const {
    if (child.state == Process::State::zombie) return (options & WEXITED) != 0;
    return child.unreported_status && (options & (WIFSTOPPED(*child.unreported_status) ? WSTOPPED : WCONTINUED)) != 0;
  }
};

struct Search {
  bool has_children = false;
  Process* changed = nullptr;
};

Search search_children(Processes& processes, const Process& parent, const Awaited& awaited) {
  Search search;
  for (Process& child : processes.all()) {
    if (!awaited.includes(parent, child)) continue;
    if (awaited.finds_change_in(child)) return {.has_children = true, .changed = &child};
    search.has_children = true;
  }
  return search;
}

/// The child that has something to report. Otherwise the outcome of the call, whose result is 0 if it does not wait.
std::variant<Process*, Outcome> await_child(Call& call, const Awaited& awaited) {
  Processes& processes = call.kernel.processes;
  const Search search = search_children(processes, call.process, awaited);
  if (search.changed != nullptr) return search.changed;
  if (!search.has_children) return fails(ECHILD);
  Wait wait{.condition = [&processes, &parent = call.process, awaited, searched = processes.changes()]() mutable {
    if (searched == processes.changes() && awaited.by != Awaited::By::group) return false;  // a child may leave its group
    const Search again = search_children(processes, parent, awaited);
    if (again.changed != nullptr || !again.has_children) return true;
    searched = processes.changes();
    return false;
  }};
  if ((awaited.options & WNOHANG) == 0) return call.block(std::move(wait));
  return call.kernel.scheduler.count_poll(call.thread, std::move(wait)).value_or(returns(0));
}

/// The kernel knows nothing of a stop.
int take_stop_status(Process& child, int options) {
  const int status = *child.unreported_status;
  if ((options & WNOWAIT) == 0) child.unreported_status.reset();
  return status;
}

void report_usage(Call& call, const Process& child, Ptr<rusage> usage) {
  rusage shown{};
  shown.ru_utime = timeval_of(child.cpu_time + child.cpu_time_of_children);
  call.kernel.processes.note_reaped_children(call.process);
  call.memory.write_optional(usage, shown);
}

Process& process_or_caller(Call& call, pid_t id) {
  Process* const process = id == 0 ? &call.process : call.kernel.processes.find(id);
  if (process == nullptr) fail_with(ESRCH);
  return *process;
}

/// On a host the kernel keeps groups and sessions.
Outcome regroup_by_kernel(Call& call, pid_t id) {
  const long result = call.execute();
  if (result < 0) return returns(result);
  call.kernel.processes.read_groups(process_or_caller(call, id));
  return returns(result);
}

Outcome translate_id(Call& call, std::size_t index, pid_t id) {
  if (id == 0) return passes();
  if (const pid_t real = call.kernel.processes.real_id(id); real != 0) return returns(call.execute(call.request.with(index, real)));
  return call.kernel.settings.mode == Mode::isolated_program ? refusal_to_use(call, "another process", ESRCH) : passes();
}

}  // namespace

// ---- ends -----------------------------------------------------------------------------------------------------------

// The tracer reaches a process's descriptors and folders through its main thread, so that thread really exits last. What the other
// threads would see of its exit is done here.
Outcome sys_exit(Call& call, int code) {
  Processes& processes = call.kernel.processes;
  Thread* const main = processes.main_thread(call.process);
  if (main != nullptr) main->exit_code = code;
  if (!call.thread.is_main()) return passes_at_once();
  call.thread.has_exited = true;
  const auto is_last = [&processes, &process = call.process] { return processes.count_threads(process) == 1; };
  if (!is_last()) release_futexes_at_exit(call);
  // As on Linux, the last exit decides the status of the process.
  const auto really_exit = [](Call& last, WaitEnd) { return returns(last.execute(Request::of(SYS_exit, last.thread.exit_code))); };
  return call.block({.condition = is_last, .on_signal = Wait::OnSignal::ignore, .then = really_exit});
}

Outcome sys_exit_group(Call& call) {
  if (call.kernel.on_exit) call.kernel.on_exit(call.process);
  call.process.state = Process::State::exiting;
  call.thread.expect_exit();
  return passes_at_once();
}

Outcome sys_wait4(Call& call, pid_t id, Ptr<int> status, int options, Ptr<rusage> usage) {
  if ((options & ~(WNOHANG | WUNTRACED | WCONTINUED | __WNOTHREAD | __WALL | static_cast<int>(__WCLONE))) != 0)
    return fails(EINVAL);
  Awaited awaited{.by = Awaited::By::id, .id = id, .options = options | WEXITED};
  if (id <= 0) awaited.by = id == -1 ? Awaited::By::any : Awaited::By::group;
  if (id <= 0) awaited.id = id == 0 ? call.process.group : -long{id};
  const auto found = await_child(call, awaited);
  if (const auto* outcome = std::get_if<Outcome>(&found)) return *outcome;

  Process& child = *std::get<Process*>(found);
  if (child.is_alive()) {
    call.memory.write_optional(status, take_stop_status(child, options));
  } else if (const long result = call.execute(Request::of(SYS_wait4, child.vpid, status, WNOHANG | __WALL, 0)); result < 0) {
    return returns(result);
  }
  report_usage(call, child, usage);
  return returns(child.id);
}

Outcome sys_waitid(Call& call, int type, pid_t id, Ptr<siginfo_t> info, int options, Ptr<rusage> usage) {
  if ((options & (WEXITED | WSTOPPED | WCONTINUED)) == 0 || type < P_ALL || type > kByPidfd) return fails(EINVAL);
  Awaited awaited{.by = type == P_ALL ? Awaited::By::any : Awaited::By::id, .id = id, .options = options};
  if (type == P_PGID) awaited = {.by = Awaited::By::group, .id = id == 0 ? call.process.group : id, .options = options};
  if (type == kByPidfd) awaited.id = call.pid_of_pidfd(id);
  const auto found = await_child(call, awaited);
  if (const auto* outcome = std::get_if<Outcome>(&found)) {
    if (outcome->result == 0) call.memory.write_optional(info, {});
    return *outcome;
  }

  Process& child = *std::get<Process*>(found);
  siginfo_t shown{};
  if (child.is_alive()) {
    const int status = take_stop_status(child, options);
    shown.si_signo = SIGCHLD;
    shown.si_code = WIFSTOPPED(status) ? CLD_STOPPED : CLD_CONTINUED;
    shown.si_status = WIFSTOPPED(status) ? WSTOPSIG(status) : SIGCONT;
  } else {
    const long result = call.execute(Request::of(SYS_waitid, int{P_PID}, child.vpid, info, options | WNOHANG | __WALL, 0));
    if (result < 0) return returns(result);
    if (info) shown = call.memory.read(info);
  }
  shown.si_pid = static_cast<pid_t>(child.id);
  shown.si_utime = 0;
  shown.si_stime = 0;
  call.memory.write_optional(info, shown);
  report_usage(call, child, usage);
  return returns(0);
}

// ---- ids. All processes of a program really stay in one process group, by which they are awaited and killed ---------

Outcome sys_getpid(Call& call) { return returns(call.process.id); }

Outcome sys_gettid(Call& call) { return returns(call.thread.id); }

Outcome sys_getppid(Call& call) { return returns(call.process.parent); }

Outcome sys_getpgrp(Call& call) { return returns(call.process.group); }

Outcome sys_getpgid(Call& call, pid_t id) { return returns(process_or_caller(call, id).group); }

Outcome sys_getsid(Call& call, pid_t id) { return returns(process_or_caller(call, id).session); }

Outcome sys_setpgid(Call& call, pid_t id, pid_t group) {
  if (call.kernel.settings.is_host()) return regroup_by_kernel(call, id);
  Process& process = process_or_caller(call, id);
  process.group = group == 0 ? process.id : group;
  return returns(0);
}

Outcome sys_setsid(Call& call) {
  if (call.kernel.settings.is_host()) return regroup_by_kernel(call, 0);
  call.process.group = call.process.id;
  call.process.session = call.process.id;
  return returns(call.process.id);
}

Outcome with_real_id(Call& call, pid_t id) { return translate_id(call, 0, id); }

Outcome with_real_id_of_priority(Call& call, int which, pid_t id) {
  constexpr int kIoPriorityOfProcess = 1;
  const bool is_io = call.request.number == SYS_ioprio_get || call.request.number == SYS_ioprio_set;
  if (which == (is_io ? kIoPriorityOfProcess : int{PRIO_PROCESS})) return translate_id(call, 1, id);
  return call.kernel.settings.mode == Mode::isolated_program ? refusal_to_use(call, "another process", ESRCH) : passes();
}

}  // namespace sim::kernel
