#include "tools/programs/linux/scheduler.hpp"

#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "tools/programs/linux/call.hpp"
#include "tools/programs/linux/call_digest.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/mappings.hpp"
#include "tools/programs/ptrace/loops.hpp"

namespace sim::kernel {

namespace {

/// Shorter sleeps are no events of the world. Go's runtime sleeps for 20 us several times for each message.
constexpr std::int64_t kHorizon = 200 * kMicrosecond;
/// A thread gives way after so many stops. V8's main thread would otherwise starve the threads of its collector.
constexpr int kSlice = 32;
/// On a host it also does after so many calls that are free, or that keep its turn.
constexpr int kMaxCallsInTurn = 1024;
/// Among more threads and files, a wait goes to the Sleepers after so many looks, which cost about as much as to go there and back.
constexpr std::size_t kMaxWatched = 32;
constexpr int kLooksBeforeSleep = 32;
/// A preempted thread is held up for at most this time, and threads together for at most one part in kStallShare of all time. So
/// latencies hardly change.
constexpr std::int64_t kMaxStall = 4 * kMillisecond;
constexpr std::int64_t kStallShare = 4;
/// After so many calls that find nothing to do, time passes: more with each call, up to kMaxPause.
constexpr int kFreePolls = 16;
constexpr std::int64_t kMaxPause = 10 * kMillisecond;
/// So many polls make the pause four times as long. Servers spin for a while before they sleep, and measure how long that takes.
constexpr int kPollsToQuadrupleOfProgram = 3;
constexpr int kPollsToQuadrupleOfHost = 256;
constexpr int kMaxPolls = 10'000;
constexpr std::uint64_t kMaxStops = 200'000;
/// A program that spins for longer has a bug. Whoever could end a spin of its own has run by then.
constexpr std::int64_t kMaxSpinOfProgram = 100 * kMicrosecond;

}  // namespace

Scheduler::Scheduler(Kernel& kernel)
    : kernel_(kernel),
      rng_(kernel.settings.seed, "order", 0),
      spins_(kernel.settings, kernel.clock, kernel.processes, kernel.findings),
      watchdog_(kernel.settings, kernel.findings) {}

// ---- who runs next --------------------------------------------------------------------------------------------------

std::int64_t Scheduler::run(std::int64_t now, const std::function<void()>& between_turns) {
  ++progress_;
  kernel_.processes.tracer().begin_step();
  kernel_.guard([&] {
    while (!kernel_.findings.ending()) {
      kernel_.processes.settle();
      between_turns();
      collect_ready_threads();
      if (!ready_.empty()) wake_ = kernel_.clock.now();
      if (wake_ > now + kHorizon) return;
      if (ready_.empty()) {
        kernel_.clock.advance_to(wake_);
        if (++stops_ > kMaxStops) kernel_.findings.fail("loops: its timers leave no time between them");
        continue;
      }
      take_turn(kernel_.signals.first_to_run(*ready_[rng_.below(ready_.size())]));
    }
  });
  kernel_.processes.tracer().end_step();
  return wake_;
}

void Scheduler::collect_ready_threads() {
  wake_ = kernel_.timers.fire();
  kernel_.processes.settle();
  kernel_.timers.purge();
  kernel_.processes.purge();
  kernel_.signals.update();

  Sleepers& sleepers = kernel_.processes.sleepers();
  wake_ = std::min(wake_, sleepers.rouse_ready(kernel_.clock));
  watched_.clear();
  for (const auto& [number, thread] : sleepers.awake()) {
    if (thread->wait) watched_.insert(watched_.end(), thread->wait->files.begin(), thread->wait->files.end());
  }
  const bool any_file_is_ready = kernel_.descriptors.poll(watched_);

  ready_.clear();
  std::vector<Thread*> drowsy;
  const bool is_crowded = kernel_.settings.is_host() && sleepers.awake().size() + watched_.size() > kMaxWatched;
  std::span<const pollfd> files = watched_;
  for (const auto& [number, thread] : sleepers.awake()) {
    const std::span<const pollfd> own_files = files.first(thread->wait ? thread->wait->files.size() : 0);
    files = files.subspan(own_files.size());
    if (thread->process->state == Process::State::stopped) continue;
    if (!thread->wait) {
      ready_.push_back(thread);
      continue;
    }
    Wait& wait = *thread->wait;
    wake_ = std::min(wake_, kernel_.clock.next_look(wait.deadline));
    wait.has_ready_file = any_file_is_ready && std::ranges::any_of(own_files, &pollfd::revents);
    if (can_end_wait(*thread)) {
      ready_.push_back(thread);
    } else if (is_crowded && !wait.condition && wait.purpose == Wait::Purpose::call) {
      ++wait.looks;
      if (wait.looks > kLooksBeforeSleep) drowsy.push_back(thread);
    }
  }
  for (Thread* thread : drowsy) sleepers.put_to_sleep(*thread);
}

bool Scheduler::can_end_wait(Thread& thread) {
  const Wait& wait = *thread.wait;
  return wait.has_ready_file || kernel_.clock.left(wait.deadline) == 0 || (wait.condition && wait.condition()) ||
         kernel_.signals.interrupts(thread);
}

void Scheduler::renew_budget() {
  stops_ = 0;
  watchdog_.renew_budget(kernel_.clock.now());
  if (kernel_.console != nullptr) kernel_.console->lines_written = 0;
}

bool Scheduler::is_at_work() {
  const auto works = [](const Thread& thread) { return !thread.wait || thread.wait->purpose == Wait::Purpose::preemption; };
  return std::ranges::any_of(kernel_.processes.threads(), works);
}

void Scheduler::wake_pollers() {
  for (Thread& thread : kernel_.processes.threads()) {
    thread.polls = 0;
    if (thread.wait && thread.wait->purpose == Wait::Purpose::poll) thread.wait->deadline = kernel_.clock.after(0);
  }
}

// ---- one turn -------------------------------------------------------------------------------------------------------

void Scheduler::charge(Thread& thread, std::int64_t cpu_time) {
  thread.cpu_time += cpu_time;
  thread.process->cpu_time += cpu_time;
}

void Scheduler::take_turn(Thread& thread) {
  assert(kernel_.processes.sleepers().awake().contains(thread.number) || thread.has_ended());
  const std::int64_t began = kernel_.clock.now();
  kernel_.clock.set_cpu_times(thread.process->cpu_time, thread.cpu_time);
  try {
    run_slice(thread);
    if (kernel_.settings.logs_calls && thread.wait) kernel_.findings.log_call(digest_of_effect(thread, thread.wait->deadline.at));
  } catch (const ThreadEnded&) {
    ++progress_;
  }
  charge(thread, kernel_.clock.now() - began);
}

void Scheduler::run_slice(Thread& thread) {
  stops_in_slice_ = 0;
  Turn turn = thread.wait ? end_wait(thread) : Turn::goes_on;
  int free_calls = 0;
  while (turn == Turn::goes_on || (turn == Turn::may_end && stops_in_slice_ < kSlice)) {
    if (kernel_.findings.ending() || thread.has_ended()) return;
    if (thread.preemption && thread.preemption->instructions > 0) {
      turn = preempt_between_calls(thread);
      continue;
    }
    const Stop stop = next_stop(thread);
    if (kernel_.findings.ending()) return;
    const bool is_call = stop.kind == Stop::Kind::syscall;
    if (is_call && kernel_.settings.logs_calls) kernel_.findings.log_call(digest_of_call(thread, kernel_.clock.now()));
    if (is_call && is_preempted_at_call(thread)) {
      turn = preempt(thread, kernel_.host->traps.begin_preemption(thread));
    } else if (is_call && kernel_.settings.is_host() && stops_in_slice_ + free_calls >= kMaxCallsInTurn) {
      kernel_.clock.advance((free_calls + 1) * kernel_.settings.call_takes);
      turn = preempt(thread, 0);
    } else if (is_call && is_free(kernel_.settings, thread.request().number)) {
      ++free_calls;
      turn = finish(thread, dispatch(kernel_, thread)) == Turn::ends ? Turn::ends : Turn::goes_on;
    } else {
      turn = on_stop(thread, stop);
      ++stops_in_slice_;
      count_stop();
    }
  }
}

bool Scheduler::passes_in_this_turn(const Thread& thread) const {
  return thread.is_before_syscall() && stops_in_slice_ + 1 < kSlice;
}

void Scheduler::count_stop() {
  if (++stops_ <= kMaxStops) return;
  const bool floods = kernel_.console != nullptr && kernel_.console->lines_written > kMaxStops / 8;
  kernel_.findings.fail(std::string(floods ? "floods its output" : "loops") +
                        ": it made 200,000 system calls without waiting for input or time");
}

// It returns early if the guest has ended.
Stop Scheduler::next_stop(Thread& thread) {
  const TracedThread::Until until = thread.fork_result ? TracedThread::Until::syscall_exit : TracedThread::Until::next_stop;
  spins_.arm(thread);
  watchdog_.note_stop();
  kernel_.portability.note_resumption();
  thread.resume(until);
  while (true) {
    Stop stop = thread.await_stop();
    if (stop.kind == Stop::Kind::tick) {
      watchdog_.look_at(thread);
      if (!kernel_.findings.ending()) stop = spins_.look_at(thread).value_or(stop);
    }
    if (kernel_.findings.ending()) return stop;
    if (stop.kind == Stop::Kind::tick) continue;
    if (stop.kind == Stop::Kind::breakpoint) {
      spin_ = spins_.spin_of(thread);
      if (spin_) return stop;
    } else if (stop.kind == Stop::Kind::syscall && stops_only_for_caches(kernel_.settings, thread.request().number)) {
      kernel_.drop_caches(thread);
      kernel_.portability.absorbs(thread, stop);  // it places a large mremap
    } else if (kernel_.portability.absorbs(thread, stop)) {
      watchdog_.note_stop();
    } else if (stop.kind != Stop::Kind::interrupted && stop.kind != Stop::Kind::single_step) {
      spins_.leave(thread);
      ++progress_;
      return stop;
    }
    thread.resume(until);
  }
}

Turn Scheduler::on_stop(Thread& thread, Stop stop) {
  switch (stop.kind) {
    case Stop::Kind::syscall: return on_syscall(thread);
    case Stop::Kind::breakpoint: return on_spin(thread);
    case Stop::Kind::clone: kernel_.add_child_of(thread); break;
    case Stop::Kind::vfork: kernel_.add_vfork_child_of(thread); return Turn::ends;
    case Stop::Kind::exec: kernel_.finish_exec(thread); break;
    case Stop::Kind::signal:
      if (kernel_.settings.logs_calls) kernel_.findings.log_call(digest_of_effect(thread, stop.signal));
      kernel_.deliver(thread, stop.signal);
      break;
    case Stop::Kind::syscall_exit: {
      const long id = *std::exchange(thread.fork_result, std::nullopt);
      thread.set_result(id);
      break;
    }
    default: break;
  }
  return Turn::may_end;
}

Turn Scheduler::on_syscall(Thread& thread) {
  kernel_.clock.advance(kernel_.settings.call_takes);
  if (const std::optional<std::int64_t> stall = draw_stall(thread)) return preempt(thread, *stall);
  return finish(thread, dispatch(kernel_, thread));
}

// Before the first answer nothing can overlap: Maelstrom waits for init_ok too.
std::optional<std::int64_t> Scheduler::draw_stall(const Thread& thread) {
  if (!may_preempt_ || kernel_.processes.threads().size() == 1 || !rng_.chance(kernel_.settings.preemption)) return std::nullopt;
  // Most calls are those of a runtime's scheduler. They would use up the time for stalls.
  const long call = thread.request().number;
  const bool schedules = call == SYS_futex || call == SYS_nanosleep || call == SYS_epoll_pwait || call == SYS_sched_yield;
  if (kernel_.clock.now() < next_stall_ || (schedules && rng_.below(8) != 0)) return 0;
  const std::int64_t longest = kMaxStall >> rng_.below(4);
  const auto stall = static_cast<std::int64_t>(rng_.below(static_cast<std::uint64_t>(longest)));
  next_stall_ = kernel_.clock.now() + stall * kStallShare;
  return stall;
}

Turn Scheduler::preempt(Thread& thread, std::int64_t stall) {
  thread.wait = Wait{.deadline = kernel_.clock.after(stall),
                     .on_signal = Wait::OnSignal::ignore,
                     .then = [](Call& call, WaitEnd) { return dispatch(call.kernel, call.thread); },
                     .purpose = Wait::Purpose::preemption};
  return Turn::ends;
}

bool Scheduler::is_preempted_at_call(Thread& thread) {
  if (!kernel_.settings.preempts_at_calls) return false;
  kernel_.host->traps.before_call(thread);
  return thread.preemption && thread.preemption->instructions == 0;
}

// If it stops for a reason of its own first, it is held at its next call.
Turn Scheduler::preempt_between_calls(Thread& thread) {
  ++progress_;
  const std::uint64_t instructions = std::exchange(thread.preemption->instructions, 0);
  if (const std::optional<Stop> stop = run_instructions(thread, instructions)) return on_stop(thread, *stop);
  thread.wait = Wait{.deadline = kernel_.clock.after(kernel_.host->traps.begin_preemption(thread)),
                     .on_signal = Wait::OnSignal::ignore,
                     .then = [](Call&, WaitEnd) { return Outcome{.turn = Turn::ends}; },
                     .purpose = Wait::Purpose::preemption};
  return Turn::ends;
}

// A server's thread may well poll for ever, as that of a ring buffer does. A whole process does not, unless it expects a signal.
bool Scheduler::is_on_its_own(const Process& process) const {
  return kernel_.processes.count_threads(process) == 1 && !kernel_.timers.will_signal(process);
}

Turn Scheduler::on_spin(Thread& thread) {
  const Spins::Spin spin = *spin_;
  const Settings& settings = kernel_.settings;
  const Clock& clock = kernel_.clock;
  if (spin.is_new) ++progress_;
  Wait wait{.condition = progress_of_others()};
  if (!spin.is_exact) {
    thread.polls = std::min(thread.polls + 1, kMaxPolls);
    wait.deadline = clock.after(pause_after(thread.polls));
  } else if (!settings.is_host() || is_on_its_own(*thread.process)) {
    const std::int64_t limit = settings.is_host() ? settings.cpu_seconds * kSecond : kMaxSpinOfProgram;
    wait.deadline = {.at = std::max(spin.since + limit, clock.now() + kMicrosecond)};
  }
  wait.then = [this, spin, began = clock.now()](Call& call, WaitEnd end) {
    charge(call.thread, kernel_.clock.now() - began);
    if (end == WaitEnd::timed_out && spin.is_exact)
      kernel_.findings.fail("loops: it spins at " + describe_address(call.thread, spin.address) + ", and nothing ends that");
    return passes_at_once();
  };
  thread.wait = std::move(wait);
  return Turn::ends;
}

// ---- waits ----------------------------------------------------------------------------------------------------------

bool Scheduler::is_ready(Wait& wait) { return kernel_.descriptors.poll(wait.files) || (wait.condition && wait.condition()); }

std::function<bool()> Scheduler::progress_of_others() {
  return [this, seen = progress_] { return progress_ != seen; };
}

Outcome Scheduler::block(Thread& thread, Wait wait) {
  thread.polls = 0;
  thread.wait = std::move(wait);
  return {.turn = Turn::ends};
}

Outcome Scheduler::pass_when_ready(Thread& thread, Wait wait) {
  const bool may_wait = kernel_.clock.left(wait.deadline) > 0;
  if (!may_wait) kernel_.settle_loopback();
  if (is_ready(wait)) {
    thread.polls = 0;
    return passes_at_once();
  }
  if (may_wait) return block(thread, std::move(wait));
  return count_poll(thread, std::move(wait)).value_or(passes());
}

std::int64_t Scheduler::pause_after(int polls) const {
  const int to_quadruple = kernel_.settings.is_host() ? kPollsToQuadrupleOfHost : kPollsToQuadrupleOfProgram;
  const int doublings = std::clamp((polls - kFreePolls) * 2 / to_quadruple, 0, 20);
  return std::min(kMaxPause, kMicrosecond << doublings);
}

std::optional<Outcome> Scheduler::count_poll(Thread& thread, Wait wait) {
  thread.polls = std::min(thread.polls + 1, kMaxPolls);
  if (thread.polls <= kFreePolls) return std::nullopt;
  wait.deadline = kernel_.clock.after(pause_after(thread.polls));
  wait.purpose = Wait::Purpose::poll;
  wait.then = [this, began = kernel_.clock.now()](Call& call, WaitEnd end) {
    charge(call.thread, kernel_.clock.now() - began);
    kernel_.clock.set_cpu_times(call.process.cpu_time, call.thread.cpu_time);
    const int polls = std::exchange(call.thread.polls, 0);  // so that the call is made this time
    const Outcome outcome = dispatch(kernel_, call.thread);
    if (end != WaitEnd::ready) call.thread.polls = polls;
    return outcome;
  };
  thread.wait = std::move(wait);
  return Outcome{.turn = Turn::ends};
}

Turn Scheduler::end_wait(Thread& thread) {
  Wait wait = *std::exchange(thread.wait, std::nullopt);
  const bool is_over = wait.has_ready_file || (wait.condition && wait.condition());
  const WaitEnd end = is_over ? WaitEnd::ready : kernel_.clock.left(wait.deadline) == 0 ? WaitEnd::timed_out : WaitEnd::interrupted;
  return finish(thread, catching_errors([&] { return usual_end(thread, wait, end); }));
}

Outcome Scheduler::usual_end(Thread& thread, const Wait& wait, WaitEnd end) {
  if (wait.then) {
    Call call(kernel_, thread);
    if (const std::optional<Outcome> outcome = wait.then(call, end)) return *outcome;
  }
  if (end == WaitEnd::ready) return dispatch(kernel_, thread);
  if (end == WaitEnd::timed_out) return returns(wait.timeout_result);
  if (wait.on_signal == Wait::OnSignal::by_kernel) return passes_at_once();
  if (wait.on_signal == Wait::OnSignal::fail) return fails(EINTR);
  return returns(thread.end_by_signal());
}

}  // namespace sim::kernel
