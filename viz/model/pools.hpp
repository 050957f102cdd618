// Pools: one lane for all processes of a workload, or for a machine with all that runs on it.
#pragma once

#include <set>
#include <string>

#include "viz/model/lanes.hpp"

namespace viz {

/// Whether the run has pods: processes of a group with a name such as "deployment/web", or on seats.
bool has_pods(const sim::Timeline& timeline);

/// The ribbon of a pool counts its running processes. The pools in `opened` have a lane for each process. A seat that has run on
/// several machines belongs to no machine's lane, but is counted where it runs.
Lanes pooled(const sim::Timeline& timeline, Pool by, const std::set<std::string>& opened = {});

}  // namespace viz
