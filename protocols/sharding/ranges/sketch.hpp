// What the viewer draws: the shards, their changes, and how their copies are spread over the stores.
#pragma once

#include "protocols/sharding/ranges/store.hpp"
#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::ranges {

void draw_state(const sim::check::Cluster<Store>& cluster, sim::check::Sketch& out);

}  // namespace protocols::ranges
