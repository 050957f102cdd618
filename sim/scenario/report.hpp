// The part of a report that needs no judge.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/run.hpp"

namespace sim {

/// Counters, latencies, marks and the digest. `choices`: those that the seed has made before the run.
Report figures_of(const World& world, std::vector<std::string> choices);

}  // namespace sim
