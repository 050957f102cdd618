// What the viewer draws: which sites have the updates, and which spread them.
#pragma once

#include "protocols/gossip/rumour/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::gossip {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::gossip
