// What the viewer draws: how far each copy is, and how far it lags.
#pragma once

#include "protocols/replication/primary_backup/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::primary_backup {

void draw_state(const sim::check::Cluster<Node>& cluster, sim::check::Sketch& out);

}  // namespace protocols::primary_backup
