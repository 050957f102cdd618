// Kept decisions: a shrunk run or a fork goes on by hand with the decisions that have made its past.
#pragma once

#include "viz/model/session.hpp"

namespace viz {

/// Those that have taken effect in `world`. The others name messages, timers and events by numbers that an action gives to
/// others. Omitted faults have times of their own, and all stay omitted.
sim::Decisions past_decisions(sim::Decisions decisions, const sim::World& world);

/// The same decisions for an edited scenario, in which a new fault or a new client has taken a number.
sim::Decisions renumbered(sim::Decisions decisions, const Branch& before, const sim::Scenario& edited);

/// Whether faults of the same kinds begin at the same times in both.
bool plans_same_faults(const sim::Scenario& a, const sim::Scenario& b, std::uint64_t seed);

}  // namespace viz
