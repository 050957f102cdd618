#include "tools/programs/ptrace/tracer.hpp"

#include <linux/seccomp.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cassert>
#include <cerrno>
#include <csignal>
#include <mutex>
#include <system_error>

#include "tools/programs/ptrace/fd.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"
#include "tools/programs/ptrace/memory.hpp"

namespace sim::kernel {

namespace {

/// The child's last step before exec. `filter` is a sock_fprog.
__attribute__((no_sanitize("address", "thread", "undefined"))) const char* submit_to_tracer(const void* filter) {
  if (syscall(SYS_prctl, long{PR_SET_NO_NEW_PRIVS}, 1L, 0L, 0L, 0L) != 0) return "PR_SET_NO_NEW_PRIVS";
  if (syscall(SYS_ptrace, long{PTRACE_TRACEME}, 0L, 0L, 0L) != 0) return "ptrace";
  syscall(SYS_prctl, long{PR_SET_TSC}, long{PR_TSC_SIGSEGV});  // cli::cpu_traps() knows whether that works
  if (syscall(SYS_seccomp, long{SECCOMP_SET_MODE_FILTER}, long{SECCOMP_FILTER_FLAG_SPEC_ALLOW}, filter) != 0) return "seccomp";
  return nullptr;
}

/// /proc shows the namespace of whoever mounts it.
__attribute__((no_sanitize("address", "thread", "undefined"))) const char* mount_proc_and_submit(const void* filter) {
  if (syscall(SYS_mount, "proc", "/proc", "proc", long{MS_NOSUID | MS_NODEV | MS_NOEXEC}, 0L) != 0) return "mounting /proc";
  return submit_to_tracer(filter);
}

bool failed_to_submit(std::string_view call) { return call == "PR_SET_NO_NEW_PRIVS" || call == "ptrace" || call == "seccomp"; }

[[noreturn]] void refuse_tracing(const char* what, int error) {
  throw TracingRefused{std::string(what) + " is refused here (" + std::generic_category().message(error) + ")"};
}

/// A timer that interrupts the system calls of this thread, and does nothing else.
int new_ticker() {
  const int signal = SIGRTMIN + 5;
  struct sigaction action {};
  action.sa_handler = [](int) {};
  if (sigaction(signal, &action, nullptr) != 0) refuse_tracing("sigaction", errno);
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = signal;
  event._sigev_un._tid = this_thread_id();
  int ticker = -1;
  if (syscall(SYS_timer_create, CLOCK_MONOTONIC, &event, &ticker) != 0) refuse_tracing("timer_create", errno);
  return ticker;
}

/// Containers may forbid either of these two, although they allow ptrace.
void check_access_to(pid_t child) {
  const Fd handle(syscall(SYS_pidfd_open, child, 0));
  if (!handle || !Fd(syscall(SYS_pidfd_getfd, handle.get(), STDIN_FILENO, 0))) refuse_tracing("pidfd_getfd", errno);
  char byte = 0;
  if (!Memory(child).try_read({}, &byte, 1) && errno != EFAULT) refuse_tracing("process_vm_readv", errno);
}

}  // namespace

Tracer::Tracer(bool is_init, EndListener on_end) : is_init_(is_init), on_end_(std::move(on_end)) {
  assert(!is_init_ || getpid() == 1);  // or kill_all() would hit all processes of the user
}

Tracer::~Tracer() {
  if (ticker_ >= 0) syscall(SYS_timer_delete, ticker_);
}

cli::Spawned Tracer::spawn(cli::Spawn plan, const Filter& filter, bool mounts_proc) {
  assert(is_init_ || group_ == 0);
  if (ticker_ < 0) ticker_ = new_ticker();
  const sock_fprog program{static_cast<unsigned short>(filter.code().size()), const_cast<sock_filter*>(filter.code().data())};
  plan.family = cli::Spawn::Family::session;  // Ctrl-C is not part of its run
  plan.dies_with_thread = !is_init_;          // the end of process 1 kills all others
  plan.fixed_addresses = true;
  plan.before_exec = mounts_proc ? mount_proc_and_submit : submit_to_tracer;
  plan.context = &program;
  std::unique_lock lock(guest::births());
  const cli::Spawned child = cli::spawn(plan);
  lock.unlock();
  if (failed_to_submit(child.failed)) refuse_tracing(child.failed, child.error);
  if (!child) return child;

  group_ = is_init_ ? 1 : child.pid;
  while (waitpid(child.pid, nullptr, __WALL) < 0 && errno == EINTR) {
  }
  constexpr long kOptions = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                            PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
  try {
    if (ptrace(PTRACE_SETOPTIONS, child.pid, nullptr, kOptions) != 0) refuse_tracing("ptrace", errno);
    check_access_to(child.pid);
  } catch (const TracingRefused&) {
    kill_all(true);
    throw;
  }
  return child;
}

void Tracer::kill_all(bool any_exists) {
  if (group_ == 0) return;
  if (any_exists) kill(-group_, SIGKILL);
  while (waitpid(-group_, nullptr, __WALL) > 0 || errno == EINTR) {
  }
  group_ = 0;
  newborn_.clear();
}

void Tracer::set_ticker(std::int64_t period) const {
  const itimerspec times{{0, period}, {0, period}};
  syscall(SYS_timer_settime, ticker_, 0, &times, nullptr);
}

void Tracer::begin_step() {
  set_ticker(kTick);
  core_.enter();
}

void Tracer::end_step() {
  core_.leave();
  set_ticker(0);
}

std::optional<Tracer::Report> Tracer::wait_for(pid_t tid) {
  Report report;
  report.tid = waitpid(tid, &report.status, __WALL);
  if (report.tid <= 0) return std::nullopt;
  if (!WIFSTOPPED(report.status)) on_end_(report);
  return report;
}

std::optional<Tracer::Report> Tracer::wait_for_any(pid_t running) {
  const std::optional<Report> report = wait_for(-group_);
  if (!report && errno != EINTR) throw Unsupported{"cannot be traced any further: its processes are gone"};
  const bool is_birth = report && report->tid != running && WIFSTOPPED(report->status) && WSTOPSIG(report->status) == SIGSTOP;
  if (is_birth) newborn_.insert(report->tid);
  return report;
}

bool Tracer::wait_for_birth(pid_t tid) {
  if (newborn_.erase(tid) > 0) return true;
  while (true) {
    if (const std::optional<Report> report = wait_for(tid)) return WIFSTOPPED(report->status);
    if (errno != EINTR) return false;
  }
}

}  // namespace sim::kernel
