#include "protocols/gossip/swim/claims.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "protocols/gossip/swim/detection_claims.hpp"

namespace protocols::swim {

namespace {

std::string text(std::uint64_t n) { return std::to_string(n); }

std::string text(Status status, std::uint64_t incarnation) {
  return sim::enum_name(status) + " at incarnation " + text(incarnation);
}

}  // namespace

Violation IncarnationOrder::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const std::uint32_t me = index(changed) - index(cluster.members().front());
  if (me >= held_.size()) held_.resize(std::max<std::size_t>(cluster.members().size(), me + std::size_t{1}));
  auto& held = held_[me];
  held.resize(node.members.size());
  return changes_.each(cluster, changed, [&](std::uint32_t place, bool fresh) -> Violation {
    const Member& m = node.members[place];
    const std::uint64_t now = std::uint64_t{m.incarnation} * 4 + static_cast<std::uint64_t>(m.status);
    const std::uint64_t before = std::exchange(held[place], now);
    if (fresh || now >= before) return {};
    return cluster.name(changed) + " held " + cluster.name(cluster.members()[place]) + " " +
           text(static_cast<Status>(before % 4), before / 4) + " and now holds it " + text(m.status, m.incarnation) +
           ", which is older";
  });
}

Violation IncarnationsAreOwn::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  highest_.resize(cluster.members().size());
  return changes_.each(cluster, changed, [&](std::uint32_t place, bool) -> Violation {
    const Member& m = node.members[place];
    const sim::NodeId member = cluster.members()[place];
    if (member == changed) {
      highest_[place] = std::max(highest_[place], std::uint64_t{m.incarnation} + 1);
    } else if (m.incarnation > 0 && m.incarnation + std::uint64_t{1} > highest_[place]) {
      return cluster.name(changed) + " holds " + cluster.name(member) + " " + text(m.status, m.incarnation) + ", but " +
             cluster.name(member) + " itself never had an incarnation above " +
             text(highest_[place] == 0 ? 0 : highest_[place] - 1);
    }
    return {};
  });
}

Violation syncs_only_suspect(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  bool synced = false;
  for ([[maybe_unused]] const Synced& it : cluster.told<Synced>()) synced = true;
  if (!synced || node.config.suspicion_mult == 0) return {};
  for (const Learned& learned : cluster.told<Learned>()) {
    const Member& member = node.members[learned.place];
    if (member.status != Status::dead) continue;
    return cluster.name(changed) + " takes " + cluster.name(member.node) + " for dead after a sync, and gives it no time to refute";
  }
  return {};
}

// An answer to its own probe in the same event makes its health better again.
Violation RefutingIsBadHealth::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Seen before = std::exchange(seen_[changed], {node.health, node.probe.open});
  std::uint64_t refuted = 0;
  for (const Tally& tally : cluster.told<Tally>()) refuted += tally.refutations;
  const bool answered = before.probing && !node.probe.open;
  if (refuted == 0 || answered || node.health > before.health || node.health + 1 >= node.config.health_max) return {};
  return cluster.name(changed) + " refutes a suspicion, but trusts its own health as much as before";
}

bool declared_a_death(const Cluster& cluster) {
  for (const Tally& tally : cluster.told<Tally>()) {
    if (tally.deaths > 0) return true;
  }
  return false;
}

bool false_positive(const Cluster& cluster, sim::NodeId changed) {
  if (!declared_a_death(cluster)) return false;
  const Node& node = cluster.node(changed);
  for (const Learned& learned : cluster.told<Learned>()) {
    if (node.members[learned.place].status == Status::dead && cluster.up(cluster.members()[learned.place])) return true;
  }
  return false;
}

bool EveryoneHolds::wrong(const Cluster& cluster, std::size_t pair) const {
  const auto members = cluster.members();
  const sim::NodeId observer = members[pair / members.size()];
  const sim::NodeId observed = members[pair % members.size()];
  if (!cluster.up(observer) || cluster.up(observed) != up_) return false;
  const Node& node = cluster.node(observer);
  if (node.members.empty()) return true;  // restarted in this instant: start() comes next
  const Status held = node.members[pair % members.size()].status;
  const bool is_wrong = up_ && cluster.at_rest() && !has_settled_ ? held != Status::alive : (held == Status::dead) == up_;
  return is_wrong && cluster.in_touch(observer, up_ ? observed : observer);
}

Violation EveryoneHolds::operator()(const Cluster& cluster, sim::NodeId) {
  const std::size_t pairs = cluster.members().size() * cluster.members().size();
  // In a large group somebody is always suspected. So after the end of the run, each pair must only be right once.
  if (!cluster.at_rest()) right_ = 0;
  for (; right_ < pairs && !wrong(cluster, pair_); ++right_) pair_ = (pair_ + 1) % pairs;
  if (right_ == pairs) {
    right_ = 0;
    has_settled_ = cluster.at_rest();
    return {};
  }
  const sim::NodeId observer = cluster.members()[pair_ / cluster.members().size()];
  const std::size_t place = pair_ % cluster.members().size();
  if (cluster.node(observer).members.empty()) return cluster.name(observer) + " has not started again";
  const Member& held = cluster.node(observer).members[place];
  return cluster.name(observer) + " holds " + cluster.name(cluster.members()[place]) + " " + text(held.status, held.incarnation) +
         ", but it is " + (up_ ? "up" : "down");
}

Violation AsksDirectlyFirst::operator()(const Cluster& cluster, sim::NodeId changed) {
  const sim::Duration timeout = cluster.node(changed).config.probe_timeout;
  const sim::Duration waited = cluster.now() - began_[changed];
  if (!cluster.told<AskedOthers>().empty() && waited * 2 < timeout) {
    return cluster.name(changed) + " asks others to probe a member after " + to_text(waited) + ", and probe_timeout is " +
           to_text(timeout);
  }
  for (const Tally& tally : cluster.told<Tally>()) {
    if (tally.probes > 0) began_[changed] = cluster.now();
  }
  return {};
}

}  // namespace protocols::swim
