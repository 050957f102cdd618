#include "tools/programs/linux/spins.hpp"

#include <algorithm>

#include "tools/host/os/cpu_traps.hpp"
#include "tools/programs/linux/mappings.hpp"
#include "tools/programs/ptrace/loops.hpp"

namespace sim::kernel {

namespace {

/// A computation that looks like a counting loop and lasts about this long would differ between runs. So it is far beyond any
/// critical section.
constexpr int kTicksOfCountingLoop = 20;
/// A breakpoint may lie in code that is also used outside of the loop.
constexpr int kRoundsBeforeFirstYield = 128;
constexpr int kRoundsBetweenYields = 4;
constexpr int kMaxMisses = 64;

}  // namespace

Spins::Spins(const Settings& settings, const Clock& clock, Processes& processes, Findings& findings)
    : finds_counting_loops_(settings.is_host()),
      hints_(settings.spins),
      clock_(clock),
      processes_(processes),
      findings_(findings) {}

void Spins::arm(Thread& thread) {
  ++resumptions_;
  ticks_ = 0;
  next_examination_ = 0;
  for (const SpinHint& hint : hints_) {
    if (hint.resumption != resumptions_) continue;
    auto& [newest, older] = counting_loops_[thread.process->id];
    older = std::exchange(newest, hint.address);
  }
  set_breakpoints(thread);
}

// The last one is left to comes_back().
void Spins::set_breakpoints(Thread& thread) {
  TracedThread::Breakpoints addresses{};
  if (const auto loops = counting_loops_.find(thread.process->id); loops != counting_loops_.end())
    std::ranges::copy(loops->second, addresses.begin());
  if (const auto episode = episodes_.find(thread.number); episode != episodes_.end()) addresses[2] = episode->second.exact_address;
  thread.set_breakpoints(addresses);
}

// A signal could cut a long call short, such as a read of /dev/zero. So the thread must have been in user mode since the last tick.
std::optional<Stop> Spins::look_at(Thread& thread) {
  if (!cli::cpu_traps().single_step) return std::nullopt;
  const std::int64_t user_time_before = std::exchange(user_time_, user_time_of(thread.process->pid));
  ++ticks_;
  if (ticks_ == 1 || ticks_ < next_examination_ || user_time_ == user_time_before) return std::nullopt;
  const Stop stop = thread.interrupt();
  if (stop.kind != Stop::Kind::interrupted) return stop;
  if (const std::optional<Stop> found = examine(thread)) return found;
  thread.resume();
  return std::nullopt;
}

std::optional<Stop> Spins::examine(Thread& thread) {
  const std::variant<bool, Stop> returns = comes_back(thread);
  if (const Stop* stop = std::get_if<Stop>(&returns)) return *stop;
  if (!std::get<bool>(returns)) return std::nullopt;

  next_examination_ = 2 * ticks_;  // single steps are slow
  LoopFinding finding = find_exact_loop(thread);
  const bool may_count = finds_counting_loops_ && ticks_ >= kTicksOfCountingLoop && processes_.count_threads(*thread.process) > 1;
  if (std::holds_alternative<Computation>(finding) && may_count) finding = find_counting_loop(thread);

  if (const Stop* stop = std::get_if<Stop>(&finding)) return *stop;
  if (const auto* loop = std::get_if<ExactLoop>(&finding)) {
    Episode& episode = episodes_[thread.number];
    episode.exact_address = loop->address;
    episode.exact_state = loop->state;
    episode.misses = 0;
    episode.since.reset();
    return Stop{Stop::Kind::breakpoint};
  }
  if (const auto* loop = std::get_if<CountingLoop>(&finding)) {
    findings_.end({.why = "spins again and again, last at " + describe_address(thread, loop->address),
                   .fault = Ending::Fault::of_faultline,
                   .repeat_with = SpinHint{.resumption = resumptions_, .address = loop->address}});
    return Stop{Stop::Kind::interrupted};
  }
  return std::nullopt;
}

std::optional<Spins::Spin> Spins::spin_of(Thread& thread) {
  Episode& episode = episodes_[thread.number];
  const std::uint64_t address = thread.registers().pc();
  const bool is_exact = address == episode.exact_address;
  ticks_ = 0;
  if (is_exact && register_state(thread) != episode.exact_state) {
    ++episode.misses;
    if (episode.misses > kMaxMisses) episode.exact_address = 0;
    set_breakpoints(thread);
    return std::nullopt;
  }
  if (!is_exact) {
    ++episode.rounds;
    if (episode.rounds < (episode.since ? kRoundsBetweenYields : kRoundsBeforeFirstYield)) return std::nullopt;
    episode.rounds = 0;
  }
  const bool is_new = !episode.since;
  episode.misses = 0;
  if (!episode.since) episode.since = clock_.now();
  thread.pass_breakpoint();
  return Spin{.address = address, .since = *episode.since, .is_exact = is_exact, .is_new = is_new};
}

}  // namespace sim::kernel
