// What the systems of a scenario tolerate, given their settings and the hosts that they share.
#pragma once

#include <vector>

#include "sim/check/tolerance.hpp"
#include "sim/scenario/reading.hpp"

namespace sim::reading {

/// By system. Each holds for all settings that a swarm or an upgrade can give the system. Its `swarm` has only the choices that
/// fit the scenario.
std::vector<check::FaultTolerance> tolerances_of(const Scenario& scenario);
/// By system: the faults that may stay for good, as far as the nemesis does not leave their classes out.
std::vector<LastingTolerance> lasting_tolerances_of(const Scenario& scenario);
/// Whether each system tolerates the nodes that the plan may stop for good, cut off for good, or make liars.
bool tolerates_lasting_faults(const Scenario& scenario);
/// Whether any system of a scenario has the member "tolerates".
bool states_tolerance(const Value& document);
/// Reports mistakes in the member "tolerates" of a system with so many nodes.
void check_stated_tolerance(const Object& system, std::size_t nodes);

}  // namespace sim::reading
