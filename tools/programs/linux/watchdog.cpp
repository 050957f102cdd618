#include "tools/programs/linux/watchdog.hpp"

#include <cstdlib>

#include "tools/host/os/cpu_traps.hpp"
#include "tools/programs/linux/mappings.hpp"
#include "tools/programs/linux/syscalls.hpp"

namespace sim::kernel {

namespace {

/// A loop with a rare system call lets virtual time creep, and so gets one budget after another.
constexpr std::int64_t kBudgetWindow = 10 * kMillisecond;
constexpr std::int64_t kBudgetsInWindow = 6;

}  // namespace

void Watchdog::renew_budget(std::int64_t now) {
  spent_in_window_ += spent_;
  if (now >= window_ends_) {
    window_ends_ = now + kBudgetWindow;
    spent_in_window_ = 0;
  }
  process_ = 0;
  spent_ = 0;
}

void Watchdog::look_at(Thread& thread) {
  const std::int64_t before = std::exchange(cpu_time_, guest::cpu_time_of(thread.process->pid));
  if (std::exchange(process_, thread.process->pid) == thread.process->pid) spent_ += cpu_time_ - before;

  const bool is_asleep = ticks_asleep_ >= 0 && thread.is_asleep();
  ticks_asleep_ = is_asleep ? ticks_asleep_ + 1 : 0;
  if (ticks_asleep_ > kMaxTicksAsleep) {
    const long number = std::strtol(thread.proc_file("syscall").c_str(), nullptr, 10);
    return findings_.give_up("waits in the system call " + name_of_syscall(number) + " for something that is not simulated");
  }

  const bool creeps = is_host_ && spent_in_window_ / kBudgetsInWindow > cpu_seconds_ * kSecond;
  if (spent_ <= cpu_seconds_ * kSecond && !creeps) return;
  if (!is_host_ && cli::cpu_traps().single_step) return findings_.fail(guest::end_by_loop(cpu_seconds_));
  // It may be a long computation, or a loop that waits for another thread and was not recognised.
  thread.interrupt();
  findings_.give_up("has computed for " + std::to_string(cpu_seconds_) + " s of CPU time without waiting, last at " +
                    describe_address(thread, thread.registers().pc()) +
                    ". If it only needs longer, raise cpu_seconds. If it waits for another thread or a signal, that loop needs a "
                    "sleep or a yield");
}

}  // namespace sim::kernel
