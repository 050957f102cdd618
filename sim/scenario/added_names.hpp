// Added names: the names of nodes that a run adds, such as "store-3". Internal to sim/scenario.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/engine/added.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim::reading {

/// Empty if the name is not SYSTEM-NUMBER.
std::optional<AddedNode> parse_added(const Scenario& scenario, std::string_view name);

/// Why no run of the scenario can have that node, as the end of a sentence about an unknown name. Empty: a run may have it. Only a
/// fault can name a node that another system starts, because that system also places it.
std::optional<std::string> why_never_added(const Scenario& scenario, AddedNode node, bool of_fault);

}  // namespace sim::reading
