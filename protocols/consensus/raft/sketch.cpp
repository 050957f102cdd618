#include "protocols/consensus/raft/sketch.hpp"

#include <algorithm>
#include <functional>
#include <vector>

#include "protocols/parts/kv/gauges.hpp"

namespace protocols::raft {

using sim::check::Sketch;

namespace {

Sketch::Log sketched_log(const sim::check::Cluster<Node>& cluster, sim::NodeId id) {
  const Node& node = cluster.node(id);
  const sim::CowLog<Entry>& entries = cluster.log<Entry>(id, Node::kLog);
  Sketch::Log out{.node = id, .snapshot = node.base_index, .committed = node.commit_index};
  for (std::uint64_t i = std::max(entries.first(), node.base_index + 1); i <= entries.last(); ++i) out.add(i, entries.at(i).term);
  return out;
}

/// The members, and the servers that the operator has retired but that still run.
std::vector<sim::NodeId> sketched_servers(const sim::check::Cluster<Node>& cluster) {
  std::vector<sim::NodeId> out(cluster.members().begin(), cluster.members().end());
  const sim::Directory& directory = cluster.view().directory();
  const std::uint32_t system = directory.system_of[index(out.front())];
  if (directory.systems[system].begun == out.size()) return out;
  for (std::uint32_t i = 0; i < directory.system_of.size(); ++i) {
    const sim::NodeId id{i};
    if (directory.system_of[i] != system || has(cluster.members(), id)) continue;
    if (cluster.up(id) && cluster.other<Node>(id) != nullptr) out.push_back(id);
  }
  return out;
}

/// The configuration of the server that knows most. A removed server may never learn that it was removed.
const Members& newest_configuration(const sim::check::Cluster<Node>& cluster, const std::vector<sim::NodeId>& servers) {
  const auto knowledge = [&](sim::NodeId id) { return std::pair(cluster.node(id).commit_index, cluster.node(id).members.index); };
  return cluster.node(std::ranges::max(servers, {}, knowledge)).members;
}

void draw_non_voters(const sim::check::Cluster<Node>& cluster, const std::vector<sim::NodeId>& servers, Sketch& out) {
  const Members& newest = newest_configuration(cluster, servers);
  if (newest.voters.empty()) return;
  for (const sim::NodeId id : servers) {
    // A leader that removes itself leads until that is committed (§4.2.2).
    if (newest.votes(id) || cluster.node(id).role != Role::follower) continue;
    out.roles.push_back({.node = id, .name = has(cluster.members(), id) ? "learner" : "removed"});
  }
}

void draw_votes(const sim::check::Cluster<Node>& cluster, sim::NodeId id, Sketch& out) {
  if (!cluster.up(id)) return;
  const Node& node = cluster.node(id);
  const std::size_t voters = node.members.voters.empty() ? cluster.members().size() : node.members.voters.size();
  // A joint configuration needs two majorities.
  const std::size_t needed = node.members.outgoing.empty() ? voters / 2 + 1 : 0;
  if (!node.pre_votes.empty()) {
    out.tallies.push_back({.node = id, .what = "pre-votes", .from = node.pre_votes, .needed = needed});
  } else if (node.role == Role::candidate) {
    out.tallies.push_back({.node = id, .what = "votes", .from = node.votes, .needed = needed});
  }
}

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  if (cluster.members().empty()) return;
  const std::vector<sim::NodeId> servers = sketched_servers(cluster);
  draw_non_voters(cluster, servers, out);
  if (out.wants_logs) {
    for (const sim::NodeId id : servers) out.logs.push_back(sketched_log(cluster, id));
    for (const sim::NodeId id : servers) draw_votes(cluster, id, out);
  }

  // A log that another system has opened leaves the charts to that system.
  if (cluster.founders(servers.front()).empty()) return;
  kv::gauge_members(cluster, "commit index", std::mem_fn(&Node::commit_index), out);
  kv::gauge_members(cluster, "term", std::mem_fn(&Node::term), out);
}

}  // namespace protocols::raft
