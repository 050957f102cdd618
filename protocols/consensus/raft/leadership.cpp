#include "protocols/consensus/raft/leadership.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "protocols/consensus/raft/electorate.hpp"

namespace protocols::raft {

Violation OnlyVotersLead::operator()(const Cluster& cluster, sim::NodeId changed) {
  constexpr std::uint32_t kLastHeartbeats = 2;  // they may tell the others of the commit
  const Node& node = cluster.node(changed);
  if (node.role != Role::leader) return {};
  Seen& seen = seen_[changed];
  const Members& own = node.members;
  if (seen.term != node.term) {
    seen = {.term = node.term};
    if (is_eligible(cluster, changed, node.term)) return {};
    return cluster.name(changed) + " was elected leader of term " + std::to_string(node.term) + ", but " +
           (has(own.learners, changed) ? "is a learner" : "is no voter") + " in its configuration " + cluster.text(own);
  }
  if (own.voters.empty() || own.votes(changed) || cluster.told<Heartbeat>().empty()) return {};
  // A new leader knows what is committed only after an entry of its own. A transfer is a way to step down, and has its own bound.
  const bool removed = std::max(own.index, node.noop_index) <= node.commit_index;
  if (!removed || node.successor || cluster.members().empty()) return {};
  ++seen.heartbeats;
  if (seen.heartbeats <= kLastHeartbeats) return {};
  return cluster.name(changed) + " still leads term " + std::to_string(node.term) + ", though it has committed the configuration " +
         cluster.text(own) + ", in which it is no voter";
}

Violation TransferEnds::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  Transfer& transfer = transfers_[changed];
  if (node.role != Role::leader || !node.successor) {
    transfer = {};
    return {};
  }
  if (transfer.term != node.term || !cluster.told<TransferAsked>().empty())
    transfer = {.term = node.term, .began = cluster.now(), .began_by_its_clock = cluster.steady_clock(changed)};
  if (cluster.told<Heartbeat>().empty()) return {};
  const sim::Duration lasted = cluster.now() - transfer.began;
  const sim::Duration measured = cluster.steady_clock(changed) - transfer.began_by_its_clock;
  const bool overdue = std::min(lasted, measured) > node.config.election_timeout_max * 2;
  const bool was_overdue = std::exchange(transfer.overdue, overdue);
  if (!was_overdue) return {};
  return cluster.name(changed) + " has been handing over to " + cluster.name(*node.successor) + " for " + to_text(lasted) +
         " and refuses writes, but should give up after " + to_text(node.config.election_timeout_max);
}

}  // namespace protocols::raft
