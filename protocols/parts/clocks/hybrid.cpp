#include "protocols/parts/clocks/hybrid.hpp"

#include <algorithm>

#include "sim/check/bugs.hpp"

namespace protocols::clocks {

void HybridClock::tick(std::int64_t physical, Mutant mutant) {
  const std::int64_t time = std::max(last.time, physical);
  bool same = time == last.time;
  BUG(counter_not_reset) same = true;
  advance(time, same ? std::uint64_t{last.counter} + 1 : 0, mutant);
}

bool HybridClock::receive(std::int64_t physical, const HybridStamp& sent, Mutant mutant) {
  bool too_far = limits.max_ahead > 0 && sent.time - physical > limits.max_ahead;
  BUG(far_ahead_taken) too_far = false;
  BUG(far_behind_refused) too_far = too_far || physical - sent.time > limits.max_ahead;
  if (too_far) return false;
  const std::int64_t time = std::max({last.time, sent.time, physical});
  const std::uint64_t own = time == last.time ? std::uint64_t{last.counter} + 1 : 0;
  std::uint64_t theirs = time == sent.time ? std::uint64_t{sent.counter} + 1 : 0;
  BUG(message_counter_ignored) theirs = 0;
  advance(time, std::max(own, theirs), mutant);
  return true;
}

void HybridClock::advance(std::int64_t time, std::uint64_t counter, Mutant mutant) {
  const bool full = counter > limits.max_counter;
  last.time = full ? time + 1 : time;
  BUG(counter_wraps) last.time = time;
  last.counter = full ? 0 : static_cast<std::uint32_t>(counter);
}

}  // namespace protocols::clocks
