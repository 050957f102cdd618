// The scheduler's cache, and the search for a node.
#include "protocols/platform/kubernetes/scheduler.hpp"

#include <algorithm>

#include "protocols/platform/kubernetes/scheduler_cycle.hpp"

namespace protocols::kubernetes {

namespace scheduling {

namespace {

std::string label_entry(const std::string& key, const std::string& value) { return key + "=" + value; }

std::uint64_t cohort_id(const Pod& pod) {
  sim::Digest digest;
  digest.add(pod.meta.space);
  sim::hash_into(digest, pod.meta.labels);
  digest.add(pod.spec.digest(), pod.meta.deleted ? 1 : 0);
  return digest.value();
}

/// The entries of Scheduler::watching for the terms of a pod.
std::vector<std::string> watched_labels(const PodSpec& spec) {
  std::vector<std::string> out;
  for (const auto* terms : {&spec.affinity, &spec.anti_affinity}) {
    for (const PodTerm& term : *terms) {
      if (!term.selector) continue;
      const std::vector<Requirement>& all = term.selector->all;
      const auto needed = std::find_if(all.begin(), all.end(), [](const Requirement& r) { return r.op == Operator::in; });
      if (needed == all.end()) {
        out.emplace_back();
        continue;
      }
      for (const std::string& value : needed->values) out.push_back(label_entry(needed->key, value));
    }
  }
  return out;
}

template <class K>
void shift_count(std::map<K, std::int32_t>& counts, const K& key, std::int32_t by) {
  if ((counts[key] += by) == 0) counts.erase(key);
}

/// The best of them. Equal ones have equal chances.
std::size_t best_score(const std::vector<std::int64_t>& scores, sim::Rng& ties) {
  const std::int64_t best = *std::max_element(scores.begin(), scores.end());
  std::uint64_t skip = ties.below(static_cast<std::uint64_t>(std::count(scores.begin(), scores.end(), best)));
  std::size_t at = 0;
  while (scores[at] != best || skip-- > 0) ++at;
  return at;
}

}  // namespace

Load Load::of(const PodSpec& spec) {
  Load out;
  PodSpec scored;
  const auto add = [&](const Container& container, std::vector<Container>& to, bool stays) {
    Container& copy = to.emplace_back();
    copy.sidecar = container.sidecar;
    copy.requests.cpu = container.requests.cpu > 0 ? container.requests.cpu : 100;
    copy.requests.memory = container.requests.memory > 0 ? container.requests.memory : std::int64_t{200} << 20;
    if (!stays) return;
    for (const std::int32_t port : container.host_ports) out.ports[port] = 1;
  };
  for (const Container& container : spec.init_containers) add(container, scored.init_containers, container.sidecar);
  for (const Container& container : spec.containers) add(container, scored.containers, true);
  for (const HostPort& port : spec.host_ports()) (*out.host_ports)[port] = 1;
  const Resources for_scores = scored.requests();
  out.requests = spec.requests();
  out.scored_cpu = for_scores.cpu;
  out.scored_memory = for_scores.memory;
  out.pods = 1;
  return out;
}

void Load::shift(const Load& by, std::int32_t sign) {
  sign > 0 ? requests += by.requests : requests -= by.requests;
  scored_cpu += sign * by.scored_cpu;
  scored_memory += sign * by.scored_memory;
  pods += sign * by.pods;
  for (const auto& [port, count] : by.ports) shift_count(ports, port, sign * count);
  for (const auto& [port, count] : *by.host_ports) shift_count(*host_ports, port, sign * count);
}

std::size_t nodes_to_find(std::size_t nodes) {
  const std::size_t percent = 50 - std::min<std::size_t>(45, nodes / 125);
  return std::min(nodes, std::max<std::size_t>(100, nodes * percent / 100));
}

}  // namespace scheduling

// ---- nodes ----------------------------------------------------------------------------------------------------------

std::uint32_t Scheduler::slot_for(const std::string& name) {
  if (const auto known = by_name.find(name); known != by_name.end()) return known->second;
  if (vacant.empty()) {
    vacant.push_back(static_cast<std::uint32_t>(machines.size()));
    machines.emplace_back();
    topologies.clear();
  }
  const std::uint32_t at = by_name[name] = vacant.back();
  vacant.pop_back();
  return at;
}

void Scheduler::release_if_unused(const std::string& name) {
  const auto known = by_name.find(name);
  if (machines[known->second].object || !machines[known->second].residents.empty()) return;
  vacant.push_back(known->second);
  by_name.erase(known);
}

void Scheduler::replace_node(scheduling::Slot& slot, const Frozen<Object>& node) {
  const auto count_images = [&](std::int32_t sign) {
    if (!slot.object) return;
    for (const auto& [name, bytes] : slot.node().images) scheduling::shift_count(images, name, sign);
  };
  if (!slot.object || !node || meta_of(*node).labels != slot.node().meta.labels) {
    order.clear();
    topologies.clear();
  }
  count_images(-1);
  slot.object = node;
  count_images(1);
}

void Scheduler::set_node(const Frozen<Object>& node) {
  const std::uint32_t at = slot_for(meta_of(*node).name);
  replace_node(machines[at], node);
}

void Scheduler::remove_node(const std::string& name) {
  const auto known = by_name.find(name);
  if (known == by_name.end()) return;
  replace_node(machines[known->second], {});
  release_if_unused(name);
}

const scheduling::Topology& Scheduler::topology(const std::string& key) {
  const auto [at, fresh] = topologies.try_emplace(key);
  scheduling::Topology& out = at->second;
  if (!fresh) return out;
  out.domain_of.assign(machines.size(), 0);
  std::map<std::string_view, std::uint32_t> numbers;
  for (std::size_t i = 0; i < machines.size(); ++i) {
    if (!machines[i].object) continue;
    const Labels& labels = machines[i].node().meta.labels;
    const auto label = labels.find(key);
    if (label == labels.end()) continue;
    const auto [number, is_new] = numbers.try_emplace(label->second, out.domains);
    out.domains += is_new ? 1 : 0;
    out.domain_of[i] = number->second;
  }
  return out;
}

// A search that stops early must have seen all zones.
void Scheduler::order_machines() {
  const scheduling::Topology& zones = topology(std::string(kZoneLabel));
  std::vector<std::uint32_t> seen(zones.domains, 0);
  std::vector<std::pair<std::uint32_t, std::uint32_t>> by_turn;
  for (std::uint32_t i = 0; i < machines.size(); ++i) {
    if (machines[i].object) by_turn.emplace_back(seen[zones.domain_of[i]]++, i);
  }
  std::sort(by_turn.begin(), by_turn.end());
  for (const auto& [turn, machine] : by_turn) order.push_back(machine);
}

// ---- pods -----------------------------------------------------------------------------------------------------------

void Scheduler::index_cohort(std::uint64_t id, bool add) {
  const auto update = [&](auto& index, const std::string& entry) {
    std::set<std::uint64_t>& ids = index[entry];
    if (add) ids.insert(id);
    if (!add) ids.erase(id);
    if (ids.empty()) index.erase(entry);
  };
  const scheduling::Cohort& cohort = cohorts.at(id);
  for (const auto& [key, value] : cohort.labels) update(with_label, scheduling::label_entry(key, value));
  for (const std::string& entry : scheduling::watched_labels(*cohort.spec)) update(watching, entry);
}

void Scheduler::add_pod(const Frozen<Object>& pod) {
  const Pod& added = std::get<Pod>(*pod);
  const std::uint64_t id = scheduling::cohort_id(added);
  for (scheduling::Resident& resident : machines[slot_for(added.node)].residents) {
    if (resident.pod().meta.uid != added.meta.uid) continue;
    if (resident.cohort == id && resident.pod().priority == added.priority) {
      resident.object = pod;
      return;
    }
    remove_pod(added);
    break;
  }
  const std::uint32_t machine = slot_for(added.node);
  if (!cohorts.contains(id)) {
    cohorts[id] = {
        added.meta.space, added.meta.labels, added.spec, added.meta.deleted.has_value(), scheduling::Load::of(*added.spec), {}};
    index_cohort(id, true);
  }
  scheduling::Cohort& cohort = cohorts.at(id);
  ++cohort.count[machine];
  ++priorities[added.priority];
  machines[machine].load.shift(cohort.load, 1);
  machines[machine].residents.push_back({pod, id});
}

void Scheduler::remove_pod(const Pod& pod) {
  const std::string name = pod.node;  // the resident may be the last owner of `pod`
  const auto known = by_name.find(name);
  if (known == by_name.end()) return;
  scheduling::Slot& slot = machines[known->second];
  const auto resident = std::find_if(slot.residents.begin(), slot.residents.end(),
                                     [&](const scheduling::Resident& r) { return r.pod().meta.uid == pod.meta.uid; });
  if (resident == slot.residents.end()) return;
  scheduling::Cohort& cohort = cohorts.at(resident->cohort);
  slot.load.shift(cohort.load, -1);
  scheduling::shift_count(cohort.count, known->second, -1);
  scheduling::shift_count(priorities, resident->pod().priority, -1);
  if (cohort.count.empty()) {
    index_cohort(resident->cohort, false);
    cohorts.erase(resident->cohort);
  }
  slot.residents.erase(resident);
  release_if_unused(name);
}

std::vector<const scheduling::Cohort*> Scheduler::candidates(const Selector& selector) const {
  std::optional<std::set<std::string>> narrowest;
  std::size_t fewest = cohorts.size();
  for (const Requirement& requirement : selector.all) {
    if (requirement.op != Operator::in) continue;
    std::set<std::string> entries;
    std::size_t count = 0;
    for (const std::string& value : requirement.values) {
      const auto found = with_label.find(scheduling::label_entry(requirement.key, value));
      if (found != with_label.end() && entries.insert(found->first).second) count += found->second.size();
    }
    if (count >= fewest) continue;
    fewest = count;
    narrowest = std::move(entries);
  }
  std::vector<const scheduling::Cohort*> out;
  if (!narrowest) {
    for (const auto& [id, cohort] : cohorts) out.push_back(&cohort);
    return out;
  }
  for (const std::string& entry : *narrowest) {
    for (const std::uint64_t id : with_label.at(entry)) out.push_back(&cohorts.at(id));
  }
  return out;
}

std::vector<const scheduling::Cohort*> Scheduler::watchers(const Labels& labels) const {
  std::set<std::uint64_t> ids;
  const auto add = [&](const std::string& entry) {
    if (const auto found = watching.find(entry); found != watching.end()) ids.insert(found->second.begin(), found->second.end());
  };
  add("");
  for (const auto& [key, value] : labels) add(scheduling::label_entry(key, value));
  std::vector<const scheduling::Cohort*> out;
  out.reserve(ids.size());
  for (const std::uint64_t id : ids) out.push_back(&cohorts.at(id));
  return out;
}

// ---- the search -----------------------------------------------------------------------------------------------------

Placement Scheduler::place(const Wish& wish, sim::Rng& ties) {
  if (order.empty()) order_machines();
  if (order.empty()) return {.reason = "no nodes available to schedule pods", .obstacles = {Obstacle::no_nodes}};
  scheduling::Cycle cycle(*this, wish);
  for (const std::string* name : {&wish.pod.status.nominated, &wish.pod.only_node}) {
    const auto first = by_name.find(*name);
    if (first == by_name.end() || !machines[first->second].object) continue;
    if (cycle.filter(first->second, machines[first->second].load).fits()) return {.node = *name};
  }
  const std::size_t enough = scheduling::nodes_to_find(order.size());
  std::vector<scheduling::Verdict> verdicts(order.size());
  std::vector<std::uint32_t> feasible;
  feasible.reserve(enough);
  for (std::size_t seen = 0; seen < order.size() && feasible.size() < enough; ++seen, ++next) {
    if (next >= order.size()) next = 0;
    verdicts[next] = cycle.filter(order[next], machines[order[next]].load);
    if (verdicts[next].fits()) feasible.push_back(order[next]);
  }
  if (feasible.empty()) {
    Placement out = cycle.preempt(verdicts, ties);
    out.obstacles = scheduling::obstacles_of(verdicts);
    return out;
  }
  const std::size_t best = feasible.size() == 1 ? 0 : scheduling::best_score(cycle.scores(feasible), ties);
  return {.node = machines[feasible[best]].node().meta.name};
}

}  // namespace protocols::kubernetes
