// What the viewer draws: the value of each replica, and how far the replicas have diverged.
#pragma once

#include "protocols/eventual/crdt/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::crdt {

void draw_state(const sim::check::Cluster<Replica>& cluster, sim::check::Sketch& out);

}  // namespace protocols::crdt
