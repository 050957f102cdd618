// What the viewer draws: the call in which each rank waits, and for whom.
#pragma once

#include "protocols/compute/mpi/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::mpi {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::mpi
