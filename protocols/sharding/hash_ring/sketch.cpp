#include "protocols/sharding/hash_ring/sketch.hpp"

#include "protocols/parts/kv/gauges.hpp"

namespace protocols::hash_ring {

using sim::check::Sketch;

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  kv::ByNode keys;
  std::size_t moving = 0;
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    std::uint64_t& own = keys[id];
    for (const auto& [number, slot] : cluster.node(id).shelf.slots) {
      if (slot.place == Place::here) own += slot.data.tables->values.size();
      if (slot.place == Place::leaving) ++moving;
    }
  }
  kv::gauge_by_node(cluster.view(), "keys of a host", keys, cluster.members().size(), out);
  out.gauge("slots", "moving", moving);
}

}  // namespace protocols::hash_ring
