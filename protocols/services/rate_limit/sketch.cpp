#include "protocols/services/rate_limit/sketch.hpp"

namespace protocols::rate_limit {

using sim::check::Sketch;

namespace {

std::int64_t whole_tokens(const resilience::TokenBucket& bucket) { return bucket.level / bucket.quota.per.ns; }

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  std::int64_t at_servers = 0;
  std::string store;
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    const Node& node = cluster.node(id);
    store = node.config.store;
    if (store.empty()) {
      at_servers += whole_tokens(node.share);
    } else if (cluster.steady_clock(id) < node.tokens_until) {
      at_servers += node.tokens;
    }
  }
  out.gauge("tokens", "at the servers", at_servers);

  for (const sim::NodeId id : cluster.members(store)) {
    const auto* central = cluster.other<Store>(id);
    if (central == nullptr || !cluster.up(id)) continue;
    std::int64_t in_store = 0;
    for (const auto& [name, bucket] : central->buckets) in_store += whole_tokens(bucket);
    out.gauge("tokens", "in the store", in_store);
  }
}

}  // namespace protocols::rate_limit
