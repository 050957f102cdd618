#include "protocols/eventual/dynamo/sketch.hpp"

#include <map>
#include <set>

#include "protocols/parts/kv/gauges.hpp"

namespace protocols::dynamo {

using sim::check::Sketch;

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  std::map<std::uint32_t, const Row*> first_copy;
  std::map<std::uint32_t, std::size_t> missing_copies;
  std::set<std::uint32_t> differing;
  std::set<std::uint32_t> with_siblings;
  // A host that is down counts with the rows that it will bring back.
  for (const sim::NodeId id : cluster.members()) {
    const Node& node = cluster.node(id);
    for (const auto& [key, record] : node.rows) {
      const auto [first, is_new] = first_copy.emplace(key, &*record.row);
      if (is_new && !record.row->deleted()) missing_copies[key] = node.replicas(key).size();
      if (missing_copies[key] > 0) --missing_copies[key];
      if (!(*first->second == *record.row)) differing.insert(key);
      if (record.row->versions.size() > 1) with_siblings.insert(key);
    }
  }
  for (const auto& [key, missing] : missing_copies) {
    if (missing > 0) differing.insert(key);
  }
  out.gauge("keys", "replicas differ", differing.size());
  out.gauge("keys", "with siblings", with_siblings.size());

  const auto hints = [](const Node& node) { return node.hints.size(); };
  kv::gauge_members(cluster, "hints", hints, out);
}

}  // namespace protocols::dynamo
