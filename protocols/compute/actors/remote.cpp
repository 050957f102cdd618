// Other nodes: one connection to each, heartbeats, and what follows when one is lost.
#include "protocols/compute/actors/node.hpp"

namespace protocols::actors {

const sim::tcp::Connection& Node::connection_to(sim::Ctx& ctx, NodeId node) {
  Link& link = links[node];
  if (!link.connection) link.connection = ctx.connect(node);
  return *link.connection;
}

void Node::transmit(sim::Ctx& ctx, NodeId node, Remote remote) {
  if (!membership.reachable(node)) return bury(ctx, remote.to, remote.letter, Dead::unreachable);
  ++counts.departed;
  const sim::tcp::Connection& connection = connection_to(ctx, node);
  remote.link = connection.number;
  BUG(unordered_transport) return ctx.send(node, std::move(remote));
  ctx.send_on(connection, std::move(remote));
}

void Node::on(sim::Ctx& ctx, NodeId from, const Remote& remote) {
  const Event event(*this, ctx);
  ++counts.arrived;
  // What a closed connection still delivers could be older than what the next one has delivered.
  std::uint64_t& newest = links[from].newest;
  if (remote.link < newest) return bury(ctx, remote.to, remote.letter, Dead::too_late);
  newest = remote.link;
  if (remote.to.is_entity()) return host(ctx, remote.to, remote.since, Letter(remote.letter));
  deliver(ctx, remote.to, Letter(remote.letter));
}

// Signals may have been lost, so all watches between the two nodes end, as in Erlang.
void Node::lose(sim::Ctx& ctx, NodeId node) {
  Link& link = links[node];
  if (link.connection) ctx.close(*std::exchange(link.connection, std::nullopt));
  link.told = 0;
  for (const auto& [slot, extra] : extras) {
    for (const Ref other : extra.watching) {
      if (other.node == node) notify(ctx, slot, ctx.share(Terminated{other, Why::no_connection}), Kind::signal);
    }
  }
}

// It may be the first event after a pause that has outlasted the lease.
void Node::on(sim::Ctx& ctx, NodeId, const sim::tcp::Connected&) { const Event event(*this, ctx); }

void Node::on(sim::Ctx& ctx, NodeId, const sim::tcp::Disconnected& end) {
  const Event event(*this, ctx);
  const NodeId other = end.connection.other_end(ctx.self());
  if (links[other].connection != end.connection) return;
  links[other].connection.reset();
  ++links[other].losses;
  lose(ctx, other);
}

// ---- heartbeats -----------------------------------------------------------------------------------------------------

void Node::on(sim::Ctx& ctx, const Tick&) {
  const Event event(*this, ctx);
  ctx.set_timer(Tick{}, config.heartbeat);
  for (auto& [id, peer] : membership.peers) {
    if (!peer.reachable || ctx.steady_now() - peer.heard < config.unreachable_after) continue;
    peer.reachable = false;
    ctx.note(ctx.name_of(id) + " is unreachable");
    ++links[id].losses;
    lose(ctx, id);
  }
  for (const auto& [shard, home] : region.table.homes) membership.suspect(ctx, config, home);
  tend_entities(ctx);
  follow_table(ctx);
  region.swapping = false;
  coordinate(ctx);
  send_beats(ctx);
}

void Node::send_beats(sim::Ctx& ctx) {
  for (const auto& [id, peer] : membership.peers) {
    Beat beat = membership.beat_for(ctx, id);
    beat.session = (life << 32U) + links[id].losses;
    beat.version = region.table.version;
    beat.wanted = wanted();
    beat.released = region.released;
    ctx.send(id, std::move(beat));
  }
}

void Node::on(sim::Ctx& ctx, NodeId from, const Beat& beat) {
  const Event event(*this, ctx);
  const Beat before = membership.peers[from].beat;
  if (before.epoch != 0 && beat.sent < before.sent) return;
  if (before.epoch != 0 && beat.session != before.session) lose(ctx, from);
  if (beat.down.contains(ctx.self()) && beat.down.at(ctx.self()) >= membership.promises.epoch) rejoin(ctx);
  membership.hear(ctx, config, from, beat);
  if (config.journal.empty()) return;
  check_lease(ctx);
  if (beat.epoch != before.epoch) send_beats(ctx);  // it waits for an echo
  if (beat.version < region.table.version) ctx.send(from, region.table);
  coordinate(ctx);
}

void Node::check_lease(sim::Ctx& ctx) {
  if (config.journal.empty()) return;
  bool holds = membership.has_lease(ctx, config);
  BUG(minority_keeps_running) holds = holds || membership.active;
  if (holds == membership.active) return;
  if (!holds) return rejoin(ctx);
  membership.active = true;
  membership.active_since = ctx.steady_now();
  send_beats(ctx);
}

void Node::rejoin(sim::Ctx& ctx) {
  ctx.note("gives up its shards");
  ctx.mark("shards-given-up");
  membership.next_epoch(ctx);
  region.coordinator = false;
  follow_table(ctx);
}

}  // namespace protocols::actors
