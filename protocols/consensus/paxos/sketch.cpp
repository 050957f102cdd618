#include "protocols/consensus/paxos/sketch.hpp"

#include <functional>

#include "protocols/parts/kv/gauges.hpp"

namespace protocols::paxos {

using sim::check::Sketch;

namespace {

Sketch::Log sketched_votes(const Node& node, sim::NodeId id) {
  Sketch::Log out{.node = id, .snapshot = node.base_index, .committed = node.commit_index};
  for (std::uint64_t slot = node.base_index + 1; slot <= node.last(); ++slot) {
    const Ballot& ballot = node.vote(slot).ballot;
    if (!ballot.none()) out.add(slot, ballot.round);
  }
  return out;
}

void draw_promises(const sim::check::Cluster<Node>& cluster, sim::NodeId id, Sketch& out) {
  if (!cluster.up(id)) return;
  const Node& node = cluster.node(id);
  const std::size_t needed = node.quorums(cluster.members().size()).phase1;
  if (!node.pre_votes.empty()) {
    out.tallies.push_back({.node = id, .what = "pre-votes", .from = node.pre_votes, .needed = needed});
  } else if (node.role == Role::candidate) {
    out.tallies.push_back({.node = id, .what = "promises", .from = node.own.promisers, .needed = needed});
  }
}

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  if (cluster.members().empty()) return;
  if (out.wants_logs) {
    for (const sim::NodeId id : cluster.members()) out.logs.push_back(sketched_votes(cluster.node(id), id));
    for (const sim::NodeId id : cluster.members()) draw_promises(cluster, id, out);
  }

  // A log that another system has opened leaves the charts to that system.
  if (cluster.founders(cluster.members().front()).empty()) return;
  const auto round = [](const Node& node) { return node.promised.round; };
  kv::gauge_members(cluster, "chosen slots", std::mem_fn(&Node::commit_index), out);
  kv::gauge_members(cluster, "promised round", round, out);
}

}  // namespace protocols::paxos
