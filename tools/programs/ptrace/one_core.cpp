#ifdef __x86_64__

#include "tools/programs/ptrace/one_core.hpp"

#include <asm/prctl.h>
#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <csignal>
#include <cstdint>

namespace sim::guest {

// Where the kernel refuses any call of this file, guests only run slower.

namespace {

/// The cores of this process before any thread was bound. A thread that a bound one starts would inherit a single core.
const cpu_set_t& all_cores() {
  static const cpu_set_t all = [] {
    cpu_set_t out{};
    sched_getaffinity(0, sizeof out, &out);
    return out;
  }();
  return all;
}

void bind_to_core(pid_t thread, int core) {
  cpu_set_t one{};
  CPU_SET(static_cast<std::size_t>(core), &one);
  sched_setaffinity(thread, sizeof one, &one);
}

bool is_cpuid_allowed() { return syscall(SYS_arch_prctl, ARCH_GET_CPUID, 0L) != 0; }
bool set_cpuid(bool allowed) { return syscall(SYS_arch_prctl, ARCH_SET_CPUID, allowed ? 1L : 0L) == 0; }

struct sigaction g_earlier_action {};

/// Libraries such as zstd execute cpuid at any time. It is allowed, and runs again. Any other instruction faults a second time.
void on_segmentation_fault(int signal, siginfo_t* info, void* context) {
  if (info->si_code == SI_KERNEL && !is_cpuid_allowed() && set_cpuid(true)) return;
  if ((g_earlier_action.sa_flags & SA_SIGINFO) != 0) return g_earlier_action.sa_sigaction(signal, info, context);
  sigaction(signal, &g_earlier_action, nullptr);
  raise(signal);
}

/// False if the processor cannot forbid cpuid, or if its fault would not reach the handler.
bool can_recover_from_cpuid() {
  static const bool is_installed = [] {
    struct sigaction action {};
    action.sa_sigaction = on_segmentation_fault;
    action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER;  // for the earlier handler, which may report a full stack
    return set_cpuid(true) && sigaction(SIGSEGV, &action, &g_earlier_action) == 0;
  }();
  struct sigaction current {};
  sigset_t blocked{};
  if (!is_installed || sigaction(SIGSEGV, nullptr, &current) != 0 || pthread_sigmask(SIG_BLOCK, nullptr, &blocked) != 0)
    return false;
  return current.sa_sigaction == on_segmentation_fault && sigismember(&blocked, SIGSEGV) == 0;
}

}  // namespace

/// The core of one tracing thread.
struct OneCore::Seat {
  pid_t thread = gettid();
  int core = -1;
  std::uint64_t steps = 0;
  bool follows = false;
  bool keeps_mode = false;  // cpuid stays forbidden between steps

  Seat() = default;
  Seat(const Seat&) = delete;
  Seat& operator=(const Seat&) = delete;
  ~Seat() {
    if (thread != gettid()) return;
    allow_cpuid(true);
    if (core >= 0) sched_setaffinity(0, sizeof(cpu_set_t), &all_cores());
  }

  // After a sleep, the kernel wakes a thread on an idle core if there is one. So two tracers do not share a core for long.
  void choose() {
    if (CPU_COUNT(&all_cores()) < 2 || sched_setaffinity(0, sizeof(cpu_set_t), &all_cores()) != 0) return;
    usleep(1);
    core = sched_getcpu();
    if (core >= 0) bind_to_core(0, core);
  }
};

OneCore::OneCore() {
  thread_local std::weak_ptr<Seat> of_this_thread;
  seat_ = of_this_thread.lock();
  if (seat_) return;
  seat_ = std::make_shared<Seat>();
  of_this_thread = seat_;
}

OneCore::~OneCore() = default;

int OneCore::settle() {
  constexpr std::uint64_t steps_on_a_core = 512;
  if (seat_->steps++ % steps_on_a_core == 0) {
    if (!seat_->follows) seat_->choose();
    seat_->keeps_mode = can_recover_from_cpuid();
    allow_cpuid(!seat_->keeps_mode);
  }
  return seat_->core;
}

void OneCore::follow(int core) {
  seat_->follows = true;
  if (core < 0 || core == seat_->core) return;
  seat_->core = core;
  bind_to_core(0, core);
}

void OneCore::enter() {
  settle();
  entered_ = true;
  allow_cpuid(false);
}

void OneCore::leave() {
  entered_ = false;
  if (!seat_->keeps_mode) allow_cpuid(true);
}

void OneCore::bind(pid_t thread, int& core) const {
  if (core == seat_->core) return;
  core = seat_->core;
  if (core >= 0) bind_to_core(thread, core);
}

void OneCore::allow_cpuid(bool allowed) { set_cpuid(allowed); }

}  // namespace sim::guest

#endif
