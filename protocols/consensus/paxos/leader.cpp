// The leader's side of phase 2 (PMMC: commanders), and the rule for choosing a slot.
#include <algorithm>
#include <utility>

#include "protocols/consensus/paxos/node.hpp"

namespace protocols::paxos {

void Node::propose(sim::Ctx& ctx, const sim::Payload& command) {
  const std::uint64_t slot = last() + 1;
  ctx.expect("window-is-kept", slot <= commit_index + config.max_in_flight);
  accept(ctx, slot, promised, command);
  ctx.send(ctx.self(), Persisted{.ballot = promised, .slot = slot, .round = own.read_round});
}

void Node::replicate(sim::Ctx& ctx, bool heartbeat) {
  Batch batch;
  for (std::size_t i = 0; i < own.progress.size(); ++i) {
    if (ctx.peers()[i] != ctx.self()) send_next(ctx, i, heartbeat, batch);
  }
}

// Sends a peer the next slots, if there are any and there is room for them. A heartbeat is always sent. True if slots were sent.
bool Node::send_next(sim::Ctx& ctx, std::size_t peer, bool heartbeat, Batch& batch) {
  Progress& p = own.progress[peer];
  std::uint64_t count = 0;
  if (p.heard && p.match < base_index) {
    // The first slot that it needs is only in the snapshot.
    if (ctx.steady_now() >= p.resend) {
      p.resend = ctx.steady_now() + config.snapshot_resend;
      ctx.send_at_once(ctx.peers()[peer], InstallSnapshot{ctx.saved<Snapshot>()});
    }
  } else {
    p.next = std::max({p.next, p.match + 1, base_index + 1});
    p.floor = std::max(p.floor, p.match);
    const std::uint64_t in_flight = p.next - 1 - std::min(p.floor, p.next - 1);
    const std::uint64_t room = in_flight < config.max_in_flight ? config.max_in_flight - in_flight : 0;
    std::uint64_t most = config.max_entries_per_append;
    BUG(messages_unlimited) most = room;
    if (room > 0 && ctx.maybe("short-accept")) most = 1;
    count = std::min({room, most, last() + 1 - std::min(p.next, last() + 1)});
  }
  if (count == 0 && !heartbeat) return false;
  send_slots(ctx, peer, p.next, count, batch);
  p.next += count;
  return count > 0;
}

// The message does not wait for the disk, because it says nothing about this server's own votes.
void Node::send_slots(sim::Ctx& ctx, std::size_t peer, std::uint64_t first, std::uint64_t count, Batch& batch) const {
  if (!batch.message || batch.first != first || batch.count != count) {
    Accept message{promised, first, {}, commit_index, own.read_round};
    message.commands.reserve(count);
    for (std::uint64_t slot = first; slot < first + count; ++slot) message.commands.push_back(vote(slot).command);
    batch = {first, count, ctx.share(std::move(message))};
  }
  ctx.send_at_once(ctx.peers()[peer], batch.message);
}

void Node::on(sim::Ctx& ctx, const HeartbeatTimeout&) {
  if (role != Role::leader || rests(ctx)) return;
  if (config.reads == ReadMode::lease) next_round(ctx);
  for (Progress& p : own.progress) {
    p.filled = false;
    p.rewound = false;
  }
  replicate(ctx, true);
  ctx.tell(Heartbeat{promised});
  BUG(heartbeats_too_often) return ctx.set_timer(HeartbeatTimeout{}, config.heartbeat_interval / 10);
  ctx.set_timer(HeartbeatTimeout{}, config.heartbeat_interval);
}

// ---- what comes back ------------------------------------------------------------------------------------------------

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Persisted& persisted) {
  if (role != Role::leader || persisted.ballot != promised) return;
  Progress& p = own.progress[place_of(ctx, from)];
  p.match = std::max(p.match, persisted.slot);
  own.disk_round = std::max(own.disk_round, persisted.round);
  advance_commit(ctx);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Accepted& accepted) {
  if (role != Role::leader || accepted.ballot != promised || accepted.match > last()) return;
  const std::size_t peer = place_of(ctx, from);
  Progress& p = own.progress[peer];
  p.heard = true;
  if (accepted.read_round > p.acked_round) {
    p.acked_round = accepted.read_round;
    renew_lease(ctx);
    finish_reads(ctx);
  }
  if (note_votes(p, accepted)) advance_commit(ctx);
  if (p.match + 1 < accepted.first && p.match == accepted.match && !p.filled) fill_gaps(ctx, peer, accepted.first);
  Batch batch;
  while (send_next(ctx, peer, false, batch)) {
  }
}

// Slots are chosen one by one: a vote counts even if an earlier one is missing. True if there was a new vote.
bool Node::note_votes(Progress& p, const Accepted& accepted) const {
  const std::uint64_t before = p.match;
  const std::size_t known = p.beyond.size();
  for (std::uint64_t slot = std::max(accepted.first, p.match + 1); slot < accepted.first + accepted.count; ++slot) {
    const auto at = std::lower_bound(p.beyond.begin(), p.beyond.end(), slot);
    if (at == p.beyond.end() || *at != slot) p.beyond.insert(at, slot);
  }
  const bool more = p.beyond.size() > known;
  p.match = std::max(p.match, accepted.match);
  auto done = p.beyond.begin();
  while (done != p.beyond.end() && *done <= p.match + 1) p.match = std::max(p.match, *done++);
  p.beyond.erase(p.beyond.begin(), done);
  return more || p.match > before;
}

// Messages were lost or overtaken. All missing slots between the votes before slot `end` are sent again, once per heartbeat. One
// gap per heartbeat would be too slow: if a fifth of the messages is lost, gaps appear faster.
void Node::fill_gaps(sim::Ctx& ctx, std::size_t peer, std::uint64_t end) {
  Progress& p = own.progress[peer];
  p.filled = true;
  if (p.match < base_index) return;  // it needs the snapshot
  ctx.mark("slots-sent-again");
  if (p.beyond.empty()) {  // nothing arrived: sending continues from there
    p.next = p.match + 1;
    p.floor = p.match;
    return;
  }
  std::uint64_t slot = p.match + 1;
  auto next_vote = p.beyond.begin();
  for (std::uint32_t messages = 0; slot < end && messages < config.max_in_flight;) {
    const std::uint64_t until = next_vote == p.beyond.end() ? end : std::min(end, *next_vote);
    if (slot == until) {
      ++slot;
      ++next_vote;
      continue;
    }
    const std::uint64_t count = std::min<std::uint64_t>(until - slot, config.max_entries_per_append);
    Batch batch;
    send_slots(ctx, peer, slot, count, batch);
    slot += count;
    ++messages;
  }
}

bool Node::chosen(sim::Ctx& ctx, std::uint64_t slot) const {
  // No vote was seen in a gap. But nothing is chosen there until a quorum has the no-op.
  std::size_t acceptors = 0;
  BUG(slot_gap) acceptors = slot <= own.recovered && !vote(slot).command ? ctx.peers().size() : 0;
  for (const Progress& p : own.progress) {
    acceptors += p.match >= slot || std::binary_search(p.beyond.begin(), p.beyond.end(), slot) ? 1 : 0;
  }
  return acceptors >= quorums(ctx.peers().size()).phase2;
}

void Node::advance_commit(sim::Ctx& ctx) {
  std::uint64_t known = commit_index;
  while (known < last() && chosen(ctx, known + 1)) ++known;
  if (known == commit_index) return;
  commit_index = known;
  learned(ctx);
  propose_backlog(ctx);
  begin_reads(ctx);
}

void Node::propose_backlog(sim::Ctx& ctx) {
  if (own.backlog.empty() || last() >= commit_index + config.max_in_flight) return;
  const std::uint64_t room = commit_index + config.max_in_flight - last();
  const auto count = static_cast<std::ptrdiff_t>(std::min<std::uint64_t>(room, own.backlog.size()));
  for (std::ptrdiff_t i = 0; i < count; ++i) propose(ctx, own.backlog[static_cast<std::size_t>(i)]);
  own.backlog.erase(own.backlog.begin(), own.backlog.begin() + count);
  replicate(ctx, false);
}

}  // namespace protocols::paxos
