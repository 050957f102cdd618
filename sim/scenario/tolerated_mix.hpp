// The default nemesis of simulated systems: the faults that each of them tolerates, scaled to the run.
#pragma once

#include <span>

#include "sim/check/tolerance.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim::reading {

/// The member "nemesis". `tolerances` are by system. The mix is empty if they allow nothing.
Value nemesis_within(const Scenario& scenario, std::span<const check::FaultTolerance> tolerances);

}  // namespace sim::reading
