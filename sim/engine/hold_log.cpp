#include "sim/engine/hold_log.hpp"

#include <algorithm>
#include <cassert>

namespace sim {

void HoldLog::add(Time now, Duration takes) {
  assert(takes > kPrompt);
  const Hold hold{.from = now + kPrompt, .until = now + takes, .longest = takes};
  if (holds_.empty() || holds_.back().until < hold.from) {
    holds_.push_back(hold);
    return;
  }
  Hold& last = holds_.back();
  assert(last.from <= hold.from);
  last.until = std::max(last.until, hold.until);
  last.longest = std::max(last.longest, hold.longest);
}

HeldBack HoldLog::between(Time from, Time until) const {
  HeldBack out;
  auto hold = std::partition_point(holds_.begin(), holds_.end(), [&](const Hold& one) { return one.until <= from; });
  for (; hold != holds_.end() && hold->from < until; ++hold) {
    out.time = out.time + (std::min(hold->until, until) - std::max(hold->from, from));
    out.longest = std::max(out.longest, hold->longest);
  }
  return out;
}

}  // namespace sim
