// What the viewer draws: the keys whose replicas differ, and the hints that wait.
#pragma once

#include "protocols/eventual/dynamo/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::dynamo {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::dynamo
