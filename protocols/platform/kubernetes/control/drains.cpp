// kubectl's pkg/drain: it cordons the node, lists its pods once, evicts each until that succeeds, and ends when they are gone. A
// pod that comes later, because it tolerates the cordon, stays.
#include "protocols/platform/kubernetes/control/drains.hpp"

#include <algorithm>

#include "protocols/platform/kubernetes/control/round.hpp"

namespace protocols::kubernetes {

namespace {

constexpr Duration kEvictionRetry = 5_s;
constexpr Duration kNewNodeTime = 60_s;  // in which an autoscaler of the cluster may make room for a pending pod

Round::Pods pods_to_drain(const Store& store, const std::string& node) {
  Round::Pods out;
  for (const Ref* object : store.pods_on(node)) {
    const Pod& pod = *as<Pod>(*object);
    if (!is_daemon(pod) && !*pod.mirror) out.push_back(&pod);
  }
  return out;
}

/// The scheduler may still bind a pod in the round that cordons. So the list is final only when the store has the cordon.
void cordon_and_list(Round& r, const Node& node, Listing& listing) {
  if (listing.newest == 0 || !node.unschedulable) listing.newest = r.store.position.revision;
  listing.complete = node.unschedulable;
  for (const Pod* pod : pods_to_drain(r.store, node.meta.name)) {
    if (pod->meta.uid <= listing.newest) listing.pods.insert(pod->meta.uid);
  }
  r.edit(Kind::node, node).unschedulable = true;
}

/// True: the listed pods are gone.
bool evict_listed(Round& r, const Node& node, Listing& listing) {
  if (!listing.complete) cordon_and_list(r, node, listing);
  bool gone = listing.complete;
  for (const Pod* pod : pods_to_drain(r.store, node.meta.name)) {
    if (!listing.pods.contains(pod->meta.uid)) continue;
    gone = false;
    if (!pod->meta.deleted) r.evict(*pod);
  }
  return gone;
}

/// Whether a pod of this budget is on its way. If it never arrives, that is its workload's failure and not the drain's.
bool awaits_pod(const Store& store, const Budget& budget, Time now) {
  const Store::Refs pods = store.pods_matching(budget.meta.space, *budget.selector);
  return std::any_of(pods.begin(), pods.end(), [&](const Ref* object) {
    const Pod& pod = *as<Pod>(*object);
    if (pod.finished()) return false;
    if (pod.meta.deleted) return now <= *pod.meta.deleted + pod.meta.grace;
    return pod.node.empty() ? now <= pod.meta.created + kNewNodeTime : !pod.status.ready;
  });
}

bool blocks_drain(const Store& store, const Pod& pod, const std::optional<Refusal>& refusal, Time now) {
  if (pod.meta.deleted) return now > *pod.meta.deleted + pod.meta.grace;
  // A pod that is meant to finish needs no budget's consent when it has.
  if (!refusal || pod.spec->restart != Restart::always) return false;
  return refusal->cause != RefusalCause::lacks_pods || !awaits_pod(store, *as<Budget>(store.get(refusal->budget)), now);
}

}  // namespace

void sync_drain(Round& r, const Drain& drain) {
  if (drain.nodes.empty()) return r.remove(Kind::drain, drain.meta);
  const Key key{Kind::drain, drain.meta.space, drain.meta.name};
  const Node* node = r.store.node(drain.nodes.front());
  if (node != nullptr && !drain.emptied) {
    if (evict_listed(r, *node, (*r.memory.listings)[key])) r.edit(Kind::drain, drain).emptied = r.now;
    return r.again_at(r.now + kEvictionRetry);
  }
  r.memory.listings->erase(key);
  if (node != nullptr && drain.pause) {
    if (r.now < *drain.emptied + *drain.pause) return r.again_at(*drain.emptied + *drain.pause);
    r.edit(Kind::node, *node).unschedulable = false;
  }
  Drain& edited = r.edit(Kind::drain, drain);
  edited.nodes.erase(edited.nodes.begin());
  edited.emptied.reset();
}

std::vector<Holdout> holdouts_of(const Drain& drain, const Store& store, const Controllers* memory, Time now) {
  std::vector<Holdout> out;
  if (drain.nodes.empty() || drain.emptied) return out;
  const Key key{Kind::drain, drain.meta.space, drain.meta.name};
  const Listing* listing = memory != nullptr && memory->listings->contains(key) ? &memory->listings->at(key) : nullptr;
  for (const Pod* pod : pods_to_drain(store, drain.nodes.front())) {
    if (listing != nullptr && !listing->pods.contains(pod->meta.uid)) continue;
    const std::optional<Refusal> refusal = store.refusal(*pod);
    out.push_back({.node = pod->node,
                   .pod = {Kind::pod, pod->meta.space, pod->meta.name},
                   .workload = pod->workload,
                   .refusal = refusal,
                   .blocks = blocks_drain(store, *pod, refusal, now)});
  }
  return out;
}

}  // namespace protocols::kubernetes
