// What the viewer draws: the traffic of each cluster, and whether the sidecars can serve.
#pragma once

#include "protocols/services/mesh/node.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::mesh {

void draw_state(const sim::check::Cluster<Sidecar>& cluster, sim::check::Sketch& out);

}  // namespace protocols::mesh
