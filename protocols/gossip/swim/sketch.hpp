// What the viewer draws: how many verdicts the members hold on each other.
#pragma once

#include "protocols/gossip/swim/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::swim {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::swim
