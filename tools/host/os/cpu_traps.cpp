#include "tools/host/os/cpu_traps.hpp"

#ifdef __x86_64__

#include <asm/prctl.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>

namespace sim::cli {

namespace {

// What the child does. It is a copy of a process with threads, so it makes only system calls.
void read_counter() {
  if (syscall(SYS_prctl, long{PR_SET_TSC}, long{PR_TSC_SIGSEGV}) == 0) asm volatile("rdtsc" ::: "rax", "rdx");
}

void ask_processor() {
  unsigned leaf = 0;
  if (syscall(SYS_arch_prctl, long{ARCH_SET_CPUID}, 0L) == 0) asm volatile("cpuid" : "+a"(leaf)::"rbx", "rcx", "rdx");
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
    constexpr std::size_t kControlRegister = 7;
    if (!is_stopped_) return;
    ptrace(PTRACE_POKEUSER, pid_, offsetof(user, u_debugreg), function);
    ptrace(PTRACE_POKEUSER, pid_, offsetof(user, u_debugreg) + kControlRegister * sizeof(long), 1L);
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

}  // namespace

const CpuTraps& cpu_traps() {
  static const CpuTraps traps{.rdtsc = TrialChild(read_counter).stops_with(SIGSEGV),
                              .cpuid = TrialChild(ask_processor).stops_with(SIGSEGV),
                              .breakpoint = breakpoint_traps(),
                              .single_step = TrialChild(reach_breakpoint).stops_with(SIGTRAP, PTRACE_SINGLESTEP)};
  return traps;
}

std::vector<std::string> missing_cpu_traps() {
  const CpuTraps& traps = cpu_traps();
  std::vector<std::string> out;
  if (!traps.rdtsc) out.emplace_back("no program uses rdtsc, which does not trap on this machine");
  if (!traps.cpuid) out.emplace_back("no program uses rdrand, since cpuid does not trap on this machine");
  if (!traps.breakpoint) out.emplace_back("no thread spins, since breakpoints do not trap on this machine");
  if (!traps.single_step) out.emplace_back("no thread spins, since single steps do not trap on this machine");
  return out;
}

}  // namespace sim::cli

#else

namespace sim::cli {

const CpuTraps& cpu_traps() {
  static const CpuTraps none;
  return none;
}

// Nothing is traced here, which a run says by itself.
std::vector<std::string> missing_cpu_traps() { return {}; }

}  // namespace sim::cli

#endif
