// What the viewer draws: queues and workers, circuit breakers, the tokens of a rate limiter, and repeated effects.
#pragma once

#include "protocols/services/service/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::services {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::services
