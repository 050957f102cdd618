// What the viewer draws: each pod with its phase and version, the ready pods of each workload, and the nodes.
#pragma once

#include "protocols/platform/kubernetes/control/api_server.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::kubernetes {

void draw_state(const sim::check::Cluster<ApiServer>& cluster, sim::check::Sketch& out);

}  // namespace protocols::kubernetes
