// The scheduler's queue, its back-off, and binding. The decision itself is in scheduler.hpp.
#include <algorithm>
#include <utility>

#include "protocols/platform/kubernetes/control/round.hpp"

namespace protocols::kubernetes {

namespace {

constexpr std::size_t kPodsInARound = 100;
constexpr std::uint64_t kLooksPerPod = 50;

bool takes_room(const Pod* pod) { return pod != nullptr && !pod->node.empty() && !pod->finished(); }

struct Volumes {
  std::string zone;
  std::string missing;  ///< a claim that does not exist
};

Volumes volumes_of(const Store& store, const Pod& pod) {
  Volumes out;
  for (const std::string& name : pod.claims) {
    const auto* claim = as<Claim>(store.get({Kind::claim, pod.meta.space, name}));
    if (claim == nullptr) out.missing = name;
    if (claim != nullptr && !claim->zone.empty()) out.zone = claim->zone;
  }
  return out;
}

/// The zone in which an earlier pod of this round has had one of its volumes made, or empty.
std::string fresh_zone(Round& r, const Pod& pod) {
  for (const std::string& name : pod.claims) {
    const Claim& claim = *std::get_if<Claim>(&r.edit({Kind::claim, pod.meta.space, name}));
    if (!claim.zone.empty()) return claim.zone;
  }
  return {};
}

/// The node for which an earlier pod of this round is having one of its volumes made, or empty.
std::string selected_node(const Round& r, const Pod& pod) {
  for (const std::string& name : pod.claims) {
    const Key key{Kind::claim, pod.meta.space, name};
    const Claim& claim = *as<Claim>(r.store.get(key));
    const auto use = r.memory.volumes->by_claim.find(key);
    if (claim.shared || !claim.zone.empty() || use == r.memory.volumes->by_claim.end() || use->second.pods.empty()) continue;
    const Ref& first = use->second.pods.begin()->second;
    if (r.memory.assumed.contains(key_of(*first))) return as<Pod>(first)->node;
  }
  return {};
}

void provision(Round& r, const Pod& pod, const Node& node) {
  const auto zone = node.meta.labels.find(std::string(kZoneLabel));
  for (const std::string& name : pod.claims) {
    Claim& claim = *std::get_if<Claim>(&r.edit({Kind::claim, pod.meta.space, name}));
    if (!claim.shared && claim.zone.empty() && zone != node.meta.labels.end()) claim.zone = zone->second;
  }
}

Placement decide(Round& r, const Pod& pod) {
  const Volumes volumes = volumes_of(r.store, pod);
  if (!volumes.missing.empty())
    return {.reason = "0/" + std::to_string(r.store.all(Kind::node).size()) + " nodes are available: persistentvolumeclaim \"" +
                      volumes.missing + "\" not found.",
            .obstacles = {Obstacle::missing_claim}};
  Wish wish{.pod = pod, .zone = volumes.zone.empty() ? fresh_zone(r, pod) : volumes.zone, .rivals = rivals_of(r, pod)};
  if (!pod.meta.owners.empty()) {
    const Ref& owner = r.store.get(pod.meta.owners.front(), pod.meta.space);
    if (owner && selector_of(*owner) != nullptr) wish.siblings = *selector_of(*owner);
  }
  // Only preemption reads budgets.
  std::vector<const Budget*> budgets;
  const auto& priorities = r.memory.scheduler.priorities;
  if (!priorities.empty() && priorities.begin()->first < pod.priority) {
    for (const Ref* budget : r.store.all(Kind::budget)) budgets.push_back(as<Budget>(*budget));
  }
  wish.budgets = budgets;
  // Until a volume exists, the plugin VolumeBinding allows only the node that it is made for. A pod that does not fit there is
  // tried again when it does.
  if (const std::string selected = selected_node(r, pod); !selected.empty() && pod.only_node.empty()) {
    Pod pinned = pod;
    pinned.only_node = selected;
    Placement beside = r.memory.scheduler.place({.pod = pinned, .zone = wish.zone, .rivals = wish.rivals}, r.ctx.stream("ties"));
    if (!beside.node.empty()) return beside;
  }
  return r.memory.scheduler.place(wish, r.ctx.stream("ties"));
}

}  // namespace

void Controllers::unassume(const Key& key) {
  const auto at = assumed.find(key);
  if (at == assumed.end()) return;
  scheduler.remove_pod(*as<Pod>(at->second));
  volumes->remove(*as<Pod>(at->second), dirty);
  assumed.erase(at);
}

bool Controllers::track(const Change& change) {
  if (const auto* node = as<Node>(change.object())) {
    change.after && node->kubelet ? scheduler.set_node(change.after) : scheduler.remove_node(node->meta.name);
    return true;
  }
  const Pod* before = as<Pod>(change.before);
  const Pod* after = as<Pod>(change.after);
  if (before == nullptr && after == nullptr) return kind_of(*change.object()) == Kind::claim;
  if (before != nullptr && before->node.empty() && (after == nullptr || !after->node.empty())) {
    const Key key = key_of(*change.before);
    unassume(key);
    attempts.erase(key);
    parked.erase(key);
    sociable.erase(key);
  }
  volumes->track(change, dirty);
  if (takes_room(before) && !takes_room(after)) scheduler.remove_pod(*before);
  if (!takes_room(after)) return takes_room(before);
  const bool news = !takes_room(before) || before->meta.deleted != after->meta.deleted || before->meta.labels != after->meta.labels;
  if (news || before->status.started != after->status.started) scheduler.add_pod(change.after);
  return news;
}

// As with the real scheduler's queueing hints, a pod that comes or stays wakes only those whose constraints count it.
void Controllers::unpark(const Store& store, const Change& change) {
  const Pod* before = as<Pod>(change.before);
  const Pod* after = as<Pod>(change.after);
  if (!takes_room(after) || (before != nullptr && before->meta.labels != after->meta.labels)) {
    dirty.merge(parked);
    parked.clear();
    sociable.clear();
    return;
  }
  const auto counts = [&](const auto& rule) { return rule.selector && rule.selector->matches(after->meta.labels); };
  for (auto key = sociable.begin(); key != sociable.end();) {
    const Pod* pod = as<Pod>(store.get(*key));
    const bool helped = pod != nullptr && (std::any_of(pod->spec->spread.begin(), pod->spec->spread.end(), counts) ||
                                           std::any_of(pod->spec->affinity.begin(), pod->spec->affinity.end(), counts));
    if (helped) dirty.insert(parked.extract(*key));
    key = helped ? sociable.erase(key) : std::next(key);
  }
}

void sync_unbound_pod(Round& r, const Pod& pod, const Key& key) {
  if (!pod.active() || r.memory.parked.contains(key)) return;
  const auto tried = r.memory.attempts.find(key);
  if (tried != r.memory.attempts.end() && r.now < tried->second.next) return r.again_at(tried->second.next);
  r.memory.queue.insert({-std::int64_t{pod.priority}, pod.meta.uid, key});
}

void Round::schedule() {
  for (std::size_t n = 0; n < kPodsInARound && !memory.queue.empty(); ++n) {
    const Turn turn = std::move(memory.queue.extract(memory.queue.begin()).value());
    const Pod* pod = as<Pod>(store.get(turn.key));
    if (pod != nullptr && pod->meta.uid == turn.uid && pod->node.empty() && pod->active()) place(*pod, turn.key);
  }
}

void Round::place(const Pod& pod, const Key& key) {
  looks += kLooksPerPod;
  memory.unassume(key);
  const Placement placement = decide(*this, pod);
  Pod& edited = edit(Kind::pod, pod);
  edited.node = placement.node;
  edited.status.message = placement.reason;
  *edited.status.obstacles = placement.obstacles;
  edited.status.nominated = placement.nominated;
  if (placement.node.empty()) {
    ctx.mark("unschedulable");
    Attempts& tried = memory.attempts[key];
    tried.next = now + std::min(1_s * (std::int64_t{1} << std::min(tried.failed++, 4U)), 10_s);
    memory.parked.insert(key);
    if (!pod.spec->spread.empty() || !pod.spec->affinity.empty()) memory.sociable.insert(key);
    for (const Key& victim : placement.victims) {
      ctx.mark("preempted");
      const Pod* other = as<Pod>(store.get(victim));
      if (other != nullptr && other->node.empty() && !other->status.nominated.empty()) {
        memory.unassume(victim);  // it only had the promise of that room
        if (memory.parked.erase(victim) == 1) memory.dirty.insert(victim);
        memory.parked.erase(key);
        memory.dirty.insert(key);
      } else if (other != nullptr) {
        remove(Kind::pod, other->meta);
      }
    }
    if (placement.nominated.empty()) return;
  } else {
    provision(*this, pod, *store.node(placement.node));
    await_volumes(*this, edited);
  }
  // The room is taken from now on: also that of its victims, so that their successors do not get it.
  BUG(bind_not_assumed) return;
  Pod bound = edited;
  if (bound.node.empty()) bound.node = placement.nominated;
  memory.scheduler.add_pod(memory.assumed[key] = Object(std::move(bound)));
  if (!placement.node.empty()) memory.volumes->add(memory.assumed[key], memory.dirty);
}

Capacity capacity_of(const Store& store) {
  Capacity out;
  for (const Ref* object : store.all(Kind::pod)) {
    const Pod& pod = *as<Pod>(*object);
    if (!pod.node.empty() || !pod.active() || pod.status.message.empty() || !pod.status.nominated.empty() || is_daemon(pod))
      continue;
    const Resources wanted = pod.spec->requests();
    out.unschedulable.push_back(
        {.name = pod.meta.name, .millicores = wanted.cpu, .memory = wanted.memory, .zone = volumes_of(store, pod).zone});
  }
  for (const Ref* object : store.all(Kind::node)) {
    const Node& node = *as<Node>(*object);
    if (!node.kubelet) continue;
    NodeUse& use = out.nodes.emplace_back(NodeUse{.name = node.meta.name, .kubelet = *node.kubelet, .ready = node.ready});
    for (const Ref* resident : store.pods_on(node.meta.name)) {
      const Pod& pod = *as<Pod>(*resident);
      if (pod.finished() || is_daemon(pod)) continue;
      ++use.pods;
      use.millicores += pod.spec->requests().cpu;
    }
  }
  return out;
}

}  // namespace protocols::kubernetes
