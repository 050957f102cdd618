#include "tools/host/os/cpu_traps.hpp"

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "tools/host/os/processor/processor.hpp"

namespace sim::cli {

namespace {

// What the child does. It is a copy of a process with threads, so it makes only system calls.
void read_counter() {
  if (syscall(SYS_prctl, long{PR_SET_TSC}, long{PR_TSC_SIGSEGV}) == 0) processor::try_query(processor::Query::counter);
}

void ask_processor() {
  if (processor::trap_cpuid(true)) processor::try_query(processor::Query::cpuid);
}

__attribute__((noinline)) void reach_breakpoint() { asm volatile(""); }

/// A traced child that waits before its `action`, and exits after it.
class TrialChild {
 public:
  explicit TrialChild(void (*action)()) : pid_(fork()) {
    if (pid_ == 0) become_child(action);
    is_stopped_ = pid_ > 0 && next_signal() == SIGSTOP;
  }
  TrialChild(const TrialChild&) = delete;
  TrialChild& operator=(const TrialChild&) = delete;
  ~TrialChild() {
    if (!is_stopped_) return;
    kill(pid_, SIGKILL);
    next_signal();
  }

  void set_breakpoint(void (*function)()) const {
    if (is_stopped_) processor::set_hardware_breakpoints(pid_, {reinterpret_cast<std::uintptr_t>(function)});
  }

  /// Resumes it in that way.
  bool stops_with(int signal, __ptrace_request how = PTRACE_CONT) {
    return is_stopped_ && ptrace(how, pid_, nullptr, nullptr) == 0 && next_signal() == signal;
  }

 private:
  [[noreturn]] static void become_child(void (*action)()) {
    // A signal for the process group, such as SIGWINCH, would pass for the result. The kernel delivers a trap in any case.
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, nullptr);
    if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0) {
      kill(getpid(), SIGSTOP);
      action();
    }
    syscall(SYS_exit_group, 0L);
    __builtin_unreachable();
  }

  /// 0: it has ended.
  int next_signal() {
    int status = 0;
    while (waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
    }
    is_stopped_ = WIFSTOPPED(status);
    return is_stopped_ ? WSTOPSIG(status) : 0;
  }

  pid_t pid_;
  bool is_stopped_ = false;
};

bool breakpoint_traps() {
  TrialChild child(reach_breakpoint);
  child.set_breakpoint(reach_breakpoint);
  return child.stops_with(SIGTRAP);
}

CpuTraps tried_traps() {
  if (!processor::kIdentity.is_traced) return {};
  // One child at a time: under a limit of processes, a failed fork() would pass for a missing trap.
  CpuTraps traps;
  traps.counter = TrialChild(read_counter).stops_with(SIGSEGV);
  traps.cpuid = TrialChild(ask_processor).stops_with(SIGSEGV);
  traps.breakpoint = breakpoint_traps();
  traps.single_step = TrialChild(reach_breakpoint).stops_with(SIGTRAP, PTRACE_SINGLESTEP);
  if (traps.lets_queries_pass()) processor::has_decoder();  // a machine has other files later
  return traps;
}

std::string assumption_about(std::string_view instruction) {
  if (processor::has_decoder())
    return fmt::format("no code that is made at run time, as by a JVM, uses {}, which does not trap on this machine", instruction);
  return fmt::format("no program uses {}, which does not trap on this machine. With libcapstone, Faultline would replace it",
                     instruction);
}

}  // namespace

bool CpuTraps::lets_queries_pass() const { return !counter || (processor::kIdentity.has_cpuid && !cpuid); }

const CpuTraps& cpu_traps() {
  static const CpuTraps traps = tried_traps();
  return traps;
}

std::vector<std::string> missing_cpu_traps() {
  if (!processor::kIdentity.is_traced) return {};  // a run says that by itself
  const CpuTraps& traps = cpu_traps();
  std::vector<std::string> out;
  if (!traps.counter) out.push_back(assumption_about(processor::kIdentity.counter));
  if (processor::kIdentity.has_cpuid && !traps.cpuid) out.push_back(assumption_about("cpuid"));
  if (!traps.single_step) out.emplace_back("no thread spins, since single steps do not trap on this machine");
  return out;
}

}  // namespace sim::cli
