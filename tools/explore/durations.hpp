// Durations: whether the order of a counterexample can happen in time. A search has no time, so it also finds orders that cannot.
#pragma once

#include <optional>
#include <span>

#include "sim/check/caveats.hpp"
#include "tools/explore/space.hpp"

namespace sim::states {

/// Names the timers and latencies that contradict each other in these moves. Nothing: there are times for all of them.
std::optional<check::Caveat> forbidden_order(const Plan& plan, std::span<const Made> made);

}  // namespace sim::states
