#include "protocols/platform/kubernetes/control/store.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "protocols/platform/kubernetes/control/volumes.hpp"

namespace protocols::kubernetes {

namespace {

// ---- the terms of the index ---------------------------------------------------------------------------------------

enum class About : std::uint8_t { node, owner, label, selector };

std::uint64_t term(About about, std::string_view a, std::string_view b = {}, std::string_view c = {}) {
  sim::Digest d;
  d.add(static_cast<std::uint64_t>(about));
  for (const std::string_view part : {a, b, c}) d.add(part);
  return d.value();
}

std::uint64_t owner_term(std::uint64_t uid) { return sim::mix(static_cast<std::uint64_t>(About::owner), uid); }

bool is_equality(const Requirement& r) { return r.op == Operator::in && r.values.size() == 1; }

std::optional<Selector> pod_selector(const Ref& object) {
  if (const auto* budget = as<Budget>(object)) return budget->selector;
  const auto* service = as<Service>(object);
  return service == nullptr || service->selector.empty() ? std::nullopt : std::optional(Selector::of(service->selector));
}

// A selector is listed under one label that it demands, or under none.
std::vector<std::uint64_t> terms_of(const Ref& object) {
  std::vector<std::uint64_t> out;
  if (!object) return out;
  const Meta& meta = meta_of(*object);
  for (const Owner& owner : meta.owners) out.push_back(owner_term(owner.uid));
  if (const auto* pod = as<Pod>(object)) {
    if (!pod->node.empty()) out.push_back(term(About::node, pod->node));
    for (const auto& [key, value] : meta.labels) out.push_back(term(About::label, meta.space, key, value));
  } else if (const std::optional<Selector> selector = pod_selector(object)) {
    const auto one = std::find_if(selector->all.begin(), selector->all.end(), is_equality);
    out.push_back(one == selector->all.end() ? term(About::selector, meta.space)
                                             : term(About::selector, meta.space, one->key, one->values.front()));
  }
  return out;
}

bool listed_alike(const Pod* a, const Pod* b) {
  return a != nullptr && b != nullptr && a->node == b->node && a->meta.owners == b->meta.owners && a->meta.labels == b->meta.labels;
}

// ---- what a write makes of an object ------------------------------------------------------------------------------

bool has_finalizer(const Meta& meta, std::string_view name) {
  return std::find(meta.finalizers.begin(), meta.finalizers.end(), name) != meta.finalizers.end();
}

void mark_deleted(Object& object, const Write& write, Time now) {
  Meta& meta = meta_of(object);
  const auto* pod = std::get_if<Pod>(&object);
  const bool graceful = pod != nullptr && !pod->node.empty() && !pod->finished() && !write.at_once;
  if (!graceful) meta.grace = {};
  if (meta.deleted) return;
  meta.deleted = now;
  if (graceful) meta.grace = std::max(pod->spec->grace, 1_s);  // its kubelet ends the deletion
  if (write.cascade != Cascade::background) meta.finalizers.emplace_back(write.cascade == Cascade::orphan ? kOrphan : kForeground);
}

void report_status(Pod& pod, PodStatus status, Time now) {
  if (pod.finished()) return;
  status.ready_changed = status.ready == pod.status.ready ? pod.status.ready_changed : now;
  pod.status = std::move(status);
}

// What a manifest has said of the Node stays.
void complete_node(Node& node, const Node& reported) {
  node.meta.labels.insert(reported.meta.labels.begin(), reported.meta.labels.end());
  if (!node.kubelet) node.taints.insert(node.taints.end(), reported.taints.begin(), reported.taints.end());
  if (node.allocatable.cpu == 0) node.allocatable.cpu = reported.allocatable.cpu;
  if (node.allocatable.memory == 0) node.allocatable.memory = reported.allocatable.memory;
  node.allocatable.other.insert(reported.allocatable.other.begin(), reported.allocatable.other.end());
  node.kubelet = reported.kubelet;
}

/// Whether a budget counts from the replicas of its pods' workloads, and not from the pods that there are.
bool is_relative(const Budget& budget) { return budget.max_unavailable || (budget.min_available && budget.min_available->percent); }

Object changed_by(const Write& write, const Object& stored, Time now) {
  Object out = write.verb == Verb::update ? *write.object : stored;
  if (write.verb == Verb::remove || write.verb == Verb::evict) mark_deleted(out, write, now);
  if (auto* pod = std::get_if<Pod>(&out); pod != nullptr && write.verb == Verb::report) report_status(*pod, *write.status, now);
  if (auto* node = std::get_if<Node>(&out); node != nullptr && write.verb == Verb::join)
    complete_node(*node, *as<Node>(write.object));
  if (write.verb == Verb::update && meta_of(stored).deleted)
    std::erase_if(meta_of(out).finalizers, [&](const std::string& name) { return !has_finalizer(meta_of(stored), name); });
  return out;
}

}  // namespace

// ---- writes ---------------------------------------------------------------------------------------------------------

Verdict Store::write(const Write& write, Time now, std::vector<Change>& changes) {
  if (write.object && key_of(*write.object) != write.key) return Verdict::missing;
  const auto known = places.find(write.key);
  const Ref before = known == places.end() ? Ref() : slots[known->second];
  if (before ? write.uid != 0 && write.uid != meta_of(*before).uid : !write.object || write.verb == Verb::update)
    return Verdict::missing;
  if (before && write.verb == Verb::create) return Verdict::conflict;
  if (write.verb == Verb::update && meta_of(*write.object).version != meta_of(*before).version) return Verdict::conflict;
  if (write.verb == Verb::evict && protecting(*as<Pod>(before)) != nullptr) return Verdict::refused;
  Object object = before ? changed_by(write, *before, now) : *write.object;
  if (before && write.verb != Verb::renew && object == *before) return Verdict::done;
  Meta& meta = meta_of(object);
  meta.version = ++position.revision;
  if (!before) admit(object, now);
  const bool gone = meta.deleted && meta.grace == Duration{} && meta.finalizers.empty();
  const Ref after = gone ? Ref() : Ref(std::move(object));
  changes.push_back({.revision = position.revision, .before = before, .after = after, .verb = write.verb, .at = now});
  put(before ? known->second : place(write.key), after);
  return Verdict::done;
}

void Store::admit(Object& object, Time now) const {
  Meta& meta = meta_of(object);
  meta.uid = meta.version;
  meta.created = now;
  for (Owner& owner : meta.owners) {
    const Ref& named = get({owner.kind, meta.space, owner.name});
    if (owner.uid == 0 && named) owner.uid = meta_of(*named).uid;
  }
  std::erase_if(meta.owners, [](const Owner& owner) { return owner.uid == 0; });
  if (const auto replicas = replicas_of(object)) set_replicas(object, *replicas);
  if (auto* pod = std::get_if<Pod>(&object)) admit_pod(*pod);
}

void Store::admit_pod(Pod& pod) const {
  const PodSpec& spec = *pod.spec;
  pod.node = spec.node_name;
  pod.claims.insert(pod.claims.end(), spec.claims.begin(), spec.claims.end());
  if (!pod.node.empty()) await_volumes(*this, pod);
  const Ref& top = top_owner(pod);
  pod.workload = (top ? key_of(*top) : Key{Kind::pod, pod.meta.space, pod.meta.name}).text();
  if (spec.priority_class == "system-cluster-critical") pod.priority = 2'000'000'000;
  if (spec.priority_class == "system-node-critical") pod.priority = 2'000'001'000;
  for (const Ref* object : all(Kind::priority_class)) {
    const PriorityClass& one = *as<PriorityClass>(*object);
    if (spec.priority_class.empty() ? !one.global_default : spec.priority_class != one.meta.name) continue;
    pod.priority = one.value;
    pod.preempts = one.preempts;
  }
}

std::uint32_t Store::place(const Key& key) {
  if (spare.empty()) {
    spare.push_back(static_cast<std::uint32_t>(slots.size()));
    slots.emplace_back();
  }
  const std::uint32_t slot = places[key] = spare.back();
  spare.pop_back();
  return slot;
}

void Store::put(std::uint32_t slot, Ref object) {
  if (!listed_alike(as<Pod>(slots[slot]), as<Pod>(object))) {
    for (const std::uint64_t one : terms_of(slots[slot])) {
      std::vector<std::uint32_t>& all = index[one];
      all.erase(std::lower_bound(all.begin(), all.end(), slot));
      if (all.empty()) index.erase(one);
    }
    for (const std::uint64_t one : terms_of(object)) {
      std::vector<std::uint32_t>& all = index[one];
      all.insert(std::lower_bound(all.begin(), all.end(), slot), slot);
    }
  }
  if (!object) {
    spare.push_back(slot);
    places.erase(key_of(*slots[slot]));
  }
  slots[slot] = std::move(object);
}

StoreSnapshot Store::snapshot() const {
  StoreSnapshot out{position, {}};
  for (const auto& [key, slot] : places) out.objects.push_back(slots[slot]);
  return out;
}

void Store::restore(const StoreSnapshot& snapshot) {
  *this = {.position = snapshot.position, .slots = std::vector<Ref>(1), .spare = {}, .places = {}, .index = {}, .mutant = mutant};
  for (const Ref& object : snapshot.objects) put(place(key_of(*object)), object);
}

// ---- reads ----------------------------------------------------------------------------------------------------------

const Ref& Store::get(const Key& key) const {
  const auto place = places.find(key);
  return place == places.end() ? slots.front() : slots[place->second];
}

const Ref& Store::get(const Owner& owner, const std::string& space) const {
  const Ref& named = get({owner.kind, space, owner.name});
  return named && meta_of(*named).uid == owner.uid ? named : slots.front();
}

Store::Refs Store::all(Kind kind) const {
  Refs out;
  for (auto at = places.lower_bound({kind, "", ""}); at != places.end() && at->first.kind == kind; ++at)
    out.push_back(&slots[at->second]);
  return out;
}

Store::Refs Store::listed(std::uint64_t one) const {
  Refs out;
  const auto at = index.find(one);
  if (at == index.end()) return out;
  out.reserve(at->second.size());
  for (const std::uint32_t slot : at->second) out.push_back(&slots[slot]);
  return out;
}

Store::Refs Store::dependents(const Meta& owner) const { return listed(owner_term(owner.uid)); }

Store::Refs Store::pods_on(const std::string& node) const { return listed(term(About::node, node)); }

Store::Refs Store::pods_matching(const std::string& space, const Selector& selector) const {
  std::optional<std::pair<std::size_t, std::uint64_t>> rarest;
  for (const Requirement& r : selector.all) {
    if (!is_equality(r)) continue;
    const auto at = index.find(term(About::label, space, r.key, r.values.front()));
    if (at == index.end()) return {};
    if (!rarest || at->second.size() < rarest->first) rarest = {at->second.size(), at->first};
  }
  if (rarest && selector.all.size() == 1) return listed(rarest->second);
  Refs out = rarest ? listed(rarest->second) : all(Kind::pod);
  std::erase_if(out, [&](const Ref* pod) { return meta_of(**pod).space != space || !selector.matches(meta_of(**pod).labels); });
  return out;
}

Store::Refs Store::selecting(const Pod& pod) const {
  Refs out = listed(term(About::selector, pod.meta.space));
  for (const auto& [key, value] : pod.meta.labels) {
    for (const Ref* object : listed(term(About::selector, pod.meta.space, key, value))) out.push_back(object);
  }
  std::erase_if(out, [&](const Ref* object) { return !pod_selector(*object)->matches(pod.meta.labels); });
  return out;
}

const Ref& Store::top_owner(const Pod& pod) const {
  const Ref& owner = pod.meta.owners.empty() ? slots.front() : get(pod.meta.owners.front(), pod.meta.space);
  if (!owner || meta_of(*owner).owners.empty()) return owner;
  const Ref& above = get(meta_of(*owner).owners.front(), pod.meta.space);
  return above ? above : owner;
}

// ---- disruption budgets ---------------------------------------------------------------------------------------------

BudgetStatus Store::status_of(const Budget& budget) const {
  BudgetStatus out;
  const Refs pods = budget.selector ? pods_matching(budget.meta.space, *budget.selector) : Refs();
  std::set<std::uint64_t> controllers;
  std::map<std::uint64_t, std::optional<std::int32_t>> scales;
  for (const Ref* object : pods) {
    const Pod& pod = *as<Pod>(*object);
    bool healthy = pod.active() && pod.status.ready;
    BUG(budget_counts_terminating) healthy = pod.status.ready;
    out.healthy += healthy ? 1 : 0;
    if (pod.meta.owners.empty() || !controllers.insert(pod.meta.owners.front().uid).second) continue;
    if (const Ref& top = top_owner(pod)) scales[meta_of(*top).uid] = replicas_of(*top);
  }
  const bool by_scale = is_relative(budget);
  if (!by_scale && budget.min_available) out.expected = static_cast<std::int32_t>(pods.size());
  for (const auto& [uid, replicas] : scales) {
    if (by_scale && !replicas) return {.healthy = out.healthy};  // a DaemonSet or a Job has no scale, so nothing is allowed
    if (by_scale) out.expected += *replicas;
  }
  if (budget.min_available) out.desired = budget.min_available->rounded_up(out.expected);
  if (budget.max_unavailable) out.desired = std::max(out.expected - budget.max_unavailable->rounded_up(out.expected), 0);
  if (out.expected > 0 && (budget.min_available || budget.max_unavailable)) out.allowed = std::max(out.healthy - out.desired, 0);
  return out;
}

std::optional<Key> Store::sync_failure(const Budget& budget) const {
  if (!budget.selector || !is_relative(budget)) return std::nullopt;
  for (const Ref* pod : pods_matching(budget.meta.space, *budget.selector)) {
    const Ref& top = top_owner(*as<Pod>(*pod));
    if (top && !replicas_of(*top)) return key_of(*top);
  }
  return std::nullopt;
}

// It counts the pods in the same step as the eviction, so it needs no list of evictions that a budget's status lacks.
std::optional<Refusal> Store::refusal(const Pod& pod) const {
  if (pod.status.phase != Phase::running || pod.meta.deleted) return std::nullopt;
  std::map<Key, const Budget*> budgets;
  for (const Ref* object : selecting(pod)) {
    if (const auto* budget = as<Budget>(*object)) budgets[key_of(**object)] = budget;
  }
  if (budgets.empty()) return std::nullopt;
  const auto& [key, budget] = *budgets.begin();
  if (budgets.size() > 1)
    return Refusal{.cause = RefusalCause::several_budgets, .budget = key, .other = std::next(budgets.begin())->first};
  const BudgetStatus status = status_of(*budget);
  if (!pod.status.ready && (budget->always_evict_unhealthy || (status.healthy >= status.desired && status.desired > 0)))
    return std::nullopt;
  if (status.allowed > 0) return std::nullopt;
  if (const std::optional<Key> workload = sync_failure(*budget))
    return Refusal{.cause = RefusalCause::sync_failed, .budget = key, .other = *workload};
  const bool could_spare = status.expected > status.desired && status.healthy < status.expected;
  return Refusal{.cause = could_spare ? RefusalCause::lacks_pods : RefusalCause::allows_none, .budget = key};
}

const Budget* Store::protecting(const Pod& pod) const {
  const std::optional<Refusal> found = refusal(pod);
  return found ? as<Budget>(get(found->budget)) : nullptr;
}

}  // namespace protocols::kubernetes
