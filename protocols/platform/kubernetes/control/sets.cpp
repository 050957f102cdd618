// The controllers of StatefulSets (stateful_set_control.go) and DaemonSets (daemon_controller.go, update.go).
#include <algorithm>
#include <charconv>
#include <utility>

#include "protocols/platform/kubernetes/control/round.hpp"

namespace protocols::kubernetes {

namespace {

constexpr std::size_t kRevisionsKept = 10;

bool has_revision(const Pod& pod, const std::string& hash) {
  const auto label = pod.meta.labels.find(std::string(kRevisionLabel));
  return label != pod.meta.labels.end() && label->second == hash;
}

/// Its status, and its template as the latest revision.
template <class Set>
Counts report_set(Round& r, Kind kind, const Set& set, const Round::Pods& pods) {
  Counts counts = r.count(pods, set.min_ready);
  const std::string hash = hash_of(set.pod);
  for (const Pod* pod : pods) counts.updated += pod->active() && has_revision(*pod, hash) ? 1 : 0;
  if (counts != set.status) r.edit(kind, set).status = counts;
  if (!set.revisions.empty() && set.revisions.back() == set.pod) return counts;
  std::vector<Template>& revisions = r.edit(kind, set).revisions;
  std::erase(revisions, set.pod);
  revisions.push_back(set.pod);
  if (revisions.size() > kRevisionsKept) revisions.erase(revisions.begin());
  return counts;
}

// ---- StatefulSets ---------------------------------------------------------------------------------------------------

using Ordinals = std::map<std::int32_t, const Pod*>;

Ordinals by_ordinal(const StatefulSet& set, const Round::Pods& pods) {
  Ordinals out;
  for (const Pod* pod : pods) {
    const std::string& name = pod->meta.name;
    if (!name.starts_with(set.meta.name + "-")) continue;
    std::int32_t ordinal = 0;
    const auto read = std::from_chars(name.data() + set.meta.name.size() + 1, name.data() + name.size(), ordinal);
    if (read.ec == std::errc() && read.ptr == name.data() + name.size()) out[ordinal] = pod;
  }
  return out;
}

// Its claims have no owner, so they outlive it and the set.
void create_member(Round& r, const StatefulSet& set, std::int32_t ordinal) {
  const Template& version = ordinal < set.partition && set.current ? *set.current : set.pod;
  Pod pod = r.pod_from(version, Kind::stateful_set, set.meta, set.meta.name + "-" + std::to_string(ordinal));
  pod.meta.labels[std::string(kRevisionLabel)] = hash_of(version);
  pod.meta.labels["statefulset.kubernetes.io/pod-name"] = pod.meta.name;
  pod.replicas = set.replicas.value_or(1);
  for (std::size_t n = 0; n < set.claim_templates.size(); ++n) {
    Claim claim;
    claim.meta.name = pod.claims.emplace_back(set.claim_templates[n] + "-" + pod.meta.name);
    if (n < set.claim_access->size()) *claim.access = (*set.claim_access)[n];
    claim.shared = is_shared(*claim.access);
    claim.meta.space = set.meta.space;
    if (!r.store.get({Kind::claim, claim.meta.space, claim.meta.name})) r.create(std::move(claim));
  }
  r.create(std::move(pod));
}

// A member of a system of the catalogue also stops being a peer. A stand-in is in the group of its workload, and has no peers.
void condemn(Round& r, const Pod& pod) {
  r.remove(Kind::pod, pod.meta);
  if (pod.status.address && r.ctx.group_of(*pod.status.address) != pod.workload) r.ctx.retire(*pod.status.address);
}

/// Creates and deletes pods until there are as many as it should have. False: the order forbids anything further for now.
bool scale_members(Round& r, const StatefulSet& set, const Ordinals& members) {
  const std::int32_t replicas = set.replicas.value_or(1);
  std::int32_t created = 0;
  for (std::int32_t ordinal = 0; ordinal < replicas && created < 500; ++ordinal) {
    const auto member = members.find(ordinal);
    if (member == members.end()) {
      create_member(r, set, ordinal);
      ++created;
    } else if (member->second->finished() && !member->second->meta.deleted) {
      r.remove(Kind::pod, member->second->meta);
    }
    if (!set.parallel && (member == members.end() || !member->second->available(set.min_ready, r.now))) return false;
  }
  const auto unhealthy = [&](const auto& member) { return !member.second->available(set.min_ready, r.now); };
  const auto lowest_unhealthy = std::find_if(members.begin(), members.end(), unhealthy);
  for (auto member = members.rbegin(); member != members.rend() && member->first >= replicas; ++member) {
    const bool waits = !set.parallel && unhealthy(*member) && member->first != lowest_unhealthy->first;
    if (!waits && !member->second->meta.deleted) condemn(r, *member->second);
    if (!set.parallel) return false;
  }
  return true;
}

}  // namespace

void sync_stateful_set(Round& r, const StatefulSet& set) {
  const std::int32_t replicas = set.replicas.value_or(1);
  const Round::Pods pods = r.adopt(Kind::stateful_set, set.meta, set.selector);
  const Counts counts = report_set(r, Kind::stateful_set, set, pods);
  const bool complete = counts.updated == replicas && counts.ready == replicas && counts.pods == replicas;
  if (!set.current || (complete && *set.current != set.pod)) r.edit(Kind::stateful_set, set).current = set.pod;
  const Ordinals members = by_ordinal(set, pods);
  if (!scale_members(r, set, members) || set.on_delete) return;
  const std::string hash = hash_of(set.pod);
  for (std::int32_t ordinal = replicas - 1; ordinal >= set.partition; --ordinal) {
    const auto member = members.find(ordinal);
    if (member == members.end()) return;
    const Pod& pod = *member->second;
    if (!has_revision(pod, hash) && !pod.meta.deleted) return r.remove(Kind::pod, pod.meta);
    if (!pod.available(set.min_ready, r.now)) return;
  }
}

// ---- DaemonSets -----------------------------------------------------------------------------------------------------

namespace {

/// A node that should have a pod, and those that it has.
struct Post {
  const Node* node = nullptr;
  const Pod* old = nullptr;
  const Pod* fresh = nullptr;
  bool leaving = false;  ///< one is terminating
};

bool tolerates_all(const PodSpec& spec, const Node& node, Effect effect) {
  return std::all_of(node.taints.begin(), node.taints.end(), [&](const Taint& taint) {
    const auto tolerates = [&](const Toleration& toleration) { return toleration.tolerates(taint); };
    return taint.effect != effect || std::any_of(spec.tolerations.begin(), spec.tolerations.end(), tolerates);
  });
}

Template daemon_template(const DaemonSet& set) {
  PodSpec spec = *set.pod.spec;
  spec.tolerations.push_back({.key = std::string(kUnreachableTaint), .exists = true, .effect = Effect::no_execute});
  spec.tolerations.push_back({.key = std::string(kUnschedulableTaint), .exists = true, .effect = Effect::no_schedule});
  Template out{set.pod.labels, std::move(spec)};
  out.labels[std::string(kRevisionLabel)] = hash_of(set.pod);
  return out;
}

/// Also deletes the pods that belong nowhere.
std::vector<Post> posts_of(Round& r, const DaemonSet& set, const PodSpec& spec, const Round::Pods& pods) {
  const std::string hash = hash_of(set.pod);
  std::map<std::string, Post> by_node;
  for (const Pod* pod : pods) {
    const Node* node = r.store.node(pod->only_node);
    Post& post = by_node[pod->only_node];
    const Pod*& place = has_revision(*pod, hash) ? post.fresh : post.old;
    const bool may_stay = node != nullptr && runs_on(spec, *node) && tolerates_all(spec, *node, Effect::no_execute);
    if (pod->active() && may_stay && place == nullptr) {
      place = pod;
      continue;
    }
    post.leaving = true;
    if (pod->finished() && pod->meta.created + 1_s > r.now) {
      r.again_at(pod->meta.created + 1_s);
    } else if (!pod->meta.deleted) {
      r.remove(Kind::pod, pod->meta);
    }
  }
  std::vector<Post> out;
  for (const Ref* object : r.store.all(Kind::node)) {
    const Node& node = *as<Node>(*object);
    if (node.kubelet && runs_on(spec, node) && tolerates_all(spec, node, Effect::no_execute) &&
        tolerates_all(spec, node, Effect::no_schedule))
      out.emplace_back(by_node[node.meta.name]).node = &node;
  }
  return out;
}

}  // namespace

void sync_daemon_set(Round& r, const DaemonSet& set) {
  const Round::Pods pods = r.adopt(Kind::daemon_set, set.meta, set.selector);
  const Template version = daemon_template(set);
  const std::vector<Post> posts = posts_of(r, set, *version.spec, pods);
  const auto desired = static_cast<std::int32_t>(posts.size());
  report_set(r, Kind::daemon_set, set, pods);
  if (desired != set.desired) r.edit(Kind::daemon_set, set).desired = desired;
  const auto available = [&](const Pod* pod) { return pod != nullptr && pod->available(set.min_ready, r.now); };
  const auto create = [&](const Post& post) {
    Pod pod = r.pod_from(version, Kind::daemon_set, set.meta);
    pod.only_node = post.node->meta.name;
    r.create(std::move(pod));
  };
  const bool surges = set.max_surge.value > 0;
  std::int32_t room = std::max((surges ? set.max_surge : set.max_unavailable).rounded_up(desired), 1);
  std::vector<const Post*> candidates;
  for (const Post& post : posts) {
    if (post.old == nullptr && post.fresh == nullptr && !post.leaving) create(post);
    if (set.on_delete) continue;
    if (post.old != nullptr && post.fresh != nullptr) {
      available(post.fresh) || !available(post.old) ? r.remove(Kind::pod, post.old->meta) : void(--room);
    } else if (available(post.old)) {
      candidates.push_back(&post);
    } else if (!available(post.fresh)) {
      if (post.old != nullptr) surges ? create(post) : r.remove(Kind::pod, post.old->meta);
      room -= surges ? 0 : 1;
    }
  }
  for (const Post* post : candidates) {
    if (room-- > 0) surges ? create(*post) : r.remove(Kind::pod, post->old->meta);
  }
}

}  // namespace protocols::kubernetes
