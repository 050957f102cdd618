// What happens to nodes and their pods: silence (node_lifecycle_controller.go), taints that evict (taint_eviction.go), and nodes
// that are gone (gc_controller.go).
#include <algorithm>

#include "protocols/platform/kubernetes/control/round.hpp"

namespace protocols::kubernetes {

namespace {

constexpr Duration kMonitorPeriod = 5_s;
constexpr Duration kDefaultToleration = 300_s;
constexpr Duration kQuarantine = 40_s;
constexpr std::string_view kOutOfServiceTaint = "node.kubernetes.io/out-of-service";

bool is_silent(const Round& r, const std::string& node) {
  const auto heard = r.memory.heard.find(node);
  return heard == r.memory.heard.end() || r.ctx.steady_now() - heard->second > r.config.node_grace;
}

bool evicts_for_silence(const Taint& taint) { return taint.key == kUnreachableTaint && taint.effect == Effect::no_execute; }

struct ZoneHealth {
  std::size_t nodes = 0;
  std::size_t silent = 0;
  const Node* next = nullptr;  ///< the next to get the taint that evicts

  /// The time between two such taints. Empty: none, because a partition is more likely than so many deaths.
  std::optional<Duration> pace() const {
    if (silent == nodes || silent <= 2 || silent * 100 < nodes * 55) return 10_s;
    return nodes > 50 ? std::optional(100_s) : std::nullopt;
  }
};

/// How long the pod may stay on a node with this taint. Empty: for ever.
std::optional<Duration> tolerated_for(const PodSpec& spec, const Taint& taint) {
  const auto match =
      std::find_if(spec.tolerations.begin(), spec.tolerations.end(), [&](const Toleration& t) { return t.tolerates(taint); });
  if (match != spec.tolerations.end()) return match->seconds;
  return taint.key == kUnreachableTaint ? kDefaultToleration : Duration{};
}

}  // namespace

void monitor_nodes(Round& r) {
  r.again_at(r.now + kMonitorPeriod);
  const Store::Refs nodes = r.store.all(Kind::node);
  std::map<std::string, ZoneHealth> zones;
  bool all_silent = true;
  for (const Ref* object : nodes) {
    const Node& node = *as<Node>(*object);
    const auto label = node.meta.labels.find(std::string(kZoneLabel));
    ZoneHealth& zone = zones[label == node.meta.labels.end() ? "" : label->second];
    ++zone.nodes;
    if (!is_silent(r, node.meta.name)) {
      all_silent = false;
      continue;
    }
    ++zone.silent;
    if (zone.next == nullptr && std::none_of(node.taints.begin(), node.taints.end(), evicts_for_silence)) zone.next = &node;
    if (!node.ready) continue;
    r.ctx.mark("node-silent");
    Node& edited = r.edit(Kind::node, node);
    edited.ready = false;
    edited.taints.push_back({.key = std::string(kUnreachableTaint), .effect = Effect::no_schedule, .added = r.now});
  }
  if (all_silent) {  // then the fault is probably the control plane's own
    for (const Ref* node : nodes) std::erase_if(r.edit(Kind::node, *as<Node>(*node)).taints, evicts_for_silence);
    return;
  }
  for (const auto& [name, zone] : zones) {
    if (zone.next == nullptr || !zone.pace() || r.now < r.memory.next_tainted[name]) continue;
    r.memory.next_tainted[name] = r.now + *zone.pace();
    r.edit(Kind::node, *zone.next)
        .taints.push_back({.key = std::string(kUnreachableTaint), .effect = Effect::no_execute, .added = r.now});
  }
}

void sync_node(Round& r, const Node& node) {
  if (node.ready || is_silent(r, node.meta.name)) return;
  Node& edited = r.edit(Kind::node, node);
  edited.ready = true;
  std::erase_if(edited.taints, [](const Taint& taint) { return taint.key == kUnreachableTaint; });
}

void sync_bound_pod(Round& r, const Pod& pod) {
  const Mutant mutant = r.mutant;
  const Node* node = r.store.node(pod.node);
  const bool forced = pod.meta.deleted && pod.meta.grace == Duration{};
  if (node == nullptr) {
    const Duration left = r.memory.heard.try_emplace(pod.node, r.ctx.steady_now()).first->second + kQuarantine - r.ctx.steady_now();
    if (!forced) left > Duration{} ? r.again_at(r.now + left) : r.remove(Kind::pod, pod.meta, true);
    return;
  }
  const bool silent = !node->ready && is_silent(r, pod.node);
  if (silent && pod.status.ready) {
    PodStatus& status = r.edit(Kind::pod, pod).status;
    status.ready = false;
    status.ready_changed = r.now;
  }
  // Only its kubelet can confirm that a pod has ended, unless an operator vouches for it.
  bool fenced =
      std::any_of(node->taints.begin(), node->taints.end(), [](const Taint& taint) { return taint.key == kOutOfServiceTaint; });
  BUG(evicts_without_fencing) fenced = true;
  if (pod.meta.deleted) return silent && fenced && !forced ? r.remove(Kind::pod, pod.meta, true) : void();
  for (const Taint& taint : node->taints) {
    const std::optional<Duration> stay = taint.effect == Effect::no_execute ? tolerated_for(*pod.spec, taint) : std::nullopt;
    if (!stay) continue;
    const Time due = std::max(taint.added, pod.meta.created) + *stay;
    if (due <= r.now) return r.remove(Kind::pod, pod.meta);
    r.again_at(due);
  }
}

}  // namespace protocols::kubernetes
