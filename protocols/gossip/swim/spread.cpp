// The spread of news: on every packet, by gossip beside the probes, and by full syncs (SWIM §4.1, memberlist).
#include <algorithm>
#include <utility>

#include "protocols/gossip/swim/node.hpp"

namespace protocols::swim {

namespace {
bool sooner(const Broadcast& a, const Broadcast& b) {
  return a.transmits != b.transmits ? a.transmits < b.transmits : a.number > b.number;
}

/// Whether it is what tell_if_dead() sends.
bool tells_of_own_death(const Gossip& gossip, sim::NodeId receiver) {
  return gossip.updates.size() == 1 && gossip.updates.front().member == receiver && gossip.updates.front().status == Status::dead;
}
}  // namespace

// Newer news about a member replaces older news.
void Node::broadcast(sim::Ctx& ctx, const Update& update) {
  BUG(death_not_spread) {
    if (update.status == Status::dead) return;
  }
  std::erase_if(queue, [&](const Broadcast& b) { return b.update.member == update.member; });
  queue.insert(queue.begin(), Broadcast{update, 0, ++broadcasts});
  arm_gossip(ctx);
}

// The updates for the next packet: the least often sent first, as many as fit beside `taken` others. Each is sent only a limited
// number of times in all.
std::vector<Update> Node::ride(sim::Ctx& ctx, std::uint32_t taken) {
  std::size_t room = (config.packet_bytes - kHeaderBytes) / config.update_bytes;
  BUG(packet_overflows) room = queue.size() + taken;
  const std::size_t count = std::min(queue.size(), room - std::min<std::size_t>(room, taken));
  std::vector<Update> out;
  const auto packet = static_cast<std::uint32_t>(kHeaderBytes + (count + taken) * config.update_bytes);
  ctx.expect("packet-bound", packet <= config.packet_bytes);
  if (count + taken > 0) ctx.tell(Tally{.updates_sent = count + taken, .packet_bytes = packet});
  if (count == 0) return out;
  out.reserve(count + taken);
  const auto end = queue.begin() + static_cast<std::ptrdiff_t>(count);
  for (auto b = queue.begin(); b != end; ++b) {
    out.push_back(b->update);
    ++b->transmits;
  }
  std::inplace_merge(queue.begin(), end, queue.end(), sooner);
  std::uint32_t most = limit();
  BUG(sent_for_ever) most = ~std::uint32_t{0};
  BUG(dropped_early) most /= 3;
  while (!queue.empty() && queue.back().transmits >= most) queue.pop_back();
  ctx.expect("transmit-limit", queue.empty() || queue.back().transmits < limit());
  return out;
}

// The gossip timer runs only while there are updates to send.
void Node::arm_gossip(sim::Ctx& ctx) {
  if (gossiping || config.gossip_interval <= sim::Duration{}) return;
  gossiping = true;
  sim::Duration interval = config.gossip_interval;
  BUG(gossips_too_often) interval = interval / 10;
  ctx.set_timer(GossipDue{}, interval);
}

void Node::on(sim::Ctx& ctx, const GossipDue&) {
  gossiping = false;
  if (queue.empty()) return;
  ctx.tell(Gossips{});
  const auto to = pick(ctx, config.gossip_nodes, [&](std::uint32_t place) {
    const Member& m = members[place];
    BUG(dead_told_for_ever) return true;
    return m.status != Status::dead || ctx.steady_now() - m.since <= config.gossip_to_dead;  // it may be alive and refute
  });
  for (const std::uint32_t place : to) {
    if (!queue.empty() && members[place].status == Status::dead) {
      ctx.mark("gossip-to-dead");
      ctx.expect("dead-left-alone", ctx.steady_now() - members[place].since <= config.gossip_to_dead);
    }
    if (!queue.empty()) ctx.send(at(ctx, place), Gossip{ride(ctx)});
  }
  if (!queue.empty()) arm_gossip(ctx);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Gossip& gossip) {
  const bool news = learn(ctx, gossip.updates);
  if (news) ctx.mark("news-by-gossip");
  // Two members that hold each other dead would tell each other so without end. memberlist answers no gossip at all.
  bool is_echo = !news && tells_of_own_death(gossip, ctx.self());
  BUG(death_notices_echo) is_echo = false;
  if (!is_echo) tell_if_dead(ctx, from);
}

// Members that are held dead get neither probes nor gossip. But a member that sends a message is alive, and may not know that it
// is held dead. Its refutation was sent a limited number of times, and this member may have missed it. So it tells the sender.
void Node::tell_if_dead(sim::Ctx& ctx, sim::NodeId from) {
  const std::uint32_t place = place_of(ctx, from);
  if (members[place].status != Status::dead) return;
  ctx.mark("dead-told");
  ctx.send(from, Gossip{{state_of(ctx, place)}});
}

// ---- everything at once ---------------------------------------------------------------------------------------------

void Node::sync_with(sim::Ctx& ctx, std::uint32_t place, bool reply) const {
  Sync sync{reply, {}, joining == 0};
  sync.states.reserve(members.size());
  for (std::uint32_t i = 0; i < members.size(); ++i) sync.states.push_back(state_of(ctx, i));
  ctx.send(at(ctx, place), std::move(sync));
}

// It asks once per period until a member answers, because only others know its state before the restart. Another member that has
// just started knows no more than it does. So it continues after such an answer, but not forever: in a new group nobody knows
// anything.
void Node::join(sim::Ctx& ctx) {
  ctx.set_timer(SyncDue{}, config.probe_interval);
  const auto to = pick(ctx, 1, [](std::uint32_t) { return true; });
  if (!to.empty()) sync_with(ctx, to.front(), false);
}

void Node::on(sim::Ctx& ctx, const SyncDue&) {
  if (joining > 0) {
    join(ctx);
    return;
  }
  // memberlist syncs over a stream, which repeats lost data. Here, a sync without an answer is followed by another after a
  // period, with another member.
  const auto to = pick(ctx, 1, [&](std::uint32_t place) { return members[place].status == Status::alive; });
  syncing = !to.empty();
  ctx.set_timer(SyncDue{}, syncing ? config.probe_interval : sync_scale(config.sync_interval, members.size()));
  if (syncing) sync_with(ctx, to.front(), false);
}

// A member that the sender holds dead is only suspected here, so that it can refute. News about this member itself is refuted.
void Node::on(sim::Ctx& ctx, sim::NodeId from, const Sync& sync) {
  bool news = false;
  ctx.tell(Synced{});
  for (Update update : sync.states) {
    update.from = ctx.self();
    if (update.member != ctx.self() && update.status == Status::dead && config.suspicion_mult > 0) update.status = Status::suspect;
    news |= apply(ctx, update);
  }
  if (news) ctx.mark("news-by-sync");
  if (!sync.reply) {
    sync_with(ctx, place_of(ctx, from), true);
    return;
  }
  const sim::Duration interval = sync_scale(config.sync_interval, members.size());
  const bool joined = joining > 0;
  if (joined) joining = sync.joined ? 0 : joining - 1;
  if (joining > 0) return;
  if (!std::exchange(syncing, false) && !joined) return;
  ctx.set_timer(SyncDue{}, joined && config.stagger ? ctx.jitter({}, interval) : interval);
}

// Members that are held dead get neither probes nor gossip, so some member must try them at intervals. As in Serf (serf.go,
// reconnect), each live member tries with probability dead / live, so the group makes about one try per dead member.
void Node::on(sim::Ctx& ctx, const ReconnectDue&) {
  BUG(reconnects_stop) {
    if (dead == 0) return;
  }
  ctx.set_timer(ReconnectDue{}, config.reconnect_interval);
  if (dead == 0) return;
  const std::uint64_t live = std::max<std::uint64_t>(1, members.size() - dead);
  if (ctx.stream("members").below(live) >= dead) return;
  std::uint64_t skip = ctx.stream("members").below(dead);
  for (std::uint32_t place = 0; place < members.size(); ++place) {
    if (members[place].status != Status::dead || skip-- > 0) continue;
    ctx.mark("reconnected");
    sync_with(ctx, place, false);
    return;
  }
}

}  // namespace protocols::swim
