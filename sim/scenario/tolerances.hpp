// What the systems of a scenario tolerate, given their settings and the hosts that they share.
#pragma once

#include <vector>

#include "sim/check/tolerance.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim::reading {

/// By system. Each holds for all settings that a swarm or an upgrade can give the system. Its `swarm` has only the choices that
/// fit the scenario.
std::vector<check::FaultTolerance> tolerances_of(const Scenario& scenario);

}  // namespace sim::reading
