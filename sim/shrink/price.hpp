// Price: the work of a run in ordinary events, by the costs that its protocols state (Spec::costs).
#pragma once

#include <cstdint>

#include "sim/scenario/run.hpp"

namespace sim::explore {

/// The cost of the dearest event of a scenario, and of starting all its nodes.
check::Costs costs_of(const Scenario& scenario);
/// Whether a protocol of the scenario states costs. A copy of such a run may have to repeat all of it before it can go on.
bool is_dear(const Scenario& scenario);
/// Whether a protocol of the scenario is opaque (SystemInfo::opaque).
bool is_opaque(const Scenario& scenario);
/// The cost of the event that the run has just handled.
std::uint64_t cost_of_last_event(const Run& run);

}  // namespace sim::explore
