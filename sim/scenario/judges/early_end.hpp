// "ends_when_decided": a run stops before its duration, once nothing has been pending for a while.
//
// No node learns of it, so the run is a prefix of the full run. It depends on the world alone, and not on the claims that are
// checked, so a replay without claims ends at the same event.
#pragma once

#include <algorithm>
#include <vector>

#include "sim/scenario/run.hpp"

namespace sim {

class EarlyEnd {
 public:
  /// Shorter than the pause before a server is restarted, so no exit falls between two looks.
  static constexpr Duration kLookEvery = 250_ms;

  /// Call it every kLookEvery of the quiet time. True: the run ends now.
  bool is_decided(const Run& run);
  /// When the run ends, if all stays well.
  Time end(const Scenario& scenario) const { return std::min(end_, scenario.duration); }

 private:
  Time end_ = Time::max();
};

/// Refuses the member if a system cannot tell whether it is settled (SystemInfo::is_settled).
void check_early_end(const Scenario& scenario, std::vector<Error>& errors);

/// Lists the time that a run has left out, if any.
void add_early_end(const Scenario& scenario, Time end, check::Caveats& caveats);
/// The same for a sweep.
void add_early_ends(const Scenario& scenario, check::Caveats& caveats);

}  // namespace sim
