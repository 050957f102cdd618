// What the viewer draws: the lag of each consumer group, and the records of all topics.
#pragma once

#include "protocols/messaging/broker/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::broker {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::broker
