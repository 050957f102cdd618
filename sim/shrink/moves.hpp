// Moves: the ways in which shrink() can change a scenario. Each is an edit of the document, as a person would make it. Internal to
// sim/shrink.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/shrink/shrink_search.hpp"

namespace sim {

/// One way to change a scenario.
struct Move {
  /// The search combines moves by their kinds.
  enum class Kind : std::uint8_t {
    other,
    less_traffic,   ///< there are fewer events in each second, whatever the faults are
    last_faults,    ///< it keeps only the last faults, and ignores `document`
    one_period,     ///< it doubles one period
    shorter_bound,  ///< a liveness claim gets less time. This stands in the way of other moves, so these are tried first
  };
  /// Returns the changed document, or nil if there is nothing to change. `document` is that of `from`, or comes from another move.
  std::function<Value(Value document, const FailingCase& from)> edit;
  bool removes = false;  ///< a part of the scenario goes. That is worth a slightly longer run
  bool risky = false;    ///< a correct system may depend on what it changes
  Kind kind = Kind::other;
};

/// All moves that are allowed for this case.
std::vector<Move> moves_of(const FailingCase& from, const WantedClaim& claim, Freedom freedom);

/// The scenario with only the faults of this seed that are active in the last `part` before the failure. They are written down, so
/// it has no nemesis. If that is the whole run, nothing is shifted.
Value with_last_faults(const FailingCase& from, const WantedClaim& claim, Duration part);

}  // namespace sim
