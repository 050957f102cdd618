// What the viewer draws: the loop of each thread, and whom the barrier waits for.
#pragma once

#include "protocols/compute/openmp/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::openmp {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::openmp
