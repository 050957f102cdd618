#include "protocols/replication/isr/claims.hpp"

#include <algorithm>

namespace protocols::isr {
namespace {

std::string text(std::uint64_t n) { return std::to_string(n); }

const sim::CowLog<Record>& log_of(const Cluster& cluster, sim::NodeId id) { return cluster.log<Record>(id, log_name(0)); }

// The newest decisions of the controller that somebody knows.
const Metadata& newest(const Cluster& cluster) {
  const Metadata* out = nullptr;
  for (const sim::NodeId id : cluster.members()) {
    const Metadata& known = cluster.node(id).broker.metadata;
    if (out == nullptr || known.applied > out->applied) out = &known;
  }
  return *out;
}

const PartitionState* partition_of(const Metadata& metadata) {
  const auto at = metadata.partitions.find(0);
  return at == metadata.partitions.end() ? nullptr : &at->second;
}

}  // namespace

// ---- logs -----------------------------------------------------------------------------------------------------------

Violation LogsAgree::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Partition* p = cluster.node(changed).copy();
  if (p == nullptr) return {};
  Seen& seen = seen_.of(cluster, changed);
  seen.up_to = std::min(seen.up_to, p->high_watermark);
  const auto& log = log_of(cluster, changed);
  for (; seen.up_to < p->high_watermark; ++seen.up_to) {
    const Record& record = log.at(seen.up_to + 1);
    if (seen.up_to == committed_.size()) committed_.push_back(record);
    const Record& known = committed_[seen.up_to];
    if (known == record) continue;
    return "offset " + text(seen.up_to) + " is committed with a record of epoch " + text(known.epoch) + ", but " +
           cluster.name(changed) + " has another one there, of epoch " + text(record.epoch);
  }
  return {};
}

Violation LeadersComplete::operator()(const Cluster& cluster, sim::NodeId changed) {
  const std::size_t before = logs_.committed().size();
  logs_(cluster, changed);
  const Metadata& known = cluster.node(changed).broker.metadata;
  const bool news = known.applied > newest_.applied;
  if (news) newest_ = known;
  if (!news && logs_.committed().size() == before) return look_at(cluster, changed);
  for (const sim::NodeId id : cluster.members()) {
    if (auto violation = look_at(cluster, id)) return violation;
  }
  return {};
}

// A broker that has just started may have lost records. It tells the controller first, and leads nothing before.
Violation LeadersComplete::look_at(const Cluster& cluster, sim::NodeId id) const {
  const PartitionState* p = partition_of(newest_);
  const std::uint64_t end = logs_.committed().size();
  if (p == nullptr || end == 0 || (!has(p->isr, id) && !has(p->elr, id))) return {};
  if (!cluster.up(id) || cluster.node(id).broker.epoch == 0) return {};
  const auto& log = log_of(cluster, id);
  if (log.last() >= end && log.at(end) == logs_.committed().back()) return {};
  return cluster.name(id) + " may lead, because it is " + (has(p->isr, id) ? "in the ISR" : "eligible") +
         ", but lacks the committed record at offset " + text(end - 1) + ": its log ends at " + text(log.last());
}

// ---- leaders --------------------------------------------------------------------------------------------------------

Violation OneLeaderPerEpoch::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Partition* p = cluster.node(changed).copy();
  if (p == nullptr || p->state.leader != changed) return {};
  const sim::NodeId first = leaders_.try_emplace(p->state.leader_epoch, changed).first->second;
  if (first == changed) return {};
  return cluster.name(first) + " and " + cluster.name(changed) + " both lead in epoch " + text(p->state.leader_epoch);
}

Violation WatermarkRises::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Partition* p = cluster.node(changed).copy();
  if (p == nullptr || p->state.leader != changed) return {};
  const Seen before = std::exchange(seen_.of(cluster, changed), {p->state.leader_epoch, p->high_watermark});
  if (before.epoch != p->state.leader_epoch) return {};
  if (p->high_watermark >= before.high_watermark) return {};
  return "the high watermark of leader " + cluster.name(changed) + " falls from " + text(before.high_watermark) + " to " +
         text(p->high_watermark) + " in epoch " + text(before.epoch);
}

// ---- clients --------------------------------------------------------------------------------------------------------

bool AcknowledgedSurvives::kept(const Cluster& cluster, std::uint64_t offset) const {
  const auto& log = log_of(cluster, *leader_);
  return !acknowledged_[offset] || (offset < log.last() && log.at(offset + 1).epoch == acknowledged_[offset]);
}

Violation AcknowledgedSurvives::operator()(const Cluster& cluster, sim::NodeId changed) {
  std::uint64_t first = acknowledged_.size();
  for (const Acknowledged& told : cluster.told<Acknowledged>()) {
    if (acknowledged_.size() <= told.offset) acknowledged_.resize(told.offset + 1);
    acknowledged_[told.offset] = told.epoch;
    first = std::min(first, told.offset);
  }
  const Partition* p = cluster.node(changed).copy();
  if (p != nullptr && p->state.leader == changed && (!leader_ || p->state.leader_epoch > epoch_)) {
    leader_ = changed;
    epoch_ = p->state.leader_epoch;
    first = 0;
  }
  for (std::uint64_t offset = first; offset < acknowledged_.size(); ++offset) {
    if (kept(cluster, offset)) continue;
    return "a client was told that its request is done, with the record at offset " + text(offset) + " of epoch " +
           text(*acknowledged_[offset]) + ", but " + cluster.name(*leader_) + " leads in epoch " + text(epoch_) + " without it";
  }
  return {};
}

sim::Value AcknowledgedSurvives::value(const Cluster& cluster) const {
  std::int64_t lost = 0;
  for (std::uint64_t offset = 0; offset < acknowledged_.size(); ++offset) lost += kept(cluster, offset) ? 0 : 1;
  return sim::Value(lost);
}

void EnoughCopies::note(const Cluster& cluster, sim::NodeId id) {
  Copy& own = copies_[id];
  const std::uint64_t written = cluster.disk(id).written();
  const bool restarted = restarts_.noticed(cluster, id);
  if (own.written == written && !restarted) return;
  const std::uint64_t end = log_of(cluster, id).last();
  own.written = written;
  if (restarted) {  // a crash has left only what is on disk
    own = {.written = written, .end = end, .durable = end, .open = {}};
  } else if (own.end != end) {
    constexpr std::size_t kMany = 32;
    if (own.open.size() >= kMany) settle(cluster, id, own);
    if (end < own.end) {  // it was cut
      own.durable = std::min(own.durable, end);
      for (auto& [number, then] : own.open) then = std::min(then, end);
    }
    own.end = end;
    own.open.emplace_back(written, end);
  }
}

void EnoughCopies::settle(const Cluster& cluster, sim::NodeId id, Copy& copy) {
  const std::uint64_t synced = cluster.disk(id).synced();
  std::size_t done = 0;
  while (done < copy.open.size() && copy.open[done].first <= synced) copy.durable = copy.open[done++].second;
  copy.open.erase(copy.open.begin(), copy.open.begin() + static_cast<std::ptrdiff_t>(done));
}

Violation EnoughCopies::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (node.broker.config.acks != Acks::all || !node.broker.config.flush) return {};
  note(cluster, changed);
  for (const Acknowledged& told : cluster.told<Acknowledged>()) {
    std::size_t copies = 0;
    for (const sim::NodeId id : cluster.members()) {
      const auto& log = log_of(cluster, id);
      if (told.offset >= log.last() || log.at(told.offset + 1).epoch != told.epoch) continue;
      settle(cluster, id, copies_[id]);
      copies += told.offset < copies_[id].durable ? 1 : 0;
    }
    if (copies >= node.copy()->state.least_isr()) continue;
    return cluster.name(changed) + " tells a client that its request is done, but only " + text(copies) +
           " brokers have the record at offset " + text(told.offset) + " on disk";
  }
  return {};
}

Violation StoresAgree::operator()(const Cluster& cluster, sim::NodeId changed) {
  constexpr std::uint64_t kEvery = 16;
  const Node& node = cluster.node(changed);
  if (node.applied == 0 || node.applied % kEvery != 0) return {};
  if (known_.try_emplace(node.applied, node.machine).first->second == node.machine) return {};
  return cluster.name(changed) + " has applied " + text(node.applied) +
         " records, and its store differs from another one's after the same";
}

// ---- liveness -------------------------------------------------------------------------------------------------------

Violation EverybodyInSync::operator()(const Cluster& cluster, sim::NodeId) {
  const PartitionState* p = partition_of(newest(cluster));
  if (p == nullptr || !p->leader || !cluster.up(*p->leader)) return "the partition has no leader";
  const Partition* leaders = cluster.node(*p->leader).copy();
  if (leaders == nullptr || leaders->state.leader_epoch != p->leader_epoch) return "the leader does not know yet that it leads";
  if (!goal_) goal_ = leaders->high_watermark;
  const std::optional<sim::NodeId> controller = cluster.node(*p->leader).broker.log.leader;
  for (const sim::NodeId id : p->replicas) {
    if (!cluster.up(id) || (id != *p->leader && !cluster.in_touch(id, *p->leader))) continue;
    // The controller fences a broker that it does not hear from, and this broker does not know who leads.
    if (controller && id != *controller && !cluster.in_touch(id, *controller)) continue;
    if (!has(p->isr, id)) return cluster.name(id) + " is not in the ISR, though it can reach its leader";
    if (cluster.node(id).applied >= *goal_) continue;
    return cluster.name(id) + " has applied records up to " + text(cluster.node(id).applied) + " only, though " + text(*goal_) +
           " are committed";
  }
  return {};
}

Violation InSyncStays::operator()(const Cluster& cluster, sim::NodeId changed) {
  calm_.look(cluster);
  const Metadata& known = cluster.node(changed).broker.metadata;
  const PartitionState* p = partition_of(known);
  if (p == nullptr || known.applied <= applied_) return {};
  applied_ = known.applied;
  const Brokers before = std::exchange(isr_, p->isr);
  if (!calm_.everywhere(cluster)) {
    removed_.clear();
    return {};
  }
  const bool smaller = std::any_of(before.begin(), before.end(), [&](sim::NodeId id) { return !has(isr_, id); });
  if (!smaller) return {};
  std::erase_if(removed_, [&](sim::Time at) { return cluster.now() - at > kWithin; });
  removed_.push_back(cluster.now());
  if (removed_.size() <= kMost) return {};
  return "a broker has left the ISR " + text(removed_.size()) + " times in " + to_text(kWithin) +
         ", though all brokers could work with each other";
}

std::uint64_t LagIsAwaited::looks_at(const Node& node) {
  const Partition* p = node.copy();
  return p == nullptr || p->state.leader != node.broker.self ? 0 : p->state.partition_epoch << 8U | p->asked.size();
}

Violation LagIsAwaited::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Partition* p = cluster.node(changed).copy();
  if (p == nullptr || p->state.leader != changed) return {};
  const auto [led, restarted] = led_.enter(cluster, changed);
  if (restarted || led.epoch != p->state.leader_epoch)
    led = {.epoch = p->state.leader_epoch, .since = cluster.now(), .isr = p->state.isr};
  std::erase_if(led.isr, [&](sim::NodeId id) { return !has(p->state.isr, id); });
  const sim::Duration limit = cluster.node(changed).broker.config.replica_lag_time_max;
  const sim::Duration leads = cluster.now() - led.since;
  if (p->asked.empty() || leads >= limit - limit / 20) return {};  // clocks are never exact
  for (const sim::NodeId id : led.isr) {
    if (std::any_of(p->asked.begin(), p->asked.end(), [&](const Member& m) { return m.broker == id; })) continue;
    return cluster.name(changed) + " wants to remove " + cluster.name(id) + " from the ISR, though it has led for only " +
           to_text(leads);
  }
  return {};
}

// Whether the leader reaches a controller that reaches a majority.
bool CommitsGoOn::may_change(const Cluster& cluster, sim::NodeId leader) {
  const auto members = cluster.members();
  const std::optional<sim::NodeId> controller = cluster.node(leader).broker.log.leader;
  if (!controller || !cluster.up(*controller) || !cluster.node(*controller).broker.log.leads) return false;
  const auto reached =
      std::count_if(members.begin(), members.end(), [&](sim::NodeId id) { return cluster.in_touch(id, *controller); });
  return cluster.in_touch(leader, *controller) && static_cast<std::size_t>(reached) > members.size() / 2;
}

// It looks every 50 ms. Twice the time, because the leader looks every half of it, and a request to the controller can be lost.
Violation CommitsGoOn::operator()(const Cluster& cluster, sim::NodeId) {
  if (cluster.now() - looked_ < 50_ms) return {};
  looked_ = cluster.now();
  const PartitionState* p = partition_of(newest(cluster));
  if (p == nullptr || !p->leader || !cluster.up(*p->leader) || cluster.node(*p->leader).copy() == nullptr) return {};
  const sim::NodeId leader = *p->leader;
  Brokers reached;
  for (const sim::NodeId id : p->replicas) {
    if (cluster.in_touch(id, leader)) reached.push_back(id);
  }
  const auto in_sync = std::count_if(reached.begin(), reached.end(), [&](sim::NodeId id) { return has(p->isr, id); });
  const bool calm = p->leader_epoch == epoch_ && reached == reached_ && may_change(cluster, leader);
  const std::uint64_t committed = cluster.node(leader).copy()->high_watermark;
  epoch_ = p->leader_epoch;
  reached_ = std::move(reached);
  if (!calm || static_cast<std::size_t>(in_sync) < p->least_isr() || committed >= goal_) {
    goal_ = log_of(cluster, leader).last();
    since_ = looked_;
    return {};
  }
  const Config& config = cluster.node(leader).broker.config;
  if (looked_ - since_ <= config.replica_lag_time_max * 2 + config.broker_heartbeat_interval * 2) return {};
  return cluster.name(leader) + " has not committed its record at offset " + text(goal_ - 1) + " for " + to_text(looked_ - since_) +
         ", though only a replica that lags can be in the way";
}

bool Decisions::fenced(sim::NodeId id) const {
  const auto at = newest_.brokers.find(id);
  return at == newest_.brokers.end() || at->second.fenced;
}

Violation Decisions::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Metadata& known = cluster.node(changed).broker.metadata;
  if (known.applied <= newest_.applied) return {};
  const Metadata old = std::exchange(newest_, known);
  const PartitionState* before = partition_of(old);
  const PartitionState* now = partition_of(newest_);
  if (before == nullptr || newest_.applied != old.applied + 1 || *before == *now) return {};
  switch (rule_) {
    case Rule::fenced_stay_out: return joined(cluster, *before, *now);
    case Rule::first_replica_leads: return elected(cluster, *before, *now);
    case Rule::eligible_kept: return forgotten(cluster, old, *before, *now);
  }
  return {};
}

Violation Decisions::joined(const Cluster& cluster, const PartitionState& before, const PartitionState& now) const {
  for (const sim::NodeId id : now.isr) {
    if (!has(before.isr, id) && fenced(id)) return cluster.name(id) + " has joined the ISR, though the controller has fenced it";
  }
  return {};
}

// If nobody in the ISR lives, an eligible replica leads, and is then the whole ISR.
Violation Decisions::elected(const Cluster& cluster, const PartitionState& before, const PartitionState& now) const {
  if (!now.leader || now.leader == before.leader || now.unclean_elections != before.unclean_elections) return {};
  const bool from_isr = has(before.isr, *now.leader);
  for (const sim::NodeId id : now.replicas) {
    if (id == *now.leader) return {};
    if (!fenced(id) && has(from_isr ? now.isr : now.elr, id))
      return cluster.name(*now.leader) + " is the new leader, though " + cluster.name(id) + " comes first among the replicas";
  }
  return {};
}

// Who restarts may have lost records. All others that had every committed record still have them.
Violation Decisions::forgotten(const Cluster& cluster, const Metadata& old, const PartitionState& before,
                               const PartitionState& now) const {
  const bool unclean = now.unclean_elections != before.unclean_elections;
  if (!now.rules.eligible_leader_replicas || now.isr.size() >= now.least_isr() || (unclean && now.rules.unclean_election))
    return {};
  for (const Brokers* all : {&before.isr, &before.elr}) {
    for (const sim::NodeId id : *all) {
      const auto registered = old.brokers.find(id);
      const bool restarted = registered != old.brokers.end() && registered->second.epoch != newest_.brokers.at(id).epoch;
      if (restarted || has(now.isr, id) || has(now.elr, id)) continue;
      return cluster.name(id) + " has all committed records, but the controller no longer knows that it may lead";
    }
  }
  return {};
}

Violation isr_is_alive(const Cluster& cluster, sim::NodeId) {
  const PartitionState* p = partition_of(newest(cluster));
  if (p == nullptr || !p->leader) return {};
  for (const sim::NodeId id : p->isr) {
    if (!cluster.up(id)) return cluster.name(id) + " is down, and still in the ISR";
    if (id == *p->leader || !cluster.up(*p->leader) || cluster.in_touch(id, *p->leader)) continue;
    // A link that loses messages can be good enough: then the leader has heard of it lately.
    const Node& leader = cluster.node(*p->leader);
    const Partition* copy = leader.copy();
    const auto heard = [&](const Follower& f) {
      return f.broker == id && f.caught_up &&
             cluster.steady_clock(*p->leader) - *f.caught_up < leader.broker.config.broker_session_timeout;
    };
    if (copy != nullptr && std::any_of(copy->followers.begin(), copy->followers.end(), heard)) continue;
    return cluster.name(id) + " is still in the ISR, though it cannot work with its leader " + cluster.name(*p->leader);
  }
  return {};
}

// ---- measures -------------------------------------------------------------------------------------------------------

void Series::operator()(const Cluster& cluster, sim::NodeId) {
  constexpr std::int64_t kStep = 100'000'000;
  while (static_cast<std::int64_t>(values_.size()) * kStep <= cluster.now().ns) values_.emplace_back(figure_(cluster));
}

std::int64_t isr_size(const Cluster& cluster) {
  const PartitionState* p = partition_of(newest(cluster));
  return p == nullptr ? 0 : static_cast<std::int64_t>(p->isr.size());
}

std::int64_t largest_lag(const Cluster& cluster) {
  std::uint64_t longest = 0;
  std::uint64_t shortest = ~std::uint64_t{0};
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id) || cluster.node(id).copy() == nullptr) continue;
    longest = std::max(longest, log_of(cluster, id).last());
    shortest = std::min(shortest, log_of(cluster, id).last());
  }
  return static_cast<std::int64_t>(longest - std::min(longest, shortest));
}

std::int64_t unclean_elections(const Cluster& cluster) {
  const PartitionState* p = partition_of(newest(cluster));
  return p == nullptr ? 0 : static_cast<std::int64_t>(p->unclean_elections);
}

}  // namespace protocols::isr
