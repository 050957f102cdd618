// What the viewer draws: each container with its status.
#pragma once

#include "protocols/platform/container/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::container {

void draw_state(const sim::check::Cluster<Daemon>& cluster, sim::check::Sketch& out);

}  // namespace protocols::container
