// What the viewer draws: the load of each backend, and what the balancers think of their health.
#pragma once

#include "protocols/services/balancer/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::balancer {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::balancer
