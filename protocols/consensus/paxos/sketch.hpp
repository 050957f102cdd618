// What the viewer draws: the votes by the round of their ballot, and how far each server knows the chosen commands.
#pragma once

#include "protocols/consensus/paxos/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::paxos {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::paxos
