// What the viewer draws: the logs by term, the commit indices, and the servers that do not vote.
#pragma once

#include "protocols/consensus/raft/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::raft {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::raft
