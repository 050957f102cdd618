// Ailments: which faults are still active, for the message of a liveness claim that failed.
#pragma once

#include <string>
#include <vector>

#include "sim/engine/world.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

/// The nodes that are still affected, with their faults; the core that was healed; and the number of healthy nodes in each
/// system. Example: "still affected: n3 (down), n4 (cut off); healthy: 3 of 5 of store, a majority is 3". A healthy node has
/// never lost its disk, and no fault affects it. Faults that do not reach into its core do not count.
std::string ailments_text(const World& world, const Scenario& scenario);
/// All nodes that it counts as affected.
std::vector<NodeId> ailing_nodes(const World& world);

}  // namespace sim
