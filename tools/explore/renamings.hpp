// Renamings: the permutations of servers that --symmetry begins with, and the words for those that are left.
#pragma once

#include <string>
#include <vector>

#include "sim/core/result.hpp"
#include "tools/explore/plan.hpp"

namespace sim::states {

/// All that keep each server in its system and each client in its place, without the identity. Error: there is none, or too many.
Result<std::vector<Renaming>> all_renamings(const Scenario& scenario);

/// The names of the nodes that some of them moves.
std::vector<std::string> renamed_nodes(const Scenario& scenario, const std::vector<Renaming>& renamings);

/// "n1 as n2, n2 as n1"
std::string text_of(const Scenario& scenario, const Renaming& renaming);

}  // namespace sim::states
