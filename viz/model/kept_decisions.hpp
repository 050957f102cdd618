// Kept decisions: a shrunk run or a fork goes on by hand with the decisions that have made its past.
#pragma once

#include "viz/model/session.hpp"

namespace viz {

/// The decisions of a branch for an edited scenario, in which a new fault or a new client has taken a number.
sim::Decisions renumbered(sim::Decisions decisions, const Branch& before, const sim::Scenario& edited);

/// Whether faults of the same kinds begin at the same times in both.
bool plans_same_faults(const sim::Scenario& a, const sim::Scenario& b, std::uint64_t seed);

}  // namespace viz
