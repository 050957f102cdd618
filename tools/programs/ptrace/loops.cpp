#include "tools/programs/ptrace/loops.hpp"

#include <algorithm>
#include <csignal>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/core/digest.hpp"

namespace sim::kernel {

namespace {

/// One instruction of a run by single steps.
struct Visit {
  std::uint64_t address = 0;
  std::uint64_t stack = 0;
  std::uint64_t state = 0;
  friend bool operator==(const Visit&, const Visit&) = default;
};

Visit visit_of(const TracedThread& thread) {
  return {.address = thread.registers().pc(), .stack = thread.registers().sp(), .state = register_state(thread)};
}

/// The outermost function of a loop is the one that few other callers share.
bool is_further_out(const Visit& a, const Visit& b) {
  return std::tie(b.stack, a.address, a.state) < std::tie(a.stack, b.address, b.state);
}

/// A trap that the thread blocks would make the kernel forget the thread's handler for it.
class TrapsUnblocked {
 public:
  explicit TrapsUnblocked(const TracedThread& thread)
      : thread_(thread), was_blocked_((thread.blocked_signals() & signal_bit(SIGTRAP)) != 0) {
    if (was_blocked_) thread_.block_signals(thread_.blocked_signals() & ~signal_bit(SIGTRAP));
  }
  TrapsUnblocked(const TrapsUnblocked&) = delete;
  TrapsUnblocked& operator=(const TrapsUnblocked&) = delete;
  ~TrapsUnblocked() {
    if (was_blocked_) thread_.block_signals(thread_.blocked_signals() | signal_bit(SIGTRAP));
  }

 private:
  const TracedThread& thread_;
  bool was_blocked_;
};

std::string code_at(const TracedThread& thread, std::uint64_t address) {
  return thread.memory().read_code(address, processor::kInstructionBytes);
}

/// With the locals of the nearest functions, where a compiler that does not optimize keeps the counter of a loop.
std::uint64_t state_with_stack(const TracedThread& thread) {
  std::string stack(1024, '\0');
  thread.memory().try_read({thread.registers().sp() - kRedZone}, stack.data(), stack.size());
  Digest digest;
  digest.add(register_state(thread));
  digest.add(std::string_view(stack));
  return digest.value();
}

/// Nothing: the thread has made one more step.
std::optional<Stop> step(TracedThread& thread) {
  const Stop stop = thread.run(TracedThread::Until::next_instruction);
  if (stop.kind == Stop::Kind::single_step) return std::nullopt;
  return stop;
}

/// `address` has a breakpoint.
std::variant<bool, Stop> returns_unchanged(TracedThread& thread, std::uint64_t address) {
  constexpr int kMaxReturns = 12;
  std::set<std::uint64_t> states;
  for (int returns = 0; returns < kMaxReturns; ++returns) {
    thread.resume();
    Stop stop = thread.await_stop();
    if (stop.kind == Stop::Kind::tick) stop = thread.interrupt();
    if (stop.kind == Stop::Kind::interrupted) return false;
    if (stop.kind != Stop::Kind::breakpoint || thread.registers().pc() != address) return stop;
    if (!states.insert(state_with_stack(thread)).second) return true;
  }
  return false;
}

/// The outermost visit among those that a round of the loop makes only once.
std::optional<Visit> landmark_of(std::span<const Visit> round) {
  std::map<std::uint64_t, int> counts;
  for (const Visit& visit : round) ++counts[visit.state];
  std::optional<Visit> best;
  for (const Visit& visit : round) {
    if (counts[visit.state] == 1 && (!best || is_further_out(visit, *best))) best = visit;
  }
  return best;
}

/// The least period with which all of `visits` repeats, if that is `period` or more.
std::size_t least_period(const std::vector<Visit>& visits, std::size_t period) {
  const auto repeats = [&] {
    return std::equal(visits.begin() + static_cast<std::ptrdiff_t>(period), visits.end(), visits.begin());
  };
  while (!repeats()) ++period;
  return period;
}

}  // namespace

std::uint64_t register_state(const TracedThread& thread) {
  const std::string vectors = thread.vector_registers();
  Digest digest;
  digest.add(bytes_of(processor::as_program_sees(thread.registers())));
  digest.add(std::string_view(vectors).substr(processor::kAbi.vectors_from, processor::kAbi.vectors_size));
  return digest.value();
}

std::variant<bool, Stop> comes_back(TracedThread& thread) {
  const TrapsUnblocked traps(thread);
  const TracedThread::Breakpoints others = thread.breakpoints();
  const std::uint64_t here = thread.registers().pc();
  if (std::ranges::count(others, here) > 0) return false;
  TracedThread::Breakpoints all = others;
  all.back() = here;
  thread.set_breakpoints(all);
  const std::variant<bool, Stop> answer = returns_unchanged(thread, here);
  thread.set_breakpoints(others);
  return answer;
}

LoopFinding find_exact_loop(TracedThread& thread) {
  constexpr std::size_t kMaxPeriod = 2048;
  constexpr std::size_t kMinRounds = 4;
  constexpr std::size_t kMinSteps = 256;
  const TrapsUnblocked traps(thread);
  // If it was interrupted within an atomic sequence, it first takes the way of a failed attempt.
  for (std::size_t steps = 0; steps < processor::kAbi.max_atomic_sequence; ++steps) {
    if (const std::optional<Stop> stop = step(thread)) return *stop;
  }
  std::vector<Visit> visits{visit_of(thread)};
  std::size_t period = 1;
  while (visits.size() < std::max(kMinSteps, kMinRounds * period)) {
    if (const std::optional<Stop> stop = step(thread)) return *stop;
    visits.push_back(visit_of(thread));
    if (visits.back() != visits[visits.size() - 1 - period]) period = least_period(visits, period);
    if (period > kMaxPeriod) return Computation{};
  }
  const std::span<const Visit> round = std::span(visits).first(period);
  const auto counts_unseen = [&](const Visit& visit) { return processor::is_blind_update(code_at(thread, visit.address)); };
  const std::optional<Visit> landmark = landmark_of(round);
  if (!landmark || std::ranges::any_of(round, counts_unseen)) return Computation{};
  for (std::size_t steps = 0; steps <= period; ++steps) {
    if (visit_of(thread) == *landmark) return ExactLoop{.address = landmark->address, .state = landmark->state};
    if (const std::optional<Stop> stop = step(thread)) return *stop;
  }
  return Computation{};
}

// Only instructions count that recur throughout: whether a rare branch is seen depends on where the steps begin.
LoopFinding find_counting_loop(TracedThread& thread) {
  constexpr std::size_t kSteps = 16384;
  constexpr std::size_t kMaxGap = kSteps / 4;
  struct Instruction {
    std::uint64_t stack = 0;
    std::size_t last_step = 0;
    bool recurs = true;
  };
  const TrapsUnblocked traps(thread);
  std::map<std::uint64_t, Instruction> instructions;
  for (std::size_t steps = 0; steps < kSteps; ++steps) {
    if (const std::optional<Stop> stop = step(thread)) return *stop;
    Instruction& instruction = instructions[thread.registers().pc()];
    instruction.stack = std::max<std::uint64_t>(instruction.stack, thread.registers().sp());
    if (steps - std::exchange(instruction.last_step, steps) > kMaxGap) instruction.recurs = false;
  }
  std::optional<Visit> outermost;
  bool synchronizes = false;
  for (const auto& [address, instruction] : instructions) {
    if (!instruction.recurs || kSteps - instruction.last_step > kMaxGap) continue;
    synchronizes = synchronizes || processor::is_synchronizing(code_at(thread, address));
    const Visit visit{.address = address, .stack = instruction.stack};
    if (!outermost || is_further_out(visit, *outermost)) outermost = visit;
  }
  if (!synchronizes) return Computation{};
  return CountingLoop{.address = outermost->address};
}

std::optional<Stop> run_instructions(TracedThread& thread, std::uint64_t count) {
  if (thread.is_before_syscall()) {
    if (const Stop stop = thread.run(TracedThread::Until::syscall_exit); stop.kind != Stop::Kind::syscall_exit) return stop;
  }
  // To change the mask would undo what a call such as sigsuspend has yet to restore.
  if ((thread.blocked_signals() & signal_bit(SIGTRAP)) != 0) return std::nullopt;
  while (count > 0) {
    if (processor::must_not_be_stepped(thread.code())) break;
    const std::optional<Stop> stop = step(thread);
    if (stop && stop->kind != Stop::Kind::breakpoint && stop->kind != Stop::Kind::interrupted) return stop;
    if (!stop) --count;
  }
  return std::nullopt;
}

}  // namespace sim::kernel
