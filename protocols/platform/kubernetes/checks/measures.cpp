#include "protocols/platform/kubernetes/checks/measures.hpp"

#include <algorithm>

#include "protocols/platform/kubernetes/machine/stand_in.hpp"

namespace protocols::kubernetes {

namespace {

using sim::Value;

constexpr Duration kSamplePeriod = 100_ms;
constexpr Duration kLeastOutage = 1_s;

Value milliseconds(std::int64_t ns) { return ns / 1'000'000; }

template <class K>
Value counts_value(const std::map<K, std::int64_t>& counts) {
  Value::Map out;
  for (const auto& [key, count] : counts) {
    if constexpr (std::is_enum_v<K>) {
      out.emplace_back(sim::enum_name(key), count);
    } else {
      out.emplace_back(key, count);
    }
  }
  return out;
}

std::int64_t sum_of(const Fates& fates) {
  std::int64_t all = 0;
  for (const auto& [fate, count] : fates) all += count;
  return all;
}

void add_fates(Value::Map& out, Fates fates) {
  out.emplace_back("requests", sum_of(fates));
  fates.erase(Fate::ok);
  out.emplace_back("failed", sum_of(fates));
  out.emplace_back("failures", counts_value(fates));
}

}  // namespace

// ---- requests -------------------------------------------------------------------------------------------------------

void RequestLine::operator()(const ControlPlane& cluster, NodeId) {
  for (const Requested& request : cluster.told<Requested>()) ++fates[request.fate];
}

Value RequestLine::value() const {
  if (fates.empty()) return {};
  Fates failures = fates;
  failures.erase(Fate::ok);
  std::string out = std::to_string(sum_of(failures)) + " of " + std::to_string(sum_of(fates)) + " failed";
  for (const auto& [fate, count] : failures)
    out += (fate == failures.begin()->first ? ": " : ", ") + std::to_string(count) + " " + sim::enum_name(fate);
  return out;
}

void ServiceTable::Row::end_outage() {
  if (failing_since && last_failure - *failing_since >= kLeastOutage) outage = outage + (last_failure - *failing_since);
  failing_since.reset();
}

void ServiceTable::operator()(const ControlPlane& cluster, NodeId) {
  for (const Change& change : cluster.told<Change>()) {
    if (const auto* pod = as<Pod>(change.after); pod != nullptr && pod->status.address)
      workloads.try_emplace(*pod->status.address, pod->workload);
  }
  for (const Requested& request : cluster.told<Requested>()) {
    Row& row = rows[request.host];
    ++row.fates[request.fate];
    if (request.fate == Fate::ok) {
      ++row.answers[*request.server];
      row.end_outage();
    } else {
      row.last_failure = cluster.now();
      row.failing_since = row.failing_since.value_or(cluster.now());
    }
  }
}

Value ServiceTable::value() const {
  Value::Map out;
  for (const auto& [host, stored] : rows) {
    Row row = stored;
    row.end_outage();
    std::map<std::string, std::int64_t> by_workload;
    for (const auto& [server, count] : row.answers) by_workload[workloads.at(server)] += count;
    Value::Map members;
    add_fates(members, row.fates);
    members.emplace_back("outage_ms", milliseconds(row.outage.ns));
    members.emplace_back("by_workload", counts_value(by_workload));
    out.emplace_back(short_name(host), std::move(members));
  }
  return out.empty() ? Value() : Value(std::move(out));
}

// ---- workloads ------------------------------------------------------------------------------------------------------

void WorkloadTable::operator()(const ControlPlane& cluster, NodeId) {
  if (cluster.now() >= sampled_ + kSamplePeriod) sample(cluster);
  for (const Change& change : cluster.told<Change>()) {
    if (change.revision > revision_) see(cluster, change);
  }
  for (const Requested& request : cluster.told<Requested>()) see(request);
  for (const Restarted& news : cluster.told<Restarted>()) ++rows_[news.workload].restarts[news.cause];
  for (const EvictionRefused& news : cluster.told<EvictionRefused>()) ++rows_[news.workload].refusals[news.budget];
}

void WorkloadTable::see(const ControlPlane& cluster, const Change& change) {
  revision_ = change.revision;
  const Ref& object = change.object();
  if (as<Service>(object) != nullptr) services_[key_of(*object).host()] = object;
  if (const auto* pod = as<Pod>(object); pod != nullptr && pod->status.address) {
    Row& row = rows_[pod->workload];
    workloads_.try_emplace(*pod->status.address, pod->workload);
    change.after && pod->status.ready ? void(row.ready[pod->meta.uid] = *pod->status.address)
                                      : void(row.ready.erase(pod->meta.uid));
    if (pod->status.ready && !row.first_ready) row.first_ready = cluster.now();
  }
  const std::optional<Standing> standing = standing_of(object);
  if (!standing) return;
  Row& row = rows_[key_of(*object).text()];
  if (row.rested) row.least_ready = std::min(row.least_ready.value_or(standing->counts.ready), standing->counts.ready);
  // A new DaemonSet wants no pods until its controller has counted the nodes.
  if (standing->at_rest && (!row.standing.at_rest || !row.rested) && (standing->desired > 0 || row.first_ready))
    row.rested = cluster.now();
  row.standing = change.after ? *standing : Standing{.at_rest = true};
  row.object = object;
}

// A request that reached no pod counts for each workload of its Service.
void WorkloadTable::see(const Requested& request) {
  if (const auto served = request.server ? workloads_.find(*request.server) : workloads_.end(); served != workloads_.end())
    return void(++rows_[served->second].fates[request.fate]);
  const auto found = services_.find(request.host);
  if (found == services_.end()) return;
  const Service& service = *as<Service>(found->second);
  for (auto& [name, row] : rows_) {
    if (!row.object || meta_of(*row.object).space != service.meta.space || service.selector.empty()) continue;
    const Template* pod = template_of(*row.object);
    const Labels& labels = pod == nullptr ? meta_of(*row.object).labels : pod->labels;
    if (std::includes(labels.begin(), labels.end(), service.selector.begin(), service.selector.end())) ++row.fates[request.fate];
  }
}

// The store calls the pods of a lost machine ready for another minute, so it asks the processes too.
void WorkloadTable::sample(const ControlPlane& cluster) {
  const Duration passed = cluster.now() - std::exchange(sampled_, cluster.now());
  const auto serves = [&](const auto& pod) {
    if (!cluster.up(pod.second)) return false;
    const auto* stand_in = cluster.other<StandIn>(pod.second);
    return stand_in == nullptr || stand_in->serves();
  };
  for (auto& [name, row] : rows_) {
    if (!row.first_ready || !row.standing.runs_always || row.standing.desired == 0) continue;
    const bool up = std::any_of(row.ready.rbegin(), row.ready.rend(), serves);
    if (!up && row.served) row.down = row.down + passed;
    row.served = row.served || up;
  }
}

Value WorkloadTable::row_value(const Row& row, const std::set<std::string>& pending) {
  const Standing& s = row.standing;
  Value::Map out{{"desired", std::int64_t{s.desired}},
                 {"ready", std::int64_t{s.counts.ready}},
                 {"updated", std::int64_t{s.counts.updated}},
                 {"pods", std::int64_t{s.counts.pods}},
                 {"at_rest", s.at_rest}};
  if (row.rested) out.emplace_back("rested_ms", milliseconds(row.rested->ns));
  if (row.first_ready) out.emplace_back("first_ready_ms", milliseconds(row.first_ready->ns));
  out.emplace_back("down_ms", milliseconds(row.down.ns));
  if (row.rested) out.emplace_back("least_ready", std::int64_t{row.least_ready.value_or(s.counts.ready)});
  add_fates(out, row.fates);
  out.emplace_back("restarts", counts_value(row.restarts));
  out.emplace_back("pending", Value::List(pending.begin(), pending.end()));
  std::int64_t refused = 0;
  for (const auto& [budget, count] : row.refusals) refused += count;
  out.emplace_back("evictions_refused", refused);
  if (refused > 0) out.emplace_back("refused_by", counts_value(row.refusals));
  return out;
}

Value WorkloadTable::value(const ControlPlane& cluster) const {
  std::map<std::string, std::set<std::string>> pending;
  for (const Ref* object : latest_store(cluster).all(Kind::pod)) {
    const Pod& pod = *as<Pod>(*object);
    if (pod.node.empty() && !pod.status.message.empty()) pending[pod.workload].insert(pod.status.message);
  }
  Value::Map out;
  for (const auto& [name, row] : rows_) {
    if (row.object) out.emplace_back(name, row_value(row, pending[name]));
  }
  return out.empty() ? Value() : Value(std::move(out));
}

// ---- the store at the end -------------------------------------------------------------------------------------------

Value rest_line(const ControlPlane& cluster) {
  const Store& store = latest_store(cluster);
  std::size_t all = 0;
  std::size_t resting = 0;
  std::string first;
  for (const auto& [key, slot] : store.places) {
    const std::optional<Standing> standing = standing_of(store.slots[slot]);
    if (!standing) continue;
    ++all;
    resting += standing->at_rest ? 1 : 0;
    if (!standing->at_rest && first.empty()) first = "; not " + key.text();
  }
  return std::to_string(resting) + " of " + std::to_string(all) + " workloads" + first;
}

Value pending_line(const ControlPlane& cluster) {
  for (const Ref* object : latest_store(cluster).all(Kind::pod)) {
    const Pod& pod = *as<Pod>(*object);
    if (pod.node.empty() && !pod.status.message.empty()) return pod.meta.name + ": " + pod.status.message;
  }
  return {};
}

Value drains_value(const ControlPlane& cluster) {
  Value::List nodes;
  for (const Ref* drain : latest_store(cluster).all(Kind::drain))
    nodes.insert(nodes.end(), as<Drain>(*drain)->nodes.begin(), as<Drain>(*drain)->nodes.end());
  return nodes.empty() ? Value() : Value(Value::Map{{"unfinished", std::move(nodes)}});
}

}  // namespace protocols::kubernetes
