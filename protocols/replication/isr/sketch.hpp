// What the viewer draws: the copies of the partition by leader epoch, their lag, and the size of the ISR.
#pragma once

#include "protocols/replication/isr/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::isr {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::isr
