// alarm, interval timers, POSIX timers and timerfd.
#include <sys/timerfd.h>

#include "tools/programs/linux/handlers.hpp"

namespace sim::kernel {

namespace {

Timer& interval_timer(Call& call, int which) {
  if (which != ITIMER_REAL && which != ITIMER_VIRTUAL && which != ITIMER_PROF) fail_with(EINVAL);
  if (Timer* timer = call.kernel.timers.find(&call.process, Timer::Interval{which})) return *timer;
  return call.kernel.timers.add({.name = Timer::Interval{which},
                                 .process = &call.process,
                                 .clock = which == ITIMER_REAL ? ClockKind::monotonic : ClockKind::process_cpu,
                                 .signal = which == ITIMER_REAL      ? SIGALRM
                                           : which == ITIMER_VIRTUAL ? SIGVTALRM
                                                                     : SIGPROF});
}

Timer& posix_timer(Call& call, int id) {
  Timer* const timer = call.kernel.timers.find(&call.process, Timer::Posix{id});
  if (timer == nullptr) fail_with(EINVAL);
  return *timer;
}

Timer& file_timer(Call& call, const OpenFile& file) {
  if (file.kind != FileKind::timer) fail_with(EINVAL);
  return *call.kernel.timers.find(nullptr, file.id());
}

itimerspec itimerspec_of(Timer::Setting setting) { return {timespec_of(setting.interval), timespec_of(setting.value)}; }

/// A timer that is armed never shows 0.
itimerval itimerval_of(Timer::Setting setting) {
  return {timeval_of(setting.interval), timeval_of(setting.value == 0 ? 0 : std::max(kMicrosecond, setting.value))};
}

Outcome set_timer(Call& call, Timer& timer, int flags, Ptr<itimerspec> wanted, Ptr<itimerspec> old) {
  const itimerspec given = call.memory.read(wanted);
  const Timer::Setting setting{.value = nanoseconds_of(given.it_value), .interval = nanoseconds_of(given.it_interval)};
  call.memory.write_optional(old, itimerspec_of(call.kernel.timers.get(timer)));
  call.kernel.timers.set(timer, setting, (flags & TIMER_ABSTIME) != 0);
  return returns(0);
}

}  // namespace

Outcome sys_alarm(Call& call, unsigned seconds) {
  Timer& timer = interval_timer(call, ITIMER_REAL);
  const std::int64_t left = call.kernel.timers.get(timer).value;
  call.kernel.timers.set(timer, {.value = seconds * kSecond}, false);
  return returns(left == 0 ? 0 : std::max<std::int64_t>(1, (left + kSecond / 2) / kSecond));
}

Outcome sys_getitimer(Call& call, int which, Ptr<itimerval> current) {
  call.memory.write(current, itimerval_of(call.kernel.timers.get(interval_timer(call, which))));
  return returns(0);
}

Outcome sys_setitimer(Call& call, int which, Ptr<itimerval> wanted, Ptr<itimerval> old) {
  const itimerval given = wanted ? call.memory.read(wanted) : itimerval{};
  Timer::Setting setting{.value = nanoseconds_of(given.it_value), .interval = nanoseconds_of(given.it_interval)};
  if (setting.value == 0 && which == ITIMER_REAL) setting.interval = 0;
  Timer& timer = interval_timer(call, which);
  call.memory.write_optional(old, itimerval_of(call.kernel.timers.get(timer)));
  call.kernel.timers.set(timer, setting, false);
  return returns(0);
}

Outcome sys_timer_create(Call& call, clockid_t clock, Ptr<sigevent> event, Ptr<int> id) {
  Timer::Posix name;
  while (call.kernel.timers.find(&call.process, name) != nullptr) ++name.id;
  Timer timer{.name = name, .process = &call.process, .clock = kind_of_clock(clock), .signal = SIGALRM};
  if (event) {
    const sigevent given = call.memory.read(event);
    timer.signal = given.sigev_notify == SIGEV_NONE ? 0 : given.sigev_signo;
    timer.thread = given.sigev_notify == SIGEV_THREAD_ID ? given._sigev_un._tid : 0;
    timer.value = remote<char>(given.sigev_value.sival_ptr).address;
    if (timer.signal < 0 || timer.signal > SIGRTMAX) return fails(EINVAL);
  }
  call.memory.write(id, name.id);
  call.kernel.timers.add(std::move(timer));
  return returns(0);
}

Outcome sys_timer_settime(Call& call, int id, int flags, Ptr<itimerspec> wanted, Ptr<itimerspec> old) {
  return set_timer(call, posix_timer(call, id), flags, wanted, old);
}

Outcome sys_timer_gettime(Call& call, int id, Ptr<itimerspec> current) {
  call.memory.write(current, itimerspec_of(call.kernel.timers.get(posix_timer(call, id))));
  return returns(0);
}

Outcome sys_timer_getoverrun(Call& call, int id) {
  posix_timer(call, id);
  call.remark_on_limit();
  return returns(0);
}

Outcome sys_timer_delete(Call& call, int id) {
  call.kernel.timers.remove(posix_timer(call, id));
  return returns(0);
}

Outcome sys_timerfd_create(Call& call, clockid_t clock, int flags) {
  const ClockKind kind = kind_of_clock(clock);
  if ((flags & ~(TFD_CLOEXEC | TFD_NONBLOCK)) != 0 || (kind != ClockKind::monotonic && kind != ClockKind::realtime))
    return fails(EINVAL);
  Descriptors::Made made = call.kernel.descriptors.make_stand_in(call.thread, FileKind::timer, flags);
  call.kernel.timers.add({.name = made.file, .clock = kind, .doorbell = std::move(made.doorbell)});
  return returns(made.fd);
}

Outcome sys_timerfd_settime(Call& call, int fd, int flags, Ptr<itimerspec> wanted, Ptr<itimerspec> old) {
  if ((flags & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET)) != 0) return fails(EINVAL);
  if ((flags & TFD_TIMER_CANCEL_ON_SET) != 0) call.remark_on_limit();
  const OpenFile file = call.kernel.descriptors.find(call.process, fd);
  if (file.kind == FileKind::closed) return fails(EBADF);
  const Outcome outcome = set_timer(call, file_timer(call, file), flags, wanted, old);
  call.kernel.timers.take_expirations(file);
  return outcome;
}

Outcome sys_timerfd_gettime(Call& call, int fd, Ptr<itimerspec> current) {
  call.memory.write(current, itimerspec_of(call.kernel.timers.get(file_timer(call, call.file(fd)))));
  return returns(0);
}

}  // namespace sim::kernel
