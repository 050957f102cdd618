// "ends_when_decided": a run stops before its duration, once nothing has been pending for a while.
//
// No node learns of it, so the run is a prefix of the full run. It depends on the world alone, and not on the claims that are
// checked, so a replay without claims ends at the same event.
#pragma once

#include <string_view>
#include <vector>

#include "sim/scenario/run.hpp"

namespace sim {

/// A protocol supports the early end by a Spec::show of this name: a line about what one of its nodes or clients has yet to do or
/// to show. Empty: nothing.
inline constexpr std::string_view kPendingShow = "pending";

/// Refuses the member if a system cannot tell what is pending.
void check_early_end(const Scenario& scenario, std::vector<Error>& errors);

/// Lists the time that a run has left out, if any.
void add_early_end(const Scenario& scenario, Time end, check::Caveats& caveats);
/// The same for a sweep.
void add_early_ends(const Scenario& scenario, check::Caveats& caveats);

}  // namespace sim
