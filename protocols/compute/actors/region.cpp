// The region: it routes letters to the homes of shards, and hosts the entities of its own.
#include <algorithm>

#include "protocols/compute/actors/node.hpp"

namespace protocols::actors {

EntityKey Node::key_of(Ref id) const { return {static_cast<std::uint32_t>(id.uid % config.shards), id}; }

// ---- routing --------------------------------------------------------------------------------------------------------

bool Node::hosts(const sim::Ctx& ctx, std::uint32_t shard, std::uint64_t since) const {
  const auto found = region.table.homes.find(shard);
  if (found == region.table.homes.end() || region.released.contains(shard)) return false;
  const Home& home = found->second;
  return home.node == ctx.self() && home.epoch == membership.promises.epoch && home.since == since;
}

const Home* Node::usable_home(const sim::Ctx& ctx, std::uint32_t shard) const {
  const auto found = region.table.homes.find(shard);
  if (found == region.table.homes.end() || found->second.leaving != 0) return nullptr;
  const Home& home = found->second;
  if (home.node == ctx.self()) return hosts(ctx, shard, home.since) ? &home : nullptr;
  const auto peer = membership.peers.find(home.node);
  return peer != membership.peers.end() && peer->second.reachable && peer->second.beat.epoch <= home.epoch ? &home : nullptr;
}

void Node::route(sim::Ctx& ctx, Ref to, Letter&& letter) {
  const std::uint32_t shard = key_of(to).first;
  const bool first = !region.buffers.contains(shard);
  const Home* home = first ? usable_home(ctx, shard) : nullptr;
  if (home != nullptr) return send_home(ctx, *home, to, std::move(letter));
  BUG(no_buffering) return;
  if (region.buffered >= config.buffer) return bury(ctx, to, letter, Dead::buffer_full);
  region.buffers[shard].push_back({to, std::move(letter)});
  ++region.buffered;
  if (!first) return;
  if (region.table.homes.contains(shard)) return ctx.mark("buffered-for-a-move");
  send_beats(ctx);
  coordinate(ctx);
}

void Node::send_home(sim::Ctx& ctx, const Home& home, Ref to, Letter&& letter) {
  if (home.node == ctx.self()) return host(ctx, to, home.since, std::move(letter));
  // The home must know of its shard before the letter arrives.
  if (links[home.node].told < home.since) {
    ctx.send_on(connection_to(ctx, home.node), region.table);
    links[home.node].told = region.table.version;
  }
  transmit(ctx, home.node, {.to = to, .letter = std::move(letter), .since = home.since});
}

void Node::host(sim::Ctx& ctx, Ref to, std::uint64_t since, Letter&& letter) {
  const EntityKey key = key_of(to);
  if (!hosts(ctx, key.first, since)) return bury(ctx, to, letter, Dead::shard_moved);
  if (!region.kinds.contains(to.slot)) return bury(ctx, to, letter, Dead::no_actor);
  if (!region.entities.contains(key)) {
    const Behaviour& first = region.kinds.at(to.slot);
    const std::uint32_t slot = create(ctx, first, kNobody, {});
    cells[slot].name = ctx.share(sim::Text{kebab(first->type().name) + "-" + std::to_string(to.uid)});
    cells[slot].entity = true;
    extras[slot].entity = to;
    region.entities[key] = {.slot = slot, .since = since, .used = ctx.steady_now()};
    recover(ctx, slot);
  }
  letter.routed = true;
  enqueue(ctx, region.entities.at(key).slot, std::move(letter));
}

// ---- the table ------------------------------------------------------------------------------------------------------

void Node::on(sim::Ctx& ctx, NodeId from, const Table& table) {
  const Event event(*this, ctx);
  const bool from_journal = !membership.peers.contains(from);
  if (table.version <= region.table.version) return;
  region.table = table;
  region.swapping = false;
  if (from_journal) ctx.broadcast(table);
  follow_table(ctx);
  if (!wanted().empty()) send_beats(ctx);
  coordinate(ctx);
}

// Does what the table demands of this node. It may run any number of times.
void Node::follow_table(sim::Ctx& ctx) {
  const auto& homes = region.table.homes;
  std::erase_if(region.released,
                [&](const auto& it) { return !homes.contains(it.first) || homes.at(it.first).since != it.second; });
  std::erase_if(region.leaving, [&](const auto& it) {
    return !homes.contains(it.first) || homes.at(it.first).leaving == 0 || !hosts(ctx, it.first, homes.at(it.first).since);
  });
  std::vector<std::uint32_t> homeless;
  for (const auto& [key, it] : region.entities) {
    bool stays = hosts(ctx, key.first, it.since);
    BUG(released_before_stopped) stays = stays || it.passivating;
    if (!stays) homeless.push_back(it.slot);
  }
  for (const std::uint32_t slot : homeless) end(ctx, slot, Why::shutdown);

  std::set<NodeId> old_homes;
  for (const auto& [shard, home] : homes) {
    if (home.leaving == 0) continue;
    if (hosts(ctx, shard, home.since)) region.leaving.emplace(shard, ctx.steady_now());
    if (home.node != ctx.self() && membership.reachable(home.node)) old_homes.insert(home.node);
  }
  for (const NodeId node : old_homes) ctx.send_on(connection_to(ctx, node), Flushed{region.table.version});

  for (auto next = region.buffers.begin(); next != region.buffers.end();) {
    const auto buffer = next++;
    const Home* home = usable_home(ctx, buffer->first);
    if (home == nullptr) continue;
    region.buffered -= static_cast<std::uint32_t>(buffer->second.size());
    for (Addressed& it : buffer->second) send_home(ctx, *home, it.to, std::move(it.letter));
    region.buffers.erase(buffer);
  }
}

// ---- hand-off and passivation ---------------------------------------------------------------------------------------

void Node::on(sim::Ctx& ctx, NodeId from, const Flushed& flushed) {
  const Event event(*this, ctx);
  links[from].flushed = std::max(links[from].flushed, flushed.version);
}

void Node::hand_off(sim::Ctx& ctx) {
  const std::size_t before = region.leaving.size();
  for (auto next = region.leaving.begin(); next != region.leaving.end();) {
    const auto leaving = next++;
    const std::uint32_t shard = leaving->first;
    const Home home = region.table.homes.at(shard);
    const bool overdue = ctx.steady_now() - leaving->second >= config.hand_off_timeout;
    const bool flushed = std::all_of(membership.peers.begin(), membership.peers.end(), [&](const auto& peer) {
      return !peer.second.reachable || links[peer.first].flushed >= home.leaving;
    });
    if (!flushed && !overdue) continue;
    const auto first = [&] { return region.entities.lower_bound({shard, Ref{.slot = 0}}); };
    for (auto at = first(); at != region.entities.end() && at->first.first == shard;) {
      Entity& it = (at++)->second;
      it.passivating = true;
      overdue ? end(ctx, it.slot, Why::shutdown) : passivate_if_idle(ctx, it.slot);
    }
    bool empty = first() == region.entities.end() || first()->first.first != shard;
    BUG(released_before_stopped) empty = true;
    if (!empty) continue;
    region.released[shard] = home.since;
    region.leaving.erase(leaving);
    ctx.note("hands off shard " + std::to_string(shard));
    ctx.mark("shard-handed-off");
  }
  if (region.leaving.size() == before) return;
  send_beats(ctx);
  coordinate(ctx);
}

// The test and the end are one step, so no letter can arrive between them.
void Node::passivate_if_idle(sim::Ctx& ctx, std::uint32_t slot) {
  const Cell& cell = cells[slot];
  if (!entity_in(slot).passivating || !cell.started || cell.paused || cell.journaling || !cell.mailbox.empty()) return;
  if (extras.at(slot).stash.empty()) end(ctx, slot, Why::normal);
}

void Node::tend_entities(sim::Ctx& ctx) {
  for (auto next = region.entities.begin(); next != region.entities.end();) {
    Entity& it = (next++)->second;
    if (it.request) to_journal(ctx, it.request);
    if (config.passivate_after == Duration{} || it.passivating || ctx.steady_now() - it.used < config.passivate_after) continue;
    it.passivating = true;
    ctx.mark("passivated");
    passivate_if_idle(ctx, it.slot);
  }
}

// ---- the journal ----------------------------------------------------------------------------------------------------

void Node::to_journal(sim::Ctx& ctx, Payload request) const {
  const auto journal = ctx.members(config.journal);
  if (!journal.empty()) ctx.send(journal.front(), std::move(request));
}

Entity* Node::awaiting(Ref id, std::uint64_t ticket) {
  const auto found = region.entities.find(key_of(id));
  if (found == region.entities.end() || !found->second.request || found->second.ticket != ticket) return nullptr;
  cells[found->second.slot].journaling = false;
  found->second.request = {};
  return &found->second;
}

void Node::recover(sim::Ctx& ctx, std::uint32_t slot) {
  Entity& it = entity_in(slot);
  it.ticket = next_number();
  it.request = ctx.share(Recover{extras.at(slot).entity, it.ticket});
  cells[slot].journaling = true;
  to_journal(ctx, it.request);
}

void Node::on(sim::Ctx& ctx, NodeId, const Recovered& recovered) {
  const Event event(*this, ctx);
  Entity* it = awaiting(recovered.entity, recovered.ticket);
  if (it == nullptr) return;
  Behaviour& behaviour = cells[it->slot].behaviour;
  if (recovered.snapshot) behaviour = recovered.snapshot;
  for (const Payload& past : recovered.events) {
    ctx.expect("library-used-rightly", behaviour->apply(past),
               [&] { return (name_of(it->slot) + " cannot recover: its Events do not list ").append(past.name()); });
  }
  it->length = recovered.length;
  if (it->length > 0) ctx.mark("recovered");
  say(ctx, it->slot, "recovers, events: ", std::to_string(it->length));
  births.push_back(it->slot);
}

void Node::append(sim::Ctx& ctx, std::uint32_t slot, std::vector<Payload> events) {
  Entity& it = entity_in(slot);
  const std::uint64_t before = std::exchange(it.length, it.length + events.size());
  const bool snapshot = config.snapshot_every != 0 && before / config.snapshot_every != it.length / config.snapshot_every;
  it.ticket = next_number();
  it.request = ctx.share(Append{.entity = extras.at(slot).entity,
                                .writer = ctx.self(),
                                .ticket = it.ticket,
                                .length = before,
                                .events = std::move(events),
                                .snapshot = snapshot ? cells[slot].behaviour : Behaviour()});
  cells[slot].journaling = true;
  to_journal(ctx, it.request);
}

void Node::on(sim::Ctx& ctx, NodeId, const Appended& appended) {
  const Event event(*this, ctx);
  Entity* it = awaiting(appended.entity, appended.ticket);
  if (it == nullptr) return;
  const std::uint32_t slot = it->slot;
  if (!appended.accepted) {
    say(ctx, slot, "fails: another writer was first at the journal");
    return exits(ctx, slot, Why::failed);
  }
  say(ctx, slot, "is journaled");
  for (Addressed& held : std::exchange(it->held, {})) dispatch(ctx, held.to, std::move(held.letter));
  schedule(slot);
  passivate_if_idle(ctx, slot);
}

}  // namespace protocols::actors
