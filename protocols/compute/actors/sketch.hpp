// What the viewer draws: mailboxes, dead letters, restarts, and the lives of the actors near the root.
#pragma once

#include "protocols/compute/actors/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::actors {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::actors
