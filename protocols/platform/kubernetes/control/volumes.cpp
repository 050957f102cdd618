#include "protocols/platform/kubernetes/control/volumes.hpp"

#include <algorithm>
#include <cassert>

#include "protocols/platform/kubernetes/control/round.hpp"

namespace protocols::kubernetes {

namespace attaching {
namespace {

constexpr Duration kMaxWaitForUnmount = 360_s;  // ReconcilerMaxWaitForUnmountDuration
constexpr Duration kKillTime = 2_s;             // a kubelet's least grace, for a pod that is gone from the store
constexpr Duration kPollPeriod = 1_s;

Key claim_key(const Pod& pod, const std::string& claim) { return {Kind::claim, pod.meta.space, claim}; }

bool has_claim(const Pod& pod, const Key& claim) {
  return pod.meta.space == claim.space && std::find(pod.claims.begin(), pod.claims.end(), claim.name) != pod.claims.end();
}

bool uses_volumes(const Pod* pod) { return pod != nullptr && !pod->claims.empty() && !pod->node.empty() && !pod->finished(); }

// A pod that is terminating holds its volumes until its kubelet reports that it has ended. On a lost node that is never.
bool holds(const Pod& pod, const std::string& claim) {
  const bool never_ran = pod.meta.deleted && !pod.status.started;
  return !never_ran && !pod.awaited->contains(claim);
}

bool has_waiters(const VolumeUse& use, const std::string& claim) {
  const auto waits = [&](const auto& entry) { return as<Pod>(entry.second)->awaited->contains(claim); };
  return std::any_of(use.pods.begin(), use.pods.end(), waits);
}

/// Empty: no pod has it.
std::string holding_node(const VolumeUse& use, const std::string& claim) {
  for (const auto& [uid, object] : use.pods) {
    if (holds(*as<Pod>(object), claim)) return as<Pod>(object)->node;
  }
  return {};
}

bool is_out_of_service(const Node& node) {
  return std::any_of(node.taints.begin(), node.taints.end(),
                     [](const Taint& taint) { return taint.key == "node.kubernetes.io/out-of-service"; });
}

// A real kubelet lists the volumes that it has mounted in the status of its node, as often as it renews its lease.
bool is_unmounted(const Round& r, const StaleMount& stale, bool awaited) {
  const Node* node = r.store.node(stale.node);
  const auto heard = r.memory.heard.find(stale.node);
  if (node == nullptr || !node->ready || heard == r.memory.heard.end()) return false;
  const Duration silence = r.ctx.steady_now() - heard->second;
  // A kubelet that was cut off learns of the deletion only after its first lease.
  if (awaited && silence < kKillTime) return false;
  return silence + kKillTime < r.now - *stale.since;
}

bool is_detached_by_force(const Round& r, const StaleMount& stale) {
  const Node* node = r.store.node(stale.node);
  if (node != nullptr && is_out_of_service(*node)) return true;
  return (node == nullptr || !node->ready) && r.now - *stale.since > kMaxWaitForUnmount;
}

/// The node that has the volume, or whose turn it is. Empty: any node may take it.
std::string owner_of(Round& r, VolumeUse& use, const Key& claim) {
  if (std::string node = holding_node(use, claim.name); !node.empty()) {
    use.stale.reset();
    return node;
  }
  if (use.stale) {
    if (!use.stale->since) use.stale->since = r.now;
    const bool awaited = has_waiters(use, claim.name);
    const bool unmounted = is_unmounted(r, *use.stale, awaited);
    if (!unmounted && !is_detached_by_force(r, *use.stale)) return use.stale->node;
    if (!unmounted && awaited) r.ctx.note("the volume of " + claim.text() + " is detached from " + use.stale->node + " by force");
    use.stale.reset();
  }
  for (const auto& [uid, object] : use.pods) {
    if (as<Pod>(object)->active()) return as<Pod>(object)->node;
  }
  return {};
}

const Claim* exclusive_claim(const Store& store, const Key& key) {
  const auto* claim = as<Claim>(store.get(key));
  return claim != nullptr && !claim->shared ? claim : nullptr;
}

}  // namespace
}  // namespace attaching

// ---- who uses what --------------------------------------------------------------------------------------------------

void VolumeUses::add(const Ref& object, std::set<Key>& dirty) {
  const Pod& pod = *as<Pod>(object);
  assert(!pod.node.empty());
  for (const std::string& claim : pod.claims) {
    const Key key = attaching::claim_key(pod, claim);
    VolumeUse& use = by_claim[key];
    use.pods[pod.meta.uid] = object;
    if (attaching::holds(pod, claim) && use.stale && use.stale->node == pod.node) use.stale.reset();
    if (attaching::has_waiters(use, claim)) dirty.insert(key);
  }
}

void VolumeUses::remove(const Pod& pod, std::set<Key>& dirty) {
  for (const std::string& claim : pod.claims) {
    const auto use = by_claim.find(attaching::claim_key(pod, claim));
    if (use == by_claim.end()) continue;
    use->second.pods.erase(pod.meta.uid);
    if (attaching::has_waiters(use->second, claim)) dirty.insert(use->first);
    if (use->second.pods.empty() && !use->second.stale) by_claim.erase(use);
  }
}

void VolumeUses::track(const Change& change, std::set<Key>& dirty) {
  const Pod* before = as<Pod>(change.before);
  const Pod* after = as<Pod>(change.after);
  if (attaching::uses_volumes(after)) {
    add(change.after, dirty);
    if (change.revision != 0) return;
    // A new leader lists the store. It does not know what became of the pods on the node that this one waits for.
    for (const auto& [claim, node] : *after->awaited) by_claim[attaching::claim_key(*after, claim)].stale = StaleMount{node, {}};
    return;
  }
  if (!attaching::uses_volumes(before)) return;
  const bool may_still_run = after == nullptr && before->status.started;
  for (const std::string& claim : before->claims) {
    if (may_still_run && attaching::holds(*before, claim))
      by_claim[attaching::claim_key(*before, claim)].stale = StaleMount{before->node, change.at};
  }
  remove(*before, dirty);
}

std::set<std::uint64_t> rivals_of(const Round& r, const Pod& pod) {
  std::set<std::uint64_t> out;
  for (const std::string& name : pod.claims) {
    const Key key = attaching::claim_key(pod, name);
    const auto* claim = as<Claim>(r.store.get(key));
    if (claim == nullptr || *claim->access != Access::read_write_once_pod) continue;
    // A pod that has preempted another for the claim must not lose it to the victim's successor.
    for (const auto& [pod_key, object] : r.memory.assumed) {
      const Pod& other = *as<Pod>(object);
      if (other.priority >= pod.priority && attaching::has_claim(other, key)) out.insert(other.meta.uid);
    }
    const auto use = r.memory.volumes->by_claim.find(key);
    if (use == r.memory.volumes->by_claim.end()) continue;
    for (const auto& [uid, other] : use->second.pods) out.insert(uid);
  }
  return out;
}

// ---- who waits ------------------------------------------------------------------------------------------------------

void await_volumes(Round& r, Pod& pod) {
  for (const std::string& name : pod.claims) {
    const Key key = attaching::claim_key(pod, name);
    const auto use = r.memory.volumes->by_claim.find(key);
    if (attaching::exclusive_claim(r.store, key) == nullptr || use == r.memory.volumes->by_claim.end()) continue;
    const std::string owner = attaching::owner_of(r, use->second, key);
    if (!owner.empty() && owner != pod.node) (*pod.awaited)[name] = owner;
  }
}

void await_volumes(const Store& store, Pod& pod) {
  for (const std::string& name : pod.claims) {
    const Key key = attaching::claim_key(pod, name);
    if (attaching::exclusive_claim(store, key) == nullptr) continue;
    for (const Ref* object : store.all(Kind::pod)) {
      const Pod* other = as<Pod>(*object);
      if (!attaching::uses_volumes(other) || other->node == pod.node) continue;
      if (attaching::has_claim(*other, key) && attaching::holds(*other, name)) (*pod.awaited)[name] = other->node;
    }
  }
}

void sync_claim(Round& r, const Claim& claim) {
  const Key key{Kind::claim, claim.meta.space, claim.meta.name};
  const auto found = r.memory.volumes->by_claim.find(key);
  if (found == r.memory.volumes->by_claim.end() || !attaching::has_waiters(found->second, key.name)) return;
  VolumeUse& use = found->second;
  const std::string owner = attaching::owner_of(r, use, key);
  if (use.stale) r.again_at(r.now + attaching::kPollPeriod);
  for (const auto& [uid, object] : use.pods) {
    // The store may lack the binding yet, and then tells when it has it.
    const Pod* pod = as<Pod>(r.store.get(key_of(*object)));
    if (pod == nullptr || !pod->active() || !pod->awaited->contains(key.name)) continue;
    std::map<std::string, std::string>& awaited = *r.edit(Kind::pod, *pod).awaited;
    if (pod->node == owner) {
      awaited.erase(key.name);
    } else {
      awaited[key.name] = owner;
    }
  }
}

}  // namespace protocols::kubernetes
