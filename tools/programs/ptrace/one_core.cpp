#include "tools/programs/ptrace/one_core.hpp"

#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>

#include "tools/host/os/processor/processor.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"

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

}  // namespace

/// The core of one tracing thread.
struct OneCore::Seat {
  pid_t thread = kernel::this_thread_id();
  int core = -1;
  std::uint64_t steps = 0;
  bool follows = false;

  Seat() = default;
  Seat(const Seat&) = delete;
  Seat& operator=(const Seat&) = delete;
  ~Seat() {
    if (core >= 0 && thread == kernel::this_thread_id()) sched_setaffinity(0, sizeof(cpu_set_t), &all_cores());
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
  if (!seat_->follows && seat_->steps++ % steps_on_a_core == 0) seat_->choose();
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

// To keep the trap between steps would save 5 to 10 % in some virtual machines. But a library that executes cpuid with its signals
// blocked would then kill the process.
void OneCore::leave() {
  entered_ = false;
  allow_cpuid(true);
}

void OneCore::bind(pid_t thread, int& core) const {
  if (core == seat_->core) return;
  core = seat_->core;
  if (core >= 0) bind_to_core(thread, core);
}

void OneCore::allow_cpuid(bool allowed) { processor::trap_cpuid(!allowed); }

}  // namespace sim::guest
