// Systems without nodes, as programs for the system that starts them.
#pragma once

#include "sim/core/value.hpp"

namespace sim::reading {

/// An entry of `systems`. Where an object in a list of its settings has "runs": NAME, and NAME is a system with "nodes": 0, the
/// name becomes {"system", "protocol", "settings", "mutant"}. So settings are stated, checked and changed by `--set` in one place.
Value with_programs(const Value& system, const Value::List& systems);

}  // namespace sim::reading
