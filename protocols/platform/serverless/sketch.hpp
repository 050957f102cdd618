// What the viewer draws: the instances, the requests that wait for one, and what that costs.
#pragma once

#include "protocols/platform/serverless/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::serverless {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::serverless
