// The follower's side of replication (§3.5), and applying committed entries.
#include <algorithm>
#include <iterator>

#include "protocols/consensus/raft/node.hpp"

namespace protocols::raft {

void Node::on(sim::Ctx& ctx, sim::NodeId from, const AppendEntries& append) {
  receive_append(ctx, from, append);
  // To keep a message is as safe as a network that delays it.
  while (!early.kept.empty() && early.kept.begin()->first <= log(ctx).last()) {
    const auto next = early.kept.extract(early.kept.begin());
    if (next.mapped().term == term && leader) receive_append(ctx, *leader, next.mapped());
  }
}

void Node::receive_append(sim::Ctx& ctx, sim::NodeId from, const AppendEntries& append) {
  bool heeded = append.term >= term;
  if (!heeded) {
    // The sender may lead this term by now. A round of reads that it began in an earlier term confirms nothing in this one.
    AppendReply refusal{.term = term, .success = false, .index = append.prev_index};
    BUG(old_round_counts) refusal.read_round = append.read_round;
    ctx.send(from, refusal);
  }
  BUG(candidate_stays) heeded = heeded && (role != Role::candidate || append.term > term);
  if (!heeded) return;
  follow(ctx, append.term, from);
  if (opening) return;
  const Log mine = log(ctx);
  const bool agrees =
      append.prev_index < base_index || (append.prev_index <= mine.last() && term_at(mine, append.prev_index) == append.prev_term);
  if (!agrees) {
    if (!keep_early(ctx, append)) refuse_append(ctx, from, append, mine);
    return;
  }
  const std::uint64_t match = merge(ctx, append);
  repaired(ctx, match);
  if (append.commit_index > commit_index) {
    commit_index = std::max(commit_index, std::min(append.commit_index, match));
    apply(ctx);
  }
  // An acknowledgement says that the entries are on the disk, so it waits for the disk.
  const AppendReply reply{.term = term, .success = true, .index = match, .read_round = append.read_round};
  BUG(ack_before_fsync) return ctx.send_at_once(from, reply);
  ctx.send(from, reply);
}

// A refusal makes the leader send its window again, from the gap on. A second one about that gap tells it nothing new, and if
// messages overtake each other, such repetitions multiply. etcd leaves the order to TCP, so here the follower does what TCP does:
// while the gap that it has reported is open, it keeps what comes early. After a heartbeat interval it reports the gap again, since
// its refusal may have been lost. True: this one gets no refusal.
bool Node::keep_early(sim::Ctx& ctx, const AppendEntries& append) {
  const std::uint64_t last = log(ctx).last();
  if (append.entries.empty() || append.prev_index <= last) return false;
  if (early.term != term) early = {.term = term};
  bool is_reported = last < early.refused_index && ctx.steady_now() < early.refused_at + config.heartbeat_interval;
  BUG(early_appends_refused) is_reported = false;
  if (!is_reported) {
    early.refused_index = append.prev_index;
    early.refused_at = ctx.steady_now();
    return false;
  }
  early.kept.insert_or_assign(append.prev_index, append);
  if (early.kept.size() > config.max_in_flight) early.kept.erase(std::prev(early.kept.end()));
  return true;
}

// The hint skips all entries of a later term than the leader's entry there: none of them can agree.
void Node::refuse_append(sim::Ctx& ctx, sim::NodeId from, const AppendEntries& append, const Log& mine) const {
  std::uint64_t hint = std::min(append.prev_index, mine.last());
  while (hint > base_index && term_at(mine, hint) > append.prev_term) --hint;
  ctx.send(from, AppendReply{.term = term,
                             .success = false,
                             .index = append.prev_index,
                             .hint_index = hint,
                             .hint_term = term_at(mine, hint),
                             .read_round = append.read_round,
                             .repairing = repair_until != 0});
}

// Makes the log agree with the message, and returns the last index up to which it agrees. An entry is dropped only if it
// contradicts the leader's. The message may be old and overtaken, and entries behind it may be acknowledged already (§3.5).
std::uint64_t Node::merge(sim::Ctx& ctx, const AppendEntries& append) {
  Log mine = log(ctx);
  const std::uint64_t before = mine.last();
  BUG(heartbeat_race) mine.truncate(std::max(append.prev_index, base_index) + 1);
  std::uint64_t i = append.prev_index;
  bool reconfigures = members.index > mine.last();
  for (const Entry& entry : append.entries) {
    if (++i <= base_index) continue;  // committed, and in the snapshot
    if (i <= mine.last()) {
      if (mine.at(i).term == entry.term) continue;
      ctx.mark("suffix-truncated");
      mine.truncate(i);
    }
    mine.append(entry);
    reconfigures = reconfigures || i <= members.index || entry.command.as<Members>() != nullptr;
  }
  if (reconfigures) read_members(ctx);
  ctx.expect("messages-are-small", mine.last() <= before + config.max_entries_per_append);
  return std::max(i, base_index);
}

void Node::apply(sim::Ctx& ctx) {
  apply_until(ctx, std::min(commit_index, log(ctx).last()));
  bool due = applied_index >= base_index + config.snapshot_after;
  BUG(snapshots_too_often) due = true;
  snapshot_if(ctx, due);
}

}  // namespace protocols::raft
