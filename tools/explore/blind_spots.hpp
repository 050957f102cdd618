// Blind spots: what a sweep of the scenario would try, and a search has not.
#pragma once

#include "tools/explore/search.hpp"

namespace sim::states {

/// Fills the caveats of a search without a counterexample. Some of them mean that runs within the bounds were left out. Those are
/// `asked_for`, and with one of them no claim counts as checked.
void add_blind_spots(const Plan& plan, Searched& searched);

}  // namespace sim::states
