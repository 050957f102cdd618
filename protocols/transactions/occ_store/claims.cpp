#include "protocols/transactions/occ_store/claims.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace protocols::occ_store {

// Entries are applied in order, so an entry beyond all decided ones is new. Skipped entries hold no transaction.
Violation SameDecisions::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Decided& decided : cluster.told<Decided>()) {
    while (first_.last() < decided.index) first_.append({decided.committed, changed});
    const First& first = first_.at(decided.index);
    if (first.committed == decided.committed) continue;
    const auto verdict = [](bool committed) { return committed ? " committed" : " aborted"; };
    return cluster.name(changed) + verdict(decided.committed) + " the transaction of entry " + std::to_string(decided.index) +
           ", " + cluster.name(first.by) + verdict(first.committed) + " it";
  }
  return {};
}

// The first server that applies an entry tells so first. A commit that is in the log again is not judged again.
Violation AbortNeedsConflict::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Decided& d : cluster.told<Decided>()) {
    if (d.index <= last_) continue;
    last_ = d.index;
    if (std::exchange(asked_[d.client], std::max(asked_[d.client], d.sequence)) >= d.sequence) continue;
    const auto stale = [&](const Key& key) {
      const auto row = written_.find(key);
      return row != written_.end() && row->second > d.snapshot;
    };
    if (!d.committed && std::none_of(d.reads.begin(), d.reads.end(), stale))
      return cluster.name(changed) + " aborted the transaction of entry " + std::to_string(d.index) +
             ", but no row that it has read has changed since entry " + std::to_string(d.snapshot);
    if (!d.committed) continue;
    for (const Key& key : d.writes) written_[key] = d.index;
  }
  return {};
}

Violation LateIsNotDecided::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Decided& d : cluster.told<Decided>()) {
    if (d.index <= last_) continue;
    last_ = d.index;
    const std::uint64_t before = std::exchange(newest_[d.client], d.sequence);
    if (before <= d.sequence) continue;
    return cluster.name(changed) + " decides about transaction " + std::to_string(d.sequence) + " of " + cluster.name(d.client) +
           ", though transaction " + std::to_string(before) + " of this client was decided before";
  }
  return {};
}

Violation SnapshotsAreKept::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Machine& machine = cluster.node(changed).machine;
  for (const Decided& d : cluster.told<Decided>()) {
    for (const Key& key : d.writes) {
      const auto row = machine.tables->rows.find(key);
      const auto wrote = [&](const Version& v) { return v.index == d.index; };  // not if it is aborted, or a repetition
      if (row == machine.tables->rows.end() || std::none_of(row->second.rbegin(), row->second.rend(), wrote)) continue;
      std::vector<std::uint64_t>& written = written_[key];
      if (written.empty() || written.back() < d.index) written.push_back(d.index);
      if (row->second.back().index != d.index) continue;  // old versions are forgotten when a new one is written
      // The oldest snapshot reads the newest version that is not younger than itself.
      const std::uint64_t oldest = d.index - std::min(d.index, cluster.node(changed).config.snapshot_window);
      const auto after = std::upper_bound(written.begin(), written.end(), oldest);
      const std::uint64_t needed = after == written.begin() ? *after : *std::prev(after);
      if (row->second.front().index <= needed) continue;
      return cluster.name(changed) + " has forgotten the version of a row that entry " + std::to_string(needed) +
             " has written, but a snapshot of entry " + std::to_string(std::max(oldest, needed)) + " still needs it";
    }
  }
  return {};
}

Violation OpenIsTold::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  Leads& server = servers_.of(cluster, changed);
  for (const Proposes& told : cluster.told<Proposes>()) server.open[told.client] = told.sequence;
  std::erase_if(server.open, [&](const auto& it) {
    const Done* last = node.machine.last_of(it.first);
    return last != nullptr && last->sequence >= it.second;
  });
  if (!std::exchange(server.leads, node.log.leads) || node.log.leads) return {};
  for (const Replies& told : cluster.told<Replies>()) server.open.erase(told.client);
  if (server.open.empty()) return {};
  const auto& [client, sequence] = *server.open.begin();
  return cluster.name(changed) + " no longer leads, and does not say so to " + cluster.name(client) +
         ", which waits for the outcome of transaction " + std::to_string(sequence);
}

Violation leader_exists(const Cluster& cluster, sim::NodeId) {
  const auto members = cluster.members();
  for (const sim::NodeId id : members) {
    const log::Handle& own = cluster.node(id).log;
    if (!cluster.up(id) || !own.leads) continue;
    const auto follows = [&](sim::NodeId other) { return cluster.up(other) && cluster.node(other).log.epoch == own.epoch; };
    if (static_cast<std::size_t>(std::count_if(members.begin(), members.end(), follows)) > members.size() / 2) return {};
  }
  return "no server leads a term that a majority is in";
}

}  // namespace protocols::occ_store
