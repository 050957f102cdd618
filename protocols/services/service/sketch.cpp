#include "protocols/services/service/sketch.hpp"

#include <algorithm>
#include <string_view>
#include <variant>
#include <vector>

namespace protocols::services {

using sim::check::Sketch;

namespace {

/// With several dependencies, it shows the first breaker that is not closed.
Sketch::Role breaker_role(const Node& node, sim::NodeId id) {
  for (const Dependency& dependency : node.dependencies) {
    const BreakerState state = dependency.breaker.state;
    if (state != BreakerState::closed)
      return {.node = id, .name = sim::enum_name(state), .detail = "breaker of " + dependency.name};
  }
  return {.node = id, .name = "closed"};
}

void draw_effects(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  std::size_t all = 0;
  std::vector<std::pair<sim::NodeId, std::string_view>> keys;
  for (const sim::NodeId id : cluster.members()) {
    const sim::CowLog<Effect>& effects = cluster.log<Effect>(id, Node::kEffects);
    all += effects.size();
    for (std::uint64_t i = effects.first(); i <= effects.last(); ++i) {
      const Effect& effect = effects.at(i);
      if (!effect.key.empty()) keys.emplace_back(effect.tenant, effect.key);
    }
  }
  std::sort(keys.begin(), keys.end());
  const auto repeated = keys.end() - std::unique(keys.begin(), keys.end());
  out.gauge("effects", "all", all);
  out.gauge("effects", "repeated for a key", repeated);
}

/// Sums over the servers that are up.
struct Occupancy {
  std::size_t queued = 0;
  std::size_t working = 0;
  std::optional<std::uint64_t> limit;
  std::optional<std::int64_t> tokens;

  void add(const Node& node) {
    queued += node.queue.size();
    working += node.jobs.size();
    if (const auto size = node.concurrency.size()) limit = limit.value_or(0) + *size;
    const auto* bucket = std::get_if<resilience::TokenBucket>(&node.limiter.how);
    if (bucket != nullptr) tokens = tokens.value_or(0) + bucket->level / bucket->quota.per.ns;
  }
};

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  Occupancy sum;
  bool has_effects = false;
  for (const sim::NodeId id : cluster.members()) {
    const Node& node = cluster.node(id);
    if (node.config.breaker) out.roles.push_back(breaker_role(node, id));
    if (node.config.effects) has_effects = true;
    if (cluster.up(id)) sum.add(node);
  }
  if (has_effects) draw_effects(cluster, out);
  if (sum.tokens) out.gauge("tokens", "in the bucket", *sum.tokens);
  if (cluster.members().empty()) return;
  out.gauge("requests", "queued", sum.queued);
  out.gauge("requests", "with a worker", sum.working);
  if (sum.limit) out.gauge("requests", "concurrency limit", *sum.limit);
}

}  // namespace protocols::services
