#include "protocols/sharding/ranges/sketch.hpp"

#include "protocols/parts/kv/gauges.hpp"

namespace protocols::ranges {

using sim::check::Sketch;

void draw_state(const sim::check::Cluster<Store>& cluster, Sketch& out) {
  const Directory* newest = nullptr;
  for (const sim::NodeId id : cluster.members()) {
    const Directory& own = cluster.node(id).directory;
    if (cluster.up(id) && (newest == nullptr || own.applied > newest->applied)) newest = &own;
  }
  if (newest == nullptr || newest->shards.empty()) return;
  out.gauge("shards", "all", newest->shards.size());
  out.gauge("shards", "splits, merges and moves", newest->changes.size());

  kv::ByNode copies;
  for (const sim::NodeId id : cluster.members()) {
    const auto held = newest->copies.find(id);
    copies[id] = held == newest->copies.end() ? 0 : held->second;
  }
  kv::gauge_by_node(cluster.view(), "copies at a store", copies, cluster.members().size(), out);
}

}  // namespace protocols::ranges
