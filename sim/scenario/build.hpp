// Builds the world of a scenario and a seed, with its decisions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/engine/world.hpp"
#include "sim/scenario/decisions.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

/// Fills an empty world, and appends what its seed has chosen. Returns the number of planned faults, including omitted ones.
std::size_t build_world(const Scenario& scenario, const Decisions& decisions, World& world, std::vector<std::string>& choices);

/// The decisions that have taken effect in `world`. The others name messages, timers and events by numbers that mean something else
/// in another future. Omitted faults have times of their own, and all stay omitted.
Decisions past_decisions(Decisions decisions, const World& world);

/// Carries out an intervention now. Returns the time at which its fault ends, or 0 if it has none.
Time intervene_in(World& world, const Intervention& intervention, Time end_of_run);

}  // namespace sim
