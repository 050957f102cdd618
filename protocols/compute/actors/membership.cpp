#include "protocols/compute/actors/membership.hpp"

#include <algorithm>

namespace protocols::actors {

namespace {

/// More than half, or half with the oldest node, as in Pekko's keep-majority.
template <class Agrees>
bool majority(sim::Ctx& ctx, const Agrees& agrees) {
  const auto all = ctx.peers();
  const auto twice = 2 * static_cast<std::size_t>(std::count_if(all.begin(), all.end(), agrees));
  return twice > all.size() || (twice == all.size() && twice > 0 && agrees(all.front()));
}

bool has_downed(const std::map<NodeId, std::uint64_t>& down, NodeId node, std::uint64_t epoch) {
  const auto found = down.find(node);
  return found != down.end() && found->second >= epoch;
}

}  // namespace

void Membership::start(sim::Ctx& ctx) {
  promises = ctx.saved<Promises>();
  next_epoch(ctx);
  for (const NodeId id : ctx.peers()) {
    if (id != ctx.self()) peers[id].heard = ctx.steady_now();
  }
}

void Membership::next_epoch(sim::Ctx& ctx) {
  // The clock keeps epochs apart even if the disk is lost.
  promises.epoch = std::max(promises.epoch + 1, static_cast<std::uint64_t>(ctx.steady_now().ns / (1_ms).ns));
  ctx.save(promises);
  active = false;
  for (auto& [id, peer] : peers) peer.lease = {};
}

void Membership::hear(sim::Ctx& ctx, const Config& config, NodeId from, const Beat& beat) {
  Peer& peer = peers[from];
  peer.beat = beat;
  peer.heard = ctx.steady_now();
  peer.reachable = true;
  if (beat.echo) peer.lease = std::max(peer.lease, *beat.echo + config.unreachable_after);
}

Beat Membership::beat_for(sim::Ctx& ctx, NodeId to) const {
  Beat out{.sent = ctx.steady_now(), .epoch = promises.epoch, .active = active, .down = promises.down};
  const Beat& theirs = peers.at(to).beat;
  if (theirs.epoch != 0 && !has_downed(promises.down, to, theirs.epoch)) out.echo = theirs.sent;
  return out;
}

bool Membership::has_lease(sim::Ctx& ctx, const Config& config) const {
  if (config.downing != Downing::keep_majority) return true;
  const Time now = ctx.steady_now();
  return majority(ctx, [&](NodeId id) { return id == ctx.self() || (peers.contains(id) && now < peers.at(id).lease); });
}

void Membership::suspect(sim::Ctx& ctx, const Config& config, const Home& home) {
  const auto peer = peers.find(home.node);
  if (config.downing == Downing::none || !active || peer == peers.end()) return;
  // Silence says nothing about the other node while this one was cut off itself.
  const Duration silence = ctx.steady_now() - std::max(peer->second.heard, active_since);
  if (silence < config.unreachable_after + config.down_margin || has_downed(promises.down, home.node, home.epoch)) return;
  promises.down[home.node] = home.epoch;
  ctx.save(promises);
  ctx.note("downs " + ctx.name_of(home.node));
  ctx.mark("node-downed");
}

bool Membership::gone(sim::Ctx& ctx, const Config& config, const Home& home) const {
  if (home.node == ctx.self()) return promises.epoch > home.epoch;
  if (peers.contains(home.node) && peers.at(home.node).beat.epoch > home.epoch) return true;
  const auto says_so = [&](NodeId id) {
    if (id == ctx.self()) return has_downed(promises.down, home.node, home.epoch);
    return peers.contains(id) && has_downed(peers.at(id).beat.down, home.node, home.epoch);
  };
  return config.downing == Downing::timeout ? says_so(ctx.self()) : majority(ctx, says_so);
}

bool Membership::reachable(NodeId node) const {
  const auto peer = peers.find(node);
  return peer == peers.end() || peer->second.reachable;
}

std::map<NodeId, std::uint64_t> Membership::hosts(NodeId self) const {
  std::map<NodeId, std::uint64_t> out;
  if (active) out[self] = promises.epoch;
  for (const auto& [id, peer] : peers) {
    if (peer.reachable && peer.beat.active && !has_downed(promises.down, id, peer.beat.epoch)) out[id] = peer.beat.epoch;
  }
  return out;
}

}  // namespace protocols::actors
