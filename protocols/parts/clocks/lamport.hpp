// Lamport's clock: a number that rises from cause to effect (Lamport, "Time, Clocks, and the Ordering of Events in a Distributed
// System", 1978).
//
// If one event caused another, the first has the smaller time. The reverse does not hold: a smaller time says nothing about causes.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>

#include "protocols/parts/clocks/mutant.hpp"
#include "sim/core/describe.hpp"

namespace protocols::clocks {

/// A place in the total order of all events. Two nodes can reach the same time, and then their ids decide.
struct LamportStamp {
  std::uint64_t time = 0;
  sim::NodeId node{};
  SIM_DESCRIBE(LamportStamp, time, node)
  friend constexpr auto operator<=>(const LamportStamp&, const LamportStamp&) = default;
};

struct LamportClock {
  std::uint64_t time = 0;
  SIM_DESCRIBE(LamportClock, time)

  /// An event of one's own, such as sending a message (rule IR1).
  void tick() { ++time; }
  /// A message with that time has arrived (rule IR2).
  void receive(std::uint64_t sent, Mutant mutant = Mutant::none) {
    SIM_UNLESS_BUG(lamport_not_merged) time = std::max(time, sent);
    ++time;
  }
};

}  // namespace protocols::clocks
