#include "protocols/sharding/ranges/sketch.hpp"

#include "protocols/parts/kv/gauges.hpp"

namespace protocols::ranges {

using sim::check::Sketch;

namespace {

Sketch::Item item_of(const sim::check::Cluster<Store>& cluster, const Shard& shard, const Change* change) {
  Sketch::Item out{.name = "shard " + std::to_string(shard.number), .phase = "moving", .health = Sketch::Health::starting};
  if (change != nullptr) {
    if (change->to.size() > change->from.size()) out.phase = "splitting";
    if (change->to.size() < change->from.size()) out.phase = "merging";
    return out;
  }
  const bool unbounded = shard.keys.last == Keys{}.last;
  out.health = Sketch::Health::good;
  out.phase = "keys " + std::to_string(shard.keys.first) + ".." + (unbounded ? "" : std::to_string(shard.keys.last)) + " on";
  for (const sim::NodeId store : shard.members) out.phase += " " + cluster.name(store);
  return out;
}

}  // namespace

void draw_state(const sim::check::Cluster<Store>& cluster, Sketch& out) {
  const Directory* newest = nullptr;
  for (const sim::NodeId id : cluster.members()) {
    const Directory& own = cluster.node(id).directory;
    if (cluster.up(id) && (newest == nullptr || own.applied > newest->applied)) newest = &own;
  }
  if (newest == nullptr || newest->shards.empty()) return;
  out.gauge("shards", "all", newest->shards.size());
  out.gauge("shards", "splits, merges and moves", newest->changes.size());
  for (const auto& [first, shard] : newest->shards)
    out.items.push_back(item_of(cluster, shard, newest->change_of(shard.generation)));

  kv::ByNode copies;
  for (const sim::NodeId id : cluster.members()) {
    const auto held = newest->copies.find(id);
    copies[id] = held == newest->copies.end() ? 0 : held->second;
  }
  kv::gauge_by_node(cluster.view(), "copies at a store", copies, cluster.members().size(), out);
}

}  // namespace protocols::ranges
