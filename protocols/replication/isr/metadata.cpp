#include "protocols/replication/isr/metadata.hpp"

#include <algorithm>

namespace protocols::isr {
namespace {

Brokers without(Brokers brokers, sim::NodeId id) {
  std::erase(brokers, id);
  return brokers;
}

// KIP-966: below min.insync.replicas nothing is committed. So who was in sync when the ISR fell below it stays eligible.
Brokers eligible_after(const PartitionState& now, const IsrChange& change, Mutant mutant) {
  bool needed = now.rules.eligible_leader_replicas && change.isr.size() < now.least_isr();
  BUG(eligible_forgotten) needed = needed && change.isr.empty();
  if (!needed) return {};
  Brokers out = now.elr;
  out.insert(out.end(), now.isr.begin(), now.isr.end());
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  std::erase_if(out, [&](sim::NodeId id) { return has(change.isr, id); });
  UNLESS_BUG(lost_tail_eligible) std::erase_if(out, [&](sim::NodeId id) { return has(change.lost, id); });
  return out;
}

struct Elected {
  std::optional<sim::NodeId> leader;
  bool unclean = false;
};

// The present leader stays if it can. Otherwise the first replica that has all committed records, in the order of the replicas.
Elected elect(const PartitionState& now, const PartitionState& next, const Brokers& alive, Mutant mutant) {
  const auto can_lead = [&](sim::NodeId id) {
    return has(alive, id) && (has(next.isr, id) || (next.isr.empty() && has(next.elr, id)));
  };
  if (now.leader && can_lead(*now.leader)) return {now.leader};
  Brokers order = now.replicas;
  BUG(last_replica_leads) std::reverse(order.begin(), order.end());
  const auto clean = std::find_if(order.begin(), order.end(), can_lead);
  if (clean != order.end()) return {*clean};
  if (next.isr.empty() && next.elr.empty() && now.last_leader && has(alive, *now.last_leader)) return {now.last_leader, true};
  // If all replicas restart before the first election, none is eligible. But there is no record yet that one could lack.
  const bool is_unused = now.leader_epoch == 0 && !now.leader && next.isr.empty() && next.elr.empty();
  if (!now.rules.unclean_election && !is_unused) return {};
  const auto any = std::find_if(now.replicas.begin(), now.replicas.end(), [&](sim::NodeId id) { return has(alive, id); });
  return any == now.replicas.end() ? Elected{} : Elected{*any, true};
}

}  // namespace

PartitionState changed(const PartitionState& now, IsrChange change, Mutant mutant) {
  PartitionState next = now;
  next.elr = eligible_after(now, change, mutant);
  next.isr = std::move(change.isr);
  const Elected elected = elect(now, next, change.alive, mutant);
  if (elected.leader != now.leader) {
    next.leader = elected.leader;
    ++next.leader_epoch;
    if (elected.unclean) {
      next.isr = {*elected.leader};
      next.elr.clear();
      ++next.unclean_elections;
    } else if (elected.leader && has(next.elr, *elected.leader)) {
      next.isr = {*elected.leader};
      std::erase(next.elr, *elected.leader);
    }
    next.last_leader = elected.leader ? std::nullopt : now.leader;
  }
  // Without eligible replicas, the last one in sync stays in the ISR, so that it can lead again.
  if (next.isr.empty() && !now.rules.eligible_leader_replicas) next.isr = now.isr;
  if (next != now) ++next.partition_epoch;
  return next;
}

// ---- the controller's log -------------------------------------------------------------------------------------------

Brokers Metadata::alive() const {
  Brokers out;
  for (const auto& [id, registration] : brokers) {
    if (!registration.fenced) out.push_back(id);
  }
  return out;
}

bool Metadata::eligible(const Member& member) const {
  const auto at = brokers.find(member.broker);
  if (at == brokers.end()) return false;
  BUG(fenced_joins) return at->second.epoch == member.epoch;
  BUG(old_epoch_joins) return !at->second.fenced;
  return !at->second.fenced && at->second.epoch == member.epoch;
}

void Metadata::leave(sim::NodeId broker, bool lost) {
  for (auto& [id, p] : partitions) {
    if (!has(p.isr, broker) && !(lost && has(p.elr, broker))) continue;
    p = changed(p, {.isr = without(p.isr, broker), .lost = lost ? Brokers{broker} : Brokers(), .alive = without(alive(), broker)},
                mutant);
  }
}

void Metadata::apply(const CreatePartition& command) {
  PartitionState p{.replicas = command.replicas, .isr = command.replicas, .rules = command.rules};
  p = changed(p, {.isr = p.isr, .lost = {}, .alive = alive()});
  partitions.emplace(command.partition, std::move(p));
}

// A broker that restarts without a clean shutdown may have lost the end of its log (KIP-966). Its first start loses nothing.
void Metadata::apply(const RegisterBroker& command) {
  Registration& r = brokers[command.broker];
  if (command.incarnation == r.incarnation) return;
  const bool restarted = r.incarnation != 0;
  r = {.incarnation = command.incarnation, .epoch = applied, .fenced = true};
  if (restarted) leave(command.broker, true);
}

void Metadata::apply(const FenceBroker& command) {
  Registration& r = brokers[command.broker];
  if (command.epoch != r.epoch || command.fenced == r.fenced) return;
  r.fenced = command.fenced;
  if (r.fenced) return leave(command.broker, false);
  for (auto& [id, p] : partitions) {
    if (!p.leader) p = changed(p, {.isr = p.isr, .lost = {}, .alive = alive()}, mutant);
  }
}

// A refused change counts as a change: the partition's epoch rises. So its leader learns that it is refused, and a late copy of the
// request is refused too.
void Metadata::apply(const AlterPartition& command) {
  const auto at = partitions.find(command.partition);
  if (at == partitions.end() || command.isr.empty()) return;
  PartitionState& p = at->second;
  bool current = command.leader_epoch == p.leader_epoch && command.partition_epoch == p.partition_epoch;
  BUG(old_change_accepted) current = true;
  if (!current || p.leader != command.isr.front().broker) return;
  Brokers isr;
  for (const Member& member : command.isr) {
    const bool stays = member.epoch == 0 && has(p.isr, member.broker);
    if (stays || eligible(member)) isr.push_back(member.broker);
  }
  if (isr.size() < command.isr.size()) {
    UNLESS_BUG(refusal_not_counted) ++p.partition_epoch;
  } else {
    p = changed(p, {.isr = std::move(isr), .lost = {}, .alive = alive()}, mutant);
  }
}

}  // namespace protocols::isr
