#include "protocols/consensus/raft/electorate.hpp"

#include <algorithm>
#include <utility>

namespace protocols::raft {

namespace {

// The term and the index of a server's last entry. They order logs as votes do (§3.6.1).
std::pair<std::uint64_t, std::uint64_t> end_of_log(const Cluster& cluster, sim::NodeId id) {
  const Node& node = cluster.node(id);
  const sim::CowLog<Entry>& log = cluster.log<Entry>(id, Node::kLog);
  if (log.empty() || log.last() <= node.base_index) return {node.base_term, node.base_index};
  return {log.at(log.last()).term, log.last()};
}

// The newest configuration of a server with an index below `end`, from a term before `term`.
Members configuration_before(const Cluster& cluster, sim::NodeId id, std::uint64_t end, std::uint64_t term) {
  const Node& node = cluster.node(id);
  const sim::CowLog<Entry>& log = cluster.log<Entry>(id, Node::kLog);
  for (std::uint64_t i = std::min(end - 1, log.last()); i > node.base_index && i >= log.first(); --i) {
    const Members* found = log.at(i).command.as<Members>();
    if (found != nullptr && log.at(i).term < term) return *found;
  }
  return node.base_members.index > 0 ? node.base_members : Members::of(cluster.founders(id), node.config.learners);
}

// Whether a member still counts on the vote of a retired server that it cannot work with. Claims about clients see only the faults
// of members.
bool misses_retired_voter(const Cluster& cluster, sim::NodeId member) {
  const Members& own = cluster.node(member).members;
  const auto missed = [&](sim::NodeId id) { return !has(cluster.members(), id) && !cluster.in_touch(member, id); };
  return std::ranges::any_of(own.voters, missed) || std::ranges::any_of(own.outgoing, missed);
}

// The atlas keeps the data of a majority of all servers. If the operator has made learners of some, the voters that have lost no
// entries may be too few to elect the leader who would repair the others.
bool too_few_intact_voters(const Cluster& cluster, sim::NodeId member) {
  const Node& node = cluster.node(member);
  if (node.config.learners == 0 || node.members.voters.empty()) return false;
  return !node.members.is_quorum([&](sim::NodeId id) { return cluster.node(id).repair_until == 0; });
}

}  // namespace

void ServerList::add(sim::NodeId id) {
  if (std::ranges::binary_search(members_, id) || has(with_retired_, id)) return;
  if (with_retired_.empty()) with_retired_.assign(members_.begin(), members_.end());
  with_retired_.push_back(id);
}

ServerList Electorate::servers(const Cluster& cluster) {
  const auto members = cluster.members();
  ServerList out(members);
  if (members.empty()) return out;
  const bool as_founded = std::ranges::equal(members, cluster.founders(members.front()));
  const Node* previous = nullptr;
  for (std::size_t i = 0; i < out.size(); ++i) {  // NOLINT(modernize-loop-convert): it grows
    const Node& node = cluster.node(out.begin()[i]);
    if (as_founded && node.members.index == 0) continue;  // it knows only the founders
    // Most servers agree, and a large system must not pay for each pair.
    const Node* const before = std::exchange(previous, &node);
    if (node.leader && (before == nullptr || before->leader != node.leader)) out.add(*node.leader);
    if (node.members.voters.empty() || (before != nullptr && node.members.same_as(before->members))) continue;
    for (const sim::NodeId id : node.members.voters) out.add(id);
    for (const sim::NodeId id : node.members.outgoing) out.add(id);
  }
  return out;
}

bool Electorate::feeds(const Cluster& cluster, sim::NodeId leader, sim::NodeId id) {
  const Members& own = cluster.node(leader).members;
  return own.voters.empty() || own.votes(id) || has(own.learners, id);
}

bool Electorate::can_elect(const Cluster& cluster, const std::vector<sim::NodeId>& electors) {
  return std::ranges::any_of(electors, [&](sim::NodeId candidate) {
    const auto would_vote = [&](sim::NodeId id) {
      return has(electors, id) && end_of_log(cluster, id) <= end_of_log(cluster, candidate);
    };
    return is_quorum(cluster, candidate, would_vote) && is_eligible(cluster, candidate, cluster.node(candidate).term + 1);
  });
}

bool is_eligible(const Cluster& cluster, sim::NodeId id, std::uint64_t term) {
  if (cluster.founders(id).empty()) return true;  // in a group that nodes join, all vote
  const Members newest = configuration_before(cluster, id, UINT64_MAX, term);
  if (newest.votes(id)) return true;
  return newest.index > cluster.node(id).commit_index && configuration_before(cluster, id, newest.index, term).votes(id);
}

bool OperatorsExcuse::holds(const Cluster& cluster) {
  const auto members = cluster.members();
  Signs now{.members = members.size(), .newest = members.back(), .invited_in = seen_ ? seen_->invited_in : 0};
  for (const sim::NodeId id : Electorate::servers(cluster)) {
    const Node& node = cluster.node(id);
    if (node.invited) now.invited_in = std::max(now.invited_in, node.term);
    if (node.role != Role::leader || !cluster.up(id)) continue;
    if (node.successor) now.successor = node.successor;
    if (!has(members, id)) now.retired_leads = true;
  }
  const bool acted = seen_ && *seen_ != now;
  seen_ = now;
  const bool changed = !std::ranges::equal(members, cluster.founders(members.front()));
  const bool faulty = changed && std::ranges::any_of(members, [&](sim::NodeId id) { return misses_retired_voter(cluster, id); });
  const bool damaged = std::ranges::any_of(members, [&](sim::NodeId id) { return too_few_intact_voters(cluster, id); });
  if (acted || faulty || damaged) until_ = cluster.now() + kExcused;
  return cluster.now() < until_;
}

}  // namespace protocols::raft
