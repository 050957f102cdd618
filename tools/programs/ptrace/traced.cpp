// The steps of a traced guest: which thread runs, and when virtual time passes.
#ifdef __x86_64__

#include "tools/programs/ptrace/traced.hpp"

#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cassert>
#include <cerrno>
#include <csignal>

namespace sim::guest {

namespace {

/// Shorter sleeps are no events of the world. Go's runtime sleeps for 20 us several times for each message.
constexpr std::int64_t kHorizon = 200 * kMicrosecond;
/// After a step, a guest is busy for up to this time. Lines that arrive meanwhile come together, which shows bugs of buffering.
constexpr std::int64_t kBusy = 40 * kMicrosecond;
/// Clocks differ by up to this time, or all nodes that seed a generator with the time would draw the same numbers.
constexpr std::int64_t kSkew = 20 * kMicrosecond;
/// A thread gives way after so many stops. V8's main thread would otherwise starve the threads of its collector.
constexpr int kSlice = 32;
/// Computation takes no time. But .NET doubles a loop until two readings of the clock around it are a microsecond apart.
constexpr std::int64_t kMeasuredComputation = 2 * kMicrosecond;
/// A preempted thread is held up for at most this time, and threads together for at most one part in kStallShare of all time. So
/// latencies hardly change.
constexpr std::int64_t kLongestStall = 4 * kMillisecond;
constexpr std::int64_t kStallShare = 4;
/// After so many calls that find nothing to do, time passes: more with each call, up to kLongestPoll.
constexpr int kFreePolls = 16;
constexpr std::int64_t kLongestPoll = 10 * kMillisecond;
constexpr std::uint64_t kMostStops = 200'000;
constexpr std::size_t kMostRemarks = 8;
/// Linux has no ids from here on, so an id is either real or virtual.
constexpr long kFirstId = 1L << 22;
constexpr std::int64_t kWallOrigin = 1'700'000'000 * kSecond;

/// Unlike the ids of the system, it is never given to another thread.
std::uint64_t number_of_this_thread() {
  static std::atomic<std::uint64_t> next{0};
  thread_local const std::uint64_t number = ++next;
  return number;
}

void set_ticker(int ticker, std::int64_t period) {
  const itimerspec times{{0, period}, {0, period}};
  syscall(SYS_timer_settime, ticker, 0, &times, nullptr);
}

}  // namespace

Traced::Traced(const Command& command, std::uint64_t seed, const std::string& clock_file)
    : chance_(seed, "chance", 0),
      order_(seed, "order", 0),
      cpu_seconds_(command.cpu_seconds),
      call_takes_(command.call_takes),
      preemption_{command.preemption},
      owner_(number_of_this_thread()),
      clock_(clock_file),
      skew_(static_cast<std::int64_t>(chance_.below(kSkew))),
      is_init_(!clock_file.empty()),
      next_id_(kFirstId + static_cast<long>(chance_.below(kFirstId))) {
  assert(!is_init_ || getpid() == 1);  // or kill_all() would hit all processes of the user
  clock_->steady_origin = 1000 * kSecond + skew_;
  if (call_takes_ > 0) clock_->later_reading = kMeasuredComputation;
}

Traced::~Traced() {
  kill_all();
  if (ticker_ >= 0) syscall(SYS_timer_delete, ticker_);
}

bool Traced::belongs_to_this_thread() const { return owner_ == number_of_this_thread(); }

Step Traced::step(Moment now, std::string_view input) {
  input_.add(input);
  if (end_.empty() && now.steady < std::min(busy_until_, wake_)) {
    wake_ = std::min(busy_until_, wake_);
    return {.wake = wake_};
  }
  set_clocks(now);
  for (Thread& t : threads_) {
    if (input.empty()) break;
    t.polls = 0;
    if (t.wait && t.wait->polls) t.wait->until = clock_->now;
  }
  if (!at_work_ || !input.empty()) {
    stops_ = 0;
    lines_ = 0;
    watch_ = {};
  }
  run_threads(now);
  // If calls take time, a loop lasts many steps.
  const auto works = [](const Thread& t) { return !t.wait || t.wait->preempted; };
  at_work_ = stops_at_all_calls() && std::any_of(threads_.begin(), threads_.end(), works);
  lines_ += step_.out.size() + step_.log.size();
  has_answered_ = has_written_;
  if (!born_) born_ = now.steady;
  if (now.steady != born_) busy_until_ = now.steady + static_cast<std::int64_t>(order_.below(kBusy));  // a start is one event
  step_.end = end_;
  if (!end_.empty()) {
    err_lines_.close(step_.log);
    kill_all();
    files_.reset();
  } else if (wake_ != kNever) {
    step_.wake = wake_;
  }
  return std::exchange(step_, {});
}

void Traced::set_clocks(Moment now) {
  clock_->now = std::max(clock_->now, now.steady);
  clock_->wall_origin = kWallOrigin + skew_ + now.wall - now.steady;
}

void Traced::run_threads(Moment now) {
  set_ticker(ticker_, 100 * kMillisecond);
  core_.enter();
  schedule(now.steady + kHorizon);
  core_.leave();
  set_ticker(ticker_, 0);
}

void Traced::between_turns() {
  if (input_.flush()) input_empty_ = false;
}

void Traced::schedule(std::int64_t horizon) {
  std::vector<Thread*> ready;
  while (end_.empty()) {
    between_turns();
    threads_.remove_if([](const Thread& t) { return t.dead; });
    timers_.remove_if([](const Timer& timer) { return timer.process->dead; });
    processes_.remove_if([](const Process& process) { return process.reaped; });
    wake_ = kNever;
    for (Timer& timer : timers_) {
      if (timer.due <= clock_->now) fire(timer);
      wake_ = std::min(wake_, timer.due);
    }
    ready.clear();
    for (Thread& t : threads_) {
      if (can_continue(t)) ready.push_back(&t);
      if (t.wait) wake_ = std::min(wake_, t.wait->until);
    }
    if (!ready.empty()) wake_ = clock_->now;
    if (wake_ > horizon) return;
    if (ready.empty()) {
      clock_->now = wake_;
      if (++stops_ > kMostStops) end("loops: its timers leave no time between them");
      continue;
    }
    run(*ready[order_.below(ready.size())]);
  }
}

bool Traced::can_continue(Thread& t) {
  if (!t.wait) return true;
  Wait& wait = *t.wait;
  if (wait.last_thread) {
    const auto sibling = [&](const Thread& other) { return &other != &t && other.process == t.process; };
    return std::none_of(threads_.begin(), threads_.end(), sibling);
  }
  return wait.until <= clock_->now || any_ready(wait.files) || (wait.child && !child_would_wait(*t.process, *wait.child)) ||
         t.interrupted();
}

// The thread can continue. Mostly the kernel can now make the call, which returns at once: with data, or because of a signal.
Traced::Next Traced::end_wait(Thread& t) {
  if (t.wait->preempted) {
    t.wait.reset();
    return handle_call(t);
  }
  const long call = t.call();
  const bool ready = any_ready(t.wait->files) || (t.wait->child && !child_would_wait(*t.process, *t.wait->child));
  const std::int64_t left = t.wait->until - clock_->now;
  const bool polls = t.wait->polls;
  const bool last_thread = t.wait->last_thread;
  t.wait.reset();
  if (last_thread) return Next::first;
  if (ready && is_init_ && (call == SYS_epoll_wait || call == SYS_epoll_pwait)) {  // handle_call() would only ask again
    clock_->readings = 0;
    t.polls = 0;
    return Next::first;
  }
  if (ready || polls) {
    const int polled = std::exchange(t.polls, 0);
    const Next next = handle_call(t);
    if (!ready) t.polls = polled;
    return next;
  }
  if (left <= 0) {
    time_out(t);
  } else if (call == SYS_futex || call == SYS_nanosleep || call == SYS_clock_nanosleep || call == SYS_select ||
             call == SYS_connect) {
    // The kernel would take their times and addresses for real ones.
    if (call == SYS_nanosleep || call == SYS_clock_nanosleep) t.put_span(t.argument(call == SYS_nanosleep ? 1 : 3), left);
    t.answer(-EINTR);
  }
  return Next::first;
}

void Traced::run(Thread& t) {
  Next next = t.wait ? end_wait(t) : Next::first;
  for (int slice = kSlice; end_.empty() && !t.dead && (next == Next::first || (next == Next::go && slice > 0)); --slice) {
    const int status = run_to_stop(t);
    if (t.dead) return;
    next = stopped(t, status);
    if (++stops_ > kMostStops) {
      const bool floods = lines_ + step_.out.size() + step_.log.size() > kMostStops / 8;
      end(std::string(floods ? "floods its output" : "loops") + ": it made 200,000 system calls without waiting for input or time");
    }
  }
}

// A stop that only own files need takes no time and ends no slice. So a program that writes no file has the same run without them.
int Traced::run_to_stop(Thread& t) {
  while (true) {  // look_at_running_thread() ends a loop of such calls
    const int status = resume(t, t.result ? PTRACE_SYSCALL : PTRACE_CONT);
    if (t.dead) return status;
    t.load_registers();
    if (!stops_only_for_isolation(t, status)) return status;
    isolate(t);
    if (t.dead) return status;
  }
}

Traced::Next Traced::stopped(Thread& t, int status) {
  switch (status >> 16) {
    case PTRACE_EVENT_SECCOMP: break;
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK: return born(t, false);
    case PTRACE_EVENT_VFORK: return born(t, true);
    case PTRACE_EVENT_EXEC: prepare_image(t); return Next::go;
    default: {
      const int signal = WSTOPSIG(status);
      if (signal == (SIGTRAP | 0x80) && t.result) {
        t.regs.rax = static_cast<std::uint64_t>(*std::exchange(t.result, std::nullopt));
        t.store_registers();
      } else if (signal < SIGSTOP || signal > SIGTTOU) {
        t.signal = signal == SIGSEGV && emulate_instruction(t) ? 0 : signal;
      }
      return Next::go;
    }
  }
  clock_->now += call_takes_;
  return preempt(t) ? Next::other : handle_call(t);
}

// Before the first answer nothing can overlap: Maelstrom waits for init_ok too.
bool Traced::preempt(Thread& t) {
  if (!has_answered_ || threads_.size() == 1 || !order_.chance(preemption_)) return false;
  std::int64_t stall = 0;
  // Most calls are those of a runtime's scheduler. They would use up the time for stalls.
  const long call = t.call();
  const bool schedules = call == SYS_futex || call == SYS_nanosleep || call == SYS_epoll_pwait || call == SYS_sched_yield;
  if (clock_->now >= next_stall_ && (!schedules || order_.below(8) == 0)) {
    const std::int64_t longest = kLongestStall >> order_.below(4);
    stall = static_cast<std::int64_t>(order_.below(static_cast<std::uint64_t>(longest)));
    next_stall_ = clock_->now + stall * kStallShare;
  }
  t.wait = Wait{.until = clock_->now + stall, .preempted = true};
  return true;
}

Traced::Next Traced::handle_call(Thread& t) {
  constexpr std::uint64_t long_mode = 0x33;
  const auto all = calls();
  const auto call = std::find_if(all.begin(), all.end(), [&](const Call& it) { return it.number == t.call(); });
  if ((call == all.end() && !stops_at_all_calls()) || t.regs.cs != long_mode) {
    end("is a program of 32 bits, which cannot be simulated", true);
    return Next::other;
  }
  if (call != all.end() && call->handle != &Traced::on_clock) clock_->readings = 0;
  if (files_ && isolate(t)) return Next::go;
  if (call == all.end()) return Next::go;
  return (this->*call->handle)(t);
}

// Most waits are for stdin alone, which stays empty until this process writes to it.
bool Traced::any_ready(std::vector<pollfd>& files) {
  const bool input = files.size() == 1 && files.front().fd == input_.reader() && files.front().events == POLLIN;
  if (!input) return guest::any_ready(files);
  input_empty_ = input_empty_ || !guest::any_ready(files);
  return !input_empty_;
}

bool Traced::polls_in_vain(Thread& t) {
  t.polls = std::min(t.polls + 1, 100);
  return t.polls > kFreePolls;
}

// `span` is the time limit of the call. With 0 the call never waits, and may be made as it is.
Traced::Next Traced::wait_for(Thread& t, Wait wait, std::int64_t span) {
  if (any_ready(wait.files)) {
    t.polls = 0;
    return Next::first;
  }
  if (span == 0) {
    if (!polls_in_vain(t)) return Next::go;
    wait.polls = true;
    span = std::min(kLongestPoll, kMicrosecond << std::min((t.polls - kFreePolls) * 2 / 3, 20));
  } else {
    t.polls = 0;
  }
  wait.until = span == kNever ? kNever : clock_->now + span;
  t.wait = std::move(wait);
  return Next::other;
}

void Traced::end(std::string why, bool unsupported) {
  if (!end_.empty()) return;
  end_ = std::move(why);
  step_.unsupported = unsupported;
}

void Traced::remark(const std::string& text) {
  if (remarks_.size() < kMostRemarks && remarks_.insert(text).second) step_.remarks.push_back(text);
}

std::unique_ptr<Guest> start_traced(const Command& command, std::uint64_t seed, std::string& why_not) {
  auto guest = std::make_unique<Traced>(command, seed);
  why_not = guest->launch(command);
  if (!why_not.empty()) return nullptr;
  return guest;
}

}  // namespace sim::guest

#endif
