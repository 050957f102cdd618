// The leader's side of replication (§3.5), and the rule for committing an entry (§3.6.2).
#include <algorithm>
#include <utility>

#include "protocols/consensus/raft/node.hpp"

namespace protocols::raft {

namespace {

constexpr std::uint64_t kLongProbe = 64;  // entries that the follower lacks

}  // namespace

void Node::propose(sim::Ctx& ctx, sim::Payload command) {
  Log mine = log(ctx);
  mine.append({term, std::move(command)});
  ctx.send(ctx.self(), Persisted{.term = term, .index = mine.last(), .round = read_round});
}

void Node::replicate(sim::Ctx& ctx, bool heartbeat) { send_to_all(ctx, heartbeat ? Reason::heartbeat : Reason::entries); }

void Node::send_to_all(sim::Ctx& ctx, Reason reason) {
  Batch batch;
  for (std::size_t i = 0; i < progress.size(); ++i) {
    if (progress[i].node != ctx.self()) send_next(ctx, i, reason, batch);
  }
}

// Sends one message to a peer if there are entries to send and room for them. A heartbeat is always sent. The message does not
// wait for the disk, because it says nothing about this server's own log (§10.2.1).
bool Node::send_next(sim::Ctx& ctx, std::size_t peer, Reason reason, Batch& batch) {
  const bool heartbeat = reason != Reason::entries;
  Progress& p = progress[peer];
  const Log mine = log(ctx);
  if (p.next <= base_index && p.feed != Feed::snapshot) {
    send_snapshot(ctx, peer);
    return false;
  }
  if (p.feed == Feed::snapshot && heartbeat) resend_snapshot(ctx, peer);
  // While a snapshot is on its way, heartbeats ask about its end. Their answer may come before the snapshot's own.
  const std::uint64_t next = p.feed == Feed::snapshot ? base_index + 1 : p.next;
  // A probe may be lost, so each heartbeat interval repeats it (etcd's StateProbe). Rounds of reads come as often as clients ask.
  // If they repeated a long probe, they would fill the link, and the follower would fall ever further behind.
  const bool is_short = mine.last() + 1 - next < kLongProbe;
  bool repeats_probe = reason == Reason::heartbeat || (reason == Reason::reads && is_short);
  BUG(probe_with_each_read) repeats_probe = heartbeat;
  const bool full = p.feed == Feed::probe       ? p.waiting && !repeats_probe
                    : p.feed == Feed::replicate ? p.in_flight >= config.max_in_flight
                                                : true;
  std::uint64_t most = config.max_entries_per_append;
  BUG(messages_unlimited) most = mine.last();
  if (!full && ctx.maybe("short-append")) most = 1;
  // The answer to an old message may bring news and make room, although it answers none of those that are counted.
  std::uint64_t unanswered = p.feed == Feed::replicate ? next - 1 - p.match : 0;
  BUG(heartbeat_makes_room) unanswered = 0;
  const std::uint64_t window = std::uint64_t{config.max_in_flight} * config.max_entries_per_append;
  const std::uint64_t count = full ? 0 : std::min({most, mine.last() + 1 - next, window - std::min(window, unanswered)});
  if (count == 0 && !heartbeat) return false;
  if (!batch.message || batch.next != next || batch.count != count) {
    AppendEntries append{.term = term,
                         .prev_index = next - 1,
                         .prev_term = term_at(mine, next - 1),
                         .entries = {},
                         .commit_index = commit_index,
                         .read_round = read_round};
    append.entries.reserve(count);
    for (std::uint64_t i = next; i < next + count; ++i) append.entries.push_back(mine.at(i));
    batch = {next, count, ctx.share(std::move(append))};
  }
  ctx.send_at_once(p.node, batch.message);
  if (p.feed == Feed::probe) p.waiting = true;
  if (p.feed == Feed::replicate && count > 0) {
    p.next += count;
    ++p.in_flight;
  }
  return p.feed == Feed::replicate && count > 0;
}

void Node::on(sim::Ctx& ctx, const HeartbeatTimeout&) {
  if (role != Role::leader || rests(ctx)) return;
  change_members(ctx);
  if (role != Role::leader) return;
  replicate(ctx, true);
  invite(ctx);
  ctx.tell(Heartbeat{term});
  BUG(heartbeats_too_often) return ctx.set_timer(HeartbeatTimeout{}, config.heartbeat_interval / 10);
  ctx.set_timer(HeartbeatTimeout{}, config.heartbeat_interval);
}

// ---- what comes back ------------------------------------------------------------------------------------------------

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Persisted& own) {
  if (role != Role::leader || own.term != term) return;
  Progress& p = progress[line_of(from)];
  p.match = std::max(p.match, own.index);
  disk_round = std::max(disk_round, own.round);
  advance_commit(ctx);
  if (members.index > 0) finish_reads(ctx);  // it may be the only voter by now
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const AppendReply& reply) {
  if (reply.term > term) {
    step_down(ctx, reply.term);
    return;
  }
  if (role != Role::leader || reply.term < term) return;
  const std::size_t peer = line_of(from);
  if (peer == progress.size()) return;  // it has been removed
  if (reply.read_round > progress[peer].acked_round) {
    progress[peer].acked_round = reply.read_round;
    finish_reads(ctx);
  }
  if (reply.success) {
    accepted(ctx, peer, reply.index);
  } else {
    refused(ctx, peer, reply);
  }
}

void Node::accepted(sim::Ctx& ctx, std::size_t peer, std::uint64_t index) {
  Progress& p = progress[peer];
  if (index > log(ctx).last()) return;  // no server of a correct cluster knows more than its leader
  BUG(sent_is_match) index = p.feed == Feed::replicate ? p.next - 1 : index;
  const bool news = index > p.match;
  p.match = std::max(p.match, index);
  p.next = std::max(p.next, p.match + 1);
  if (p.feed == Feed::replicate) {
    // The answer to a heartbeat, or an answer that comes twice, makes no room.
    bool makes_room = news;
    BUG(heartbeat_makes_room) makes_room = true;
    p.in_flight = p.match + 1 >= p.next ? 0 : p.in_flight - (makes_room && p.in_flight > 0 ? 1 : 0);
  } else if (p.feed == Feed::probe || p.match >= base_index) {
    p.feed = Feed::replicate;
    p.waiting = false;
    p.in_flight = 0;
    p.next = p.match + 1;
  }
  if (news) advance_commit(ctx);
  if (news && successor == p.node) invite(ctx);
  Batch batch;
  while (send_next(ctx, peer, Reason::entries, batch)) {
  }
}

// The hint is the newest entry of the follower that may agree. If the leader's entry there is of a later term, the search
// continues in the leader's log. So one refusal skips a whole term of either log (§3.5), not one entry.
void Node::refused(sim::Ctx& ctx, std::size_t peer, const AppendReply& reply) {
  Progress& p = progress[peer];
  if (p.feed == Feed::snapshot) return;
  // Entries that it acknowledged and has lost since no longer count. An old answer of this kind only causes a few entries to be
  // sent twice.
  if (reply.repairing) p.match = std::min(p.match, reply.hint_index);
  if (reply.index <= p.match) return;  // overtaken by a later answer
  if (p.feed == Feed::probe && reply.index == p.next - 1) {
    const Log mine = log(ctx);
    std::uint64_t agree = std::min(reply.hint_index, reply.index - 1);
    while (agree > base_index && term_at(mine, agree) > reply.hint_term) --agree;
    p.next = std::max(agree, p.match) + 1;
  } else if (p.feed == Feed::replicate || reply.repairing) {
    p.next = p.match + 1;  // a message was lost or overtaken
    p.feed = Feed::probe;
  } else {
    return;  // the answer to an older probe
  }
  p.waiting = false;
  p.in_flight = 0;
  Batch batch;
  send_next(ctx, peer, Reason::entries, batch);
}

// §3.6.2: an entry of this term is committed when a majority holds it. For an entry of an earlier term, a majority is not enough
// (Figure 3.7). It commits with the first entry of this term behind it.
void Node::advance_commit(sim::Ctx& ctx) {
  std::uint64_t held = commit_index;
  for (const Progress& candidate : progress) {
    if (candidate.match <= held) continue;
    if (quorum(ctx, [&](const Progress& p) { return p.match >= candidate.match; })) held = candidate.match;
  }
  if (held == commit_index) return;
  bool of_this_term = term_at(log(ctx), held) == term;
  BUG(commit_old_term) of_this_term = true;
  if (!of_this_term) return;
  commit_index = held;
  apply(ctx);
  begin_reads(ctx);
}

}  // namespace protocols::raft
