// What the viewer draws: the keys of each host, and the slots that move.
#pragma once

#include "protocols/sharding/hash_ring/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::hash_ring {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::hash_ring
