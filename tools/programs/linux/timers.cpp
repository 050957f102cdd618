#include "tools/programs/linux/timers.hpp"

#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

namespace sim::kernel {

Timer& Timers::add(Timer timer) {
  if (timer.process == nullptr) remove_closed_files();
  return timers_.emplace_back(std::move(timer));
}

Timer* Timers::find(const Process* process, const Timer::Name& name) {
  const auto found =
      std::ranges::find_if(timers_, [&](const Timer& timer) { return timer.process == process && timer.name == name; });
  return found == timers_.end() ? nullptr : &*found;
}

void Timers::remove(const Timer& timer) {
  timers_.remove_if([&](const Timer& other) { return &other == &timer; });
}

void Timers::remove_closed_files() {
  timers_.remove_if([&](const Timer& timer) {
    const bool is_closed = timer.process == nullptr && timer.doorbell.is_abandoned();
    if (is_closed) descriptors_.forget(std::get<FileId>(timer.name));
    return is_closed;
  });
}

// Below 0 before it is due.
std::int64_t Timers::overdue(const Timer& timer) const {
  if (timer.counts_cpu_time()) return timer.process->cpu_time - timer.deadline.at;
  return clock_.now() - clock_.due(timer.deadline);
}

bool Timers::will_signal(const Process& process) const {
  return std::ranges::any_of(
      timers_, [&](const Timer& timer) { return timer.process == &process && timer.signal != 0 && get(timer).value != 0; });
}

Timer::Setting Timers::get(const Timer& timer) const {
  if (timer.deadline.at == kNever) return {.interval = timer.interval};
  return {.value = std::max<std::int64_t>(1, -overdue(timer)), .interval = timer.interval};
}

void Timers::set(Timer& timer, Timer::Setting setting, bool is_absolute) {
  timer.interval = setting.interval;
  if (setting.value == 0 || setting.value == kNever) {
    timer.deadline = {};
  } else if (timer.counts_cpu_time()) {
    timer.deadline = {.at = setting.value + (is_absolute ? 0 : timer.process->cpu_time)};
  } else {
    timer.deadline = is_absolute ? clock_.at(timer.clock, setting.value) : clock_.after(setting.value);
  }
}

std::uint64_t Timers::take_expirations(const OpenFile& file) {
  Timer& timer = *find(nullptr, file.id());
  timer.doorbell.silence(file.fd);
  return std::exchange(timer.expirations, 0);
}

std::int64_t Timers::fire() {
  std::int64_t next = kNever;
  for (Timer& timer : timers_) {
    if (timer.deadline.at == kNever) continue;
    if (const std::int64_t late = overdue(timer); late >= 0) expire(timer, late);
    if (!timer.counts_cpu_time()) next = std::min(next, clock_.next_look(timer.deadline));
  }
  return next;
}

void Timers::expire(Timer& timer, std::int64_t late) {
  const bool repeats = timer.interval != 0 && timer.interval != kNever;
  const std::int64_t times = repeats ? 1 + late / timer.interval : 1;
  timer.deadline.at += times * (repeats ? timer.interval : 0);
  if (!repeats) timer.deadline = {};
  if (timer.process != nullptr) return send_signal(timer);
  timer.expirations += static_cast<std::uint64_t>(times);
  timer.doorbell.ring();
  if (timer.doorbell.is_abandoned()) timer.deadline = {};
}

void Timers::send_signal(const Timer& timer) {
  if (timer.signal == 0 || !timer.process->is_alive() || signals_.take_effect(*timer.process, timer.signal)) return;
  siginfo_t info{};
  info.si_signo = timer.signal;
  info.si_code = SI_TIMER;
  if (const auto* posix = std::get_if<Timer::Posix>(&timer.name)) info.si_timerid = posix->id;
  info.si_ptr = reinterpret_cast<void*>(timer.value);  // NOLINT(performance-no-int-to-ptr): only the guest knows what it is
  if (timer.thread == 0) {
    syscall(SYS_rt_sigqueueinfo, timer.process->pid, timer.signal, &info);
    signals_.note(*timer.process);
  } else if (Thread* thread = processes_.find_thread(timer.thread)) {
    syscall(SYS_rt_tgsigqueueinfo, timer.process->pid, thread->tid(), timer.signal, &info);
    signals_.note(*thread);
  }
}

void Timers::process_executed(const Process& process) {
  timers_.remove_if(
      [&](const Timer& timer) { return timer.process == &process && std::holds_alternative<Timer::Posix>(timer.name); });
}

void Timers::purge() {
  timers_.remove_if([](const Timer& timer) { return timer.process != nullptr && !timer.process->is_alive(); });
}

void Timers::clear() {
  remove_closed_files();
  timers_.clear();
}

}  // namespace sim::kernel
