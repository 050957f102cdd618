// The nemesis of `simulate test`, which any scenario of real servers gets with "nemesis": "default".
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace sim::reading {

bool has_real_servers(const Scenario& scenario);

/// The member "nemesis" for the systems of these names. Only the faults that aim at the first start come before `begin`.
Value nemesis_for_servers(const std::vector<std::string>& systems, Duration begin);

/// The member for which a name stands. The systems and the times of the scenario are read already.
std::optional<Value> named_nemesis(const std::string& name, const Scenario& scenario, std::vector<Error>& errors);

}  // namespace sim::reading
