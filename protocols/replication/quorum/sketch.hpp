// What the viewer draws: how new the values of each server are.
#pragma once

#include "protocols/replication/quorum/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::quorum {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::quorum
