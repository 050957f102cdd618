#include "protocols/eventual/crdt/claims.hpp"

#include <algorithm>

#include "sim/check/no_evidence.hpp"

namespace protocols::crdt {

Violation StrongConvergence::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Replica& replica = cluster.node(changed);
  ledger_.look(cluster, changed);
  if (watch_.look(cluster, changed) == ChangeWatch::Change::none) return {};
  const std::uint64_t value = replica.state.value_digest();
  const Shown& shown = shown_.try_emplace(ledger_.digest_of(replica.known), Shown{value, changed, cluster.now()}).first->second;
  if (shown.value == value) return {};
  const Replica& other = cluster.node(shown.by);
  std::string what = cluster.name(changed) + " shows " + replica.state.value_json() + "; " + cluster.name(shown.by);
  what += ", which knew the same edits at " + to_text(shown.at) + ", showed ";
  return what + (other.known == replica.known ? other.state.value_json() : "something else");
}

Violation SpecifiedValue::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Replica& replica = cluster.node(changed);
  ledger_.look(cluster, changed);
  const auto change = watch_.look(cluster, changed);
  if (change == ChangeWatch::Change::none) return {};
  Counted& counted = counted_[changed];
  const bool anew = change == ChangeWatch::Change::restarted || !counted.known.within(replica.known);
  if (anew || !counted.model) counted = {{}, fresh_};
  std::vector<const Edited*> news;
  for (const auto& [writer, n] : replica.known.counts) {
    for (std::uint64_t i = counted.known.of(writer) + 1; i <= n; ++i) {
      if (ledger_.has({writer, i})) news.push_back(&ledger_.at({writer, i}));
    }
  }
  counted.known = replica.known;
  if (Wrong wrong = counted.model(news, replica.state)) return cluster.name(changed) + " " + *wrong;
  return {};
}

Violation KnownGrows::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Replica& replica = cluster.node(changed);
  const bool edited = edits_.look(cluster, changed);
  const auto change = watch_.look(cluster, changed);
  if (change == ChangeWatch::Change::none && !edited) return {};
  const VersionVector before = std::exchange(known_[changed], replica.known);
  if (change == ChangeWatch::Change::restarted) return {};
  const auto now = [&] { return "knows " + cluster.text(replica.known.counts) + " now, and knew " + cluster.text(before.counts); };
  if (!before.within(replica.known)) return cluster.name(changed) + " forgets edits: it " + now();
  if (!edited) return {};
  VersionVector expected = before;
  expected.raise(replica.id, before.of(replica.id) + 1);
  if (expected == replica.known) return {};
  return cluster.name(changed) + " does not count the edit of its user as its next: it " + now();
}

Violation UniqueIds::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Replica& replica = cluster.node(changed);
  if (watch_.look(cluster, changed) == ChangeWatch::Change::none) return {};
  if (const Dot dot = ledger_.look(cluster, changed); dot.n != 0 && told_.has(dot)) {
    return cluster.name(changed) + " gives a new edit the id " + cluster.text(dot) +
           ", under which others know one that it has lost";
  }
  for (const auto& [writer, n] : replica.known.counts) {
    if (writer.node != changed) told_.raise(writer, n);
  }
  return {};
}

namespace {

/// Whether a replica lacks some of these edits, and not only because it is cut off from those that have them.
bool is_owed_edits(const Cluster& cluster, sim::NodeId id, const VersionVector& edits) {
  const VersionVector& known = cluster.node(id).known;
  if (edits.within(known)) return false;
  const auto is_cut_off = [&](sim::NodeId other) { return cluster.up(other) && !cluster.in_touch(id, other); };
  if (std::ranges::none_of(cluster.members(), is_cut_off)) return true;
  return std::ranges::any_of(cluster.members(), [&](sim::NodeId other) {
    if (!cluster.up(other) || is_cut_off(other)) return false;
    VersionVector offered = edits;
    offered.meet(cluster.node(other).known);
    return !offered.within(known);
  });
}

std::uint64_t missing_edits(const Cluster& cluster, const VersionVector& edits) {
  std::uint64_t out = 0;
  for (const sim::NodeId id : cluster.members()) {
    for (const auto& [writer, count] : edits.counts) out += count - std::min(count, cluster.node(id).known.of(writer));
  }
  return out;
}

}  // namespace

Violation ReplicasAgree::operator()(const Cluster& cluster, sim::NodeId /*changed*/) {
  bool& has_target = cluster.at_rest() ? has_last_edits_ : begun_;
  if (!has_target) {
    has_target = true;
    // If a replica is down, it is unknown which of its edits its disk has.
    for (const sim::NodeId id : cluster.members()) {
      if (cluster.up(id)) target_.join(cluster.node(id).known);
    }
  }
  if (cluster.at_rest() && target_.counts.empty()) {
    has_target = false;
    return sim::check::no_evidence("nobody has made an edit");
  }
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id) || !is_owed_edits(cluster, id, target_)) continue;
    cluster.report_backlog([&] { return missing_edits(cluster, target_); });
    return cluster.name(id) + " lacks edits that others know";
  }
  return {};
}

Violation repairs_needed(const Cluster& cluster, sim::NodeId changed) {
  const Replica& replica = cluster.node(changed);
  for (const Repaired& repaired : cluster.told<Repaired>()) {
    bool has_singles = false;
    if (replica.config.style == Style::op) {
      const auto heard = replica.heard.find(repaired.to);
      has_singles = heard != replica.heard.end() && replica.base.within(heard->second);
    } else if (const auto peer = replica.peers.find(repaired.to); peer != replica.peers.end() && peer->second.heard) {
      const std::uint64_t acknowledged = peer->second.acknowledged;
      if (acknowledged == replica.sequence)
        return cluster.name(changed) + " sends changes to " + cluster.name(repaired.to) + ", which has confirmed all of them";
      has_singles = acknowledged > 0 && acknowledged + replica.deltas.size() >= replica.sequence;
    }
    if (repaired.whole && has_singles)
      return cluster.name(changed) + " sends its whole state to " + cluster.name(repaired.to) +
             ", though it still has each change that is missing there";
  }
  return {};
}

Violation StableForgotten::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Replica& replica = cluster.node(changed);
  if (replica.config.style != Style::op) return {};
  const bool same_state = watch_.look(cluster, changed) == ChangeWatch::Change::none;
  if (!same_state) had_[changed].join(replica.known);
  if (base_[changed] == replica.base) return {};
  const VersionVector before = std::exchange(base_[changed], replica.base);
  if (!same_state) return {};  // it got a whole state, without single operations
  for (const auto& [writer, n] : replica.base.counts) {
    if (n <= before.of(writer)) continue;
    for (const sim::NodeId id : cluster.members()) {
      if (had_[id].of(writer) < n)
        return cluster.name(changed) + " forgets the operation " + cluster.text(Dot{writer, n}) + ", which " + cluster.name(id) +
               " has never had";
    }
  }
  return {};
}

Violation ChangesLast::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Replica& replica = cluster.node(changed);
  if (replica.config.style != Style::delta) return {};
  for (const auto& [source, until] : replica.joined) {
    std::uint64_t& joined = joined_[source][changed];
    joined = std::max(joined, until);
  }
  const std::uint64_t forgotten = replica.sequence - replica.deltas.size();
  const auto [seen, restarted] = seen_.enter(cluster, changed);
  const Seen before = std::exchange(seen, {replica.id, forgotten});
  const bool same = before.id == replica.id && !restarted;
  if (!same || forgotten <= before.forgotten || replica.deltas.size() >= replica.config.delta_buffer) return {};
  for (const sim::NodeId id : cluster.members()) {
    if (id == changed || joined_[replica.id][id] >= forgotten) continue;
    return cluster.name(changed) + " forgets its change " + std::to_string(forgotten) + ", which " + cluster.name(id) +
           " has never had";
  }
  return {};
}

void EveryoneForgets::note_kept(const Cluster& cluster) {
  operations_ = {};
  for (const sim::NodeId id : cluster.members()) {
    const Replica& replica = cluster.node(id);
    operations_.join(replica.known);
    for (const LoggedOp& op : replica.waiting) operations_.raise(op.dot.replica, op.dot.n);
    deltas_[id] = {replica.id, replica.sequence};
  }
}

bool EveryoneForgets::still_keeps(const Cluster& cluster, sim::NodeId id) const {
  const Replica& replica = cluster.node(id);
  const auto noted = [&](const LoggedOp& op) { return operations_.has(op.dot); };
  if (std::ranges::any_of(replica.ops, noted) || std::ranges::any_of(replica.waiting, noted)) return true;
  const auto last = deltas_.find(id);
  if (replica.deltas.empty() || last == deltas_.end() || last->second.id != replica.id) return false;
  return replica.sequence - replica.deltas.size() < last->second.number;
}

bool EveryoneForgets::operator()(const Cluster& cluster, sim::NodeId /*changed*/) {
  if (!waits_) note_kept(cluster);
  // A replica that is down or cut off confirms nothing, so the others must keep their edits for it.
  const auto members = cluster.members();
  const auto keeper = std::ranges::find_if(members, [&](sim::NodeId id) { return still_keeps(cluster, id); });
  waits_ = keeper != members.end() &&
           std::ranges::all_of(members, [&](sim::NodeId id) { return cluster.up(id) && cluster.in_touch(*keeper, id); });
  return !waits_;
}

bool Reborn::operator()(const Cluster& cluster, sim::NodeId changed) {
  std::optional<ReplicaId>& id = ids_[changed];
  const ReplicaId& now = cluster.node(changed).id;
  const bool another = id && *id != now && now.incarnation != 0 && id->incarnation != 0;
  id = now;
  return another;
}

}  // namespace protocols::crdt
