// Systems without nodes, as programs for the system that starts them.
#pragma once

#include <string>

#include "sim/scenario/reading.hpp"

namespace sim::reading {

/// An entry of `systems`. Where an object in a list of its settings has "runs": NAME, and NAME is a system with "nodes": 0, the
/// name becomes {"system", "protocol", "settings", "mutant"}. So settings are stated, checked and changed by `--set` in one place.
Value with_programs(const Value& system, const Value::List& systems);

/// Checks the settings of a system. One without nodes does not know its size yet, so they need only go with some size.
void check_settings(const SystemPlan& system, const std::string& path, Errors& errors);

/// Systems start in their order, and one that calls a system without nodes needs its addresses at once.
void check_order(const Scenario& scenario, Errors& errors);

}  // namespace sim::reading
