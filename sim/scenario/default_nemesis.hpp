// "nemesis": "default". Real servers get the mix of `simulate test`, and simulated systems the faults that they tolerate.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace sim::reading {

/// The member "nemesis" for the systems of these names. Only the faults that aim at the first start come before `begin`.
Value nemesis_for_servers(const std::vector<std::string>& systems, Duration begin);

/// The member for which a name stands. The systems, hosts, times and faults of the scenario are read already. It gets the
/// swarm of settings and the remarks that go with the nemesis, also in its document.
std::optional<Value> named_nemesis(const std::string& name, Scenario& scenario, std::vector<Error>& errors);

/// The scenario's document, with "default" in place of its nemesis if that stands for exactly the same.
Value with_nemesis_by_name(const Scenario& scenario);

}  // namespace sim::reading
