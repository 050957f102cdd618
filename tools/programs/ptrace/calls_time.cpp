// The system calls of a traced guest that concern time: clocks, sleeps, futexes and timers.
#ifdef __x86_64__

#include <fcntl.h>
#include <linux/futex.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/times.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "tools/programs/ptrace/traced.hpp"

namespace sim::guest {

namespace {

bool shows_wall_time(int clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

void put_zeros(const Thread& t, long address, std::size_t bytes) { t.write(address, std::string(bytes, '\0').data(), bytes); }

}  // namespace

// The span until a time that the guest has named.
std::int64_t Traced::until(std::int64_t absolute, bool wall) const {
  if (absolute == kNever) return kNever;
  return std::max<std::int64_t>(0, absolute - (wall ? clock_->wall_origin : clock_->steady_origin) - clock_->now);
}

// Gives a call the result that it has when its time is up.
void Traced::time_out(Thread& t) {
  const long call = t.call();
  if (call == SYS_select || call == SYS_pselect6) {
    const auto bytes = static_cast<std::size_t>(std::clamp(t.small(0), 0, FD_SETSIZE) + 63) / 64 * 8;
    for (std::size_t set = 1; set <= 3; ++set) put_zeros(t, t.argument(set), bytes);
    t.put(t.argument(4), timespec{});
  }
  for (int i = 0; (call == SYS_poll || call == SYS_ppoll) && i < t.small(1); ++i)
    t.put(t.argument(0) + i * long{sizeof(pollfd)} + long{offsetof(pollfd, revents)}, short{0});
  t.answer(call == SYS_futex ? -ETIMEDOUT : call == SYS_rt_sigtimedwait ? -EAGAIN : 0);
}

Traced::Next Traced::on_clock(Thread& t) {
  // Each reading by a system call costs as much as a hundred in the vDSO.
  clock_->readings += ClockPage::kMostReadings / 16;
  if (clock_->readings >= ClockPage::kMostReadings) {
    clock_->readings = 0;
    if (wait_for(t, {}, 0) == Next::other) return Next::other;
  }
  const bool wall = t.call() != SYS_clock_gettime || shows_wall_time(t.small(0));
  const std::int64_t time = (clock_->now += ClockPage::kReading) + (wall ? clock_->wall_origin : clock_->steady_origin);
  if (t.call() == SYS_clock_gettime) t.put_span(t.argument(1), time);
  if (t.call() == SYS_gettimeofday) t.put_span(t.argument(0), time, kMicrosecond);
  if (t.call() == SYS_time) t.put(t.argument(0), time / kSecond);
  t.answer(t.call() == SYS_time ? time / kSecond : 0);
  return Next::go;
}

Traced::Next Traced::on_sleep(Thread& t) {
  const bool plain = t.call() == SYS_nanosleep;
  std::int64_t span = t.span(t.argument(plain ? 0 : 2));
  if (!plain && (t.small(1) & TIMER_ABSTIME) != 0) span = until(span, shows_wall_time(t.small(0)));
  return span == 0 ? on_yield(t) : wait_for(t, {}, span);
}

Traced::Next Traced::on_yield(Thread& t) {
  if (wait_for(t, {}, 0) != Next::other) time_out(t);
  return Next::other;
}

Traced::Next Traced::on_futex(Thread& t) {
  const long address = t.argument(0);
  const int operation = t.small(1) & FUTEX_CMD_MASK;
  const auto value = static_cast<std::uint32_t>(t.argument(2));
  const bool shared = (t.small(1) & FUTEX_PRIVATE_FLAG) == 0;
  const bool with_bits = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  const std::uint32_t bits = with_bits ? static_cast<std::uint32_t>(t.argument(5)) : FUTEX_BITSET_MATCH_ANY;
  switch (operation) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET: {
      if (t.get<std::uint32_t>(address) != value) break;
      const std::int64_t time = t.span(t.argument(3));
      const std::int64_t span = with_bits ? until(time, (t.small(1) & FUTEX_CLOCK_REALTIME) != 0) : time;
      if (span == 0) return on_yield(t);
      return wait_for(t, {.futex = address, .futex_value = value, .futex_bits = bits, .futex_shared = shared}, span);
    }
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET: t.answer(wake(*t.process, address, shared, std::max(1, t.small(2)), bits)); return Next::go;
    case FUTEX_CMP_REQUEUE:
      if (t.get<std::uint32_t>(address) != static_cast<std::uint32_t>(t.argument(5))) break;
      [[fallthrough]];
    case FUTEX_REQUEUE:  // a waiter may always wake too early
      t.answer(wake(*t.process, address, shared, INT32_MAX, bits));
      return Next::go;
    default: end("uses futex operation " + std::to_string(operation) + ", which is not simulated", true); return Next::other;
  }
  t.answer(-EAGAIN);
  return Next::go;
}

// Processes share memory through fork, and then have it at the same address. Their waiters all wake, and check their word again.
long Traced::wake(const Process& process, long address, bool shared, long most, std::uint32_t bits) {
  long woken = 0;
  for (Thread& t : threads_) {
    if (t.dead || !t.wait || t.wait->futex != address || (t.wait->futex_bits & bits) == 0) continue;
    const bool own = t.process == &process;
    if (own ? woken >= most : !shared || !t.wait->futex_shared) continue;
    woken += own ? 1 : 0;
    t.wait.reset();
    t.answer(0);
  }
  return woken;
}

// The machine has one processor, which is never busy.
Traced::Next Traced::on_machine(Thread& t) {
  long result = 0;
  switch (t.call()) {
    case SYS_getrandom: result = noise(t, t.argument(0), t.argument(1)); break;
    case SYS_sched_getaffinity:
      result = sizeof(long);
      t.put(t.argument(2), 1L);
      break;
    case SYS_getcpu:
      t.put(t.argument(0), 0);
      t.put(t.argument(1), 0);
      break;
    case SYS_getrusage: put_zeros(t, t.argument(1), sizeof(rusage)); break;
    case SYS_times:
      put_zeros(t, t.argument(0), sizeof(tms));
      result = (clock_->now + clock_->steady_origin) / (10 * kMillisecond);
      break;
    case SYS_sysinfo: {
      struct sysinfo real {};
      sysinfo(&real);
      struct sysinfo shown {};
      shown.uptime = (clock_->now + clock_->steady_origin) / kSecond;
      shown.totalram = shown.freeram = real.totalram;
      shown.mem_unit = real.mem_unit;
      t.put(t.argument(0), shown);
      break;
    }
    default: break;
  }
  t.answer(result);
  return Next::go;
}

Traced::Timer* Traced::find_timer(const Thread& t, Timer::Kind kind, long id) {
  const auto same = [&](const Timer& it) { return it.process == t.process && it.kind == kind && it.id == id; };
  const auto found = std::find_if(timers_.begin(), timers_.end(), same);
  return found == timers_.end() ? nullptr : &*found;
}

Traced::Next Traced::on_new_timer(Thread& t) {
  Timer timer{.process = t.process, .kind = Timer::Kind::posix, .wall = shows_wall_time(t.small(0)), .signal = SIGALRM};
  if (t.call() == SYS_timerfd_create) {  // an eventfd is read and polled in the same way, and has the same flags
    const user_regs_struct asked = t.regs;
    t.regs.orig_rax = SYS_eventfd2;
    t.set_argument(0, 0);
    timer.kind = Timer::Kind::file;
    timer.id = complete(t, asked);
    if (timer.id < 0) return Next::go;
    timer.counter = copy_of(*t.process, timer.id);
    const Timer* closed = find_timer(t, timer.kind, timer.id);
    timers_.remove_if([&](const Timer& it) { return &it == closed; });
  } else {
    while (find_timer(t, timer.kind, timer.id) != nullptr) ++timer.id;
    if (t.argument(1) != 0) {
      const auto event = t.get<sigevent>(t.argument(1));
      timer.signal = event.sigev_notify == SIGEV_NONE ? 0 : event.sigev_signo;
      timer.thread = event.sigev_notify == SIGEV_THREAD_ID ? real_id(event._sigev_un._tid) : 0;
      timer.value = t.get<long>(t.argument(1));
    }
    t.put(t.argument(2), static_cast<int>(timer.id));
    t.answer(0);
  }
  timers_.push_back(std::move(timer));
  return Next::go;
}

Traced::Next Traced::on_alarm(Thread& t) {
  const long call = t.call();
  if (call != SYS_alarm && t.small(0) != ITIMER_REAL) {
    if (call == SYS_setitimer && t.span(t.argument(1) + long{sizeof(timeval)}) != 0)
      remark("sets a timer of processor time, which never fires: computation takes no time here");
    t.put(t.argument(call == SYS_setitimer ? 2 : 1), itimerval{});
    t.answer(0);
    return Next::go;
  }
  Timer* timer = find_timer(t, Timer::Kind::alarm, 0);
  if (timer == nullptr) timer = &timers_.emplace_back(Timer{.process = t.process, .kind = Timer::Kind::alarm, .signal = SIGALRM});
  const std::int64_t left = timer->due == kNever ? 0 : std::max(kMicrosecond, timer->due - clock_->now);
  const std::int64_t interval = timer->interval;
  if (call != SYS_getitimer) {
    const bool seconds = call == SYS_alarm;
    const std::int64_t span = seconds ? static_cast<std::uint32_t>(t.argument(0)) * kSecond
                                      : t.span(t.argument(1) == 0 ? 0 : t.argument(1) + long{sizeof(timeval)}, kMicrosecond);
    timer->due = span == 0 || span == kNever ? kNever : clock_->now + span;
    timer->interval = seconds ? 0 : t.span(t.argument(1), kMicrosecond);
  }
  if (const long old = call == SYS_alarm ? 0 : t.argument(call == SYS_setitimer ? 2 : 1); old != 0) {
    t.put_span(old, interval, kMicrosecond);
    t.put_span(old + long{sizeof(timeval)}, left, kMicrosecond);
  }
  t.answer(call == SYS_alarm ? (left + kSecond - 1) / kSecond : 0);
  return Next::go;
}

Traced::Next Traced::on_timer(Thread& t) {
  const long call = t.call();
  const bool file = call == SYS_timerfd_settime || call == SYS_timerfd_gettime;
  const bool sets = call == SYS_timerfd_settime || call == SYS_timer_settime;
  Timer* const timer = find_timer(t, file ? Timer::Kind::file : Timer::Kind::posix, t.small(0));
  if (timer == nullptr && file) remark("sets a timerfd through a copy of its descriptor, which was refused");
  if (timer == nullptr || call == SYS_timer_delete || call == SYS_timer_getoverrun) {
    if (call == SYS_timer_delete) timers_.remove_if([&](const Timer& it) { return &it == timer; });
    t.answer(timer == nullptr ? -EINVAL : 0);
    return Next::go;
  }
  const std::int64_t interval = sets ? t.span(t.argument(2)) : 0;
  const std::int64_t time = sets ? t.span(t.argument(2) + long{sizeof(timespec)}) : 0;
  if (const long old = t.argument(sets ? 3 : 1); old != 0) {
    t.put_span(old, timer->interval);
    t.put_span(old + long{sizeof(timespec)}, timer->due == kNever ? 0 : std::max<std::int64_t>(1, timer->due - clock_->now));
  }
  if (sets) {
    const std::int64_t span = (t.small(1) & TIMER_ABSTIME) != 0 ? until(time, timer->wall) : time;
    timer->due = time == 0 || span == kNever ? kNever : clock_->now + span;
    timer->interval = interval;
    std::vector<pollfd> counter{{timer->counter.get(), POLLIN, 0}};
    if (std::uint64_t fired = 0; file && any_ready(counter)) static_cast<void>(read(counter[0].fd, &fired, sizeof fired) < 0);
  }
  t.answer(0);
  return Next::go;
}

void Traced::fire(Timer& timer) {
  const bool repeats = timer.interval != 0 && timer.interval != kNever;
  const std::int64_t times = repeats ? 1 + (clock_->now - timer.due) / timer.interval : 1;
  timer.due = repeats ? timer.due + times * timer.interval : kNever;
  if (timer.kind == Timer::Kind::file) return static_cast<void>(write(timer.counter.get(), &times, sizeof times) < 0);
  if (timer.signal == 0) return;
  siginfo_t info{};
  info.si_signo = timer.signal;
  info.si_code = SI_TIMER;
  info.si_timerid = static_cast<int>(timer.id);
  info.si_ptr = reinterpret_cast<void*>(timer.value);  // NOLINT(performance-no-int-to-ptr): only the guest knows what it is
  if (timer.thread == 0) syscall(SYS_rt_sigqueueinfo, timer.process->pid, timer.signal, &info);
  if (timer.thread != 0) syscall(SYS_rt_tgsigqueueinfo, timer.process->pid, timer.thread, timer.signal, &info);
  note_signal(*timer.process, timer.thread);
  if (timer.signal == SIGKILL) bury(*timer.process);
}

}  // namespace sim::guest

#endif
