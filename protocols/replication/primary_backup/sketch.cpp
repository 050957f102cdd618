#include "protocols/replication/primary_backup/sketch.hpp"

#include <algorithm>

#include "protocols/parts/kv/gauges.hpp"

namespace protocols::primary_backup {

using sim::check::Sketch;

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  // Servers outside of their view keep no data.
  kv::ByNode applied;
  std::uint64_t most = 0;
  for (const sim::NodeId id : cluster.members()) {
    const Node& node = cluster.node(id);
    if (!cluster.up(id) || !node.view.has(node.me)) continue;
    applied[id] = node.data.number;
    most = std::max(most, node.data.number);
  }
  kv::ByNode lag;
  for (const auto& [id, number] : applied) lag[id] = most - number;
  kv::gauge_by_node(cluster.view(), "lag in changes", lag, cluster.members().size(), out);
  kv::gauge_by_node(cluster.view(), "changes applied", applied, cluster.members().size(), out);
}

}  // namespace protocols::primary_backup
