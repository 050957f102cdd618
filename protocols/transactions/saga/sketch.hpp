// What the viewer draws: the sagas by their stage and by their outcome.
#pragma once

#include "protocols/transactions/saga/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::saga {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::saga
