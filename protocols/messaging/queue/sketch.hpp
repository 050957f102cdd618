// What the viewer draws: the backlog, by the state of its messages.
#pragma once

#include "protocols/messaging/queue/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::queue {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::queue
