// What the viewer draws: where the tokens are.
#pragma once

#include "protocols/services/rate_limit/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::rate_limit {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::rate_limit
