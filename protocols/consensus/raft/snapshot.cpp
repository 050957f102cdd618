// Snapshots, and cutting the beginning of the log (§5).
#include "protocols/consensus/raft/node.hpp"

namespace protocols::raft {

// The snapshot and log that a crash left may not fit together. The snapshot may reach beyond the log, or the log may contradict
// it if its entries were about to be replaced. Then nothing in the log is worth keeping. (A log that begins after the snapshot's
// end has lost the entries between. That happens only if a disk lied about durability.)
void Node::restore_snapshot(sim::Ctx& ctx) {
  const auto snapshot = ctx.saved<Snapshot>();
  restore_state(ctx, snapshot);
  Log mine = log(ctx);
  if (mine.first() == base_index + 1) return;
  const bool agrees = mine.first() <= base_index && base_index <= mine.last() && mine.at(base_index).term == base_term;
  if (agrees) {
    mine.compact(base_index + 1);
  } else {
    mine.reset(base_index + 1);
  }
}

void Node::restore_state(sim::Ctx& ctx, const Snapshot& snapshot) {
  base_index = commit_index = applied_index = snapshot.index;
  base_term = snapshot.term;
  const auto* both = snapshot.state.as<StateAndMembers>();
  if (both != nullptr) base_members = both->members;
  applier.restore(ctx, {snapshot.index, both == nullptr ? snapshot.state : both->state}, machine);
}

// The log is cut only when the snapshot is durable, after SnapshotSaved.
void Node::save_snapshot(sim::Ctx& ctx, std::uint64_t index, sim::Payload state) const {
  if (const Members then = members.index == 0 ? Members() : members_at(ctx, index); then.index > 0)
    state = ctx.share(StateAndMembers{std::move(state), then});
  ctx.save(Snapshot{index, term_at(log(ctx), index), std::move(state)});
  ctx.send(ctx.self(), SnapshotSaved{index, false});
}

// The clock that says when a snapshot was lost, and is sent again.
sim::Time Node::resend_clock(const sim::Ctx& ctx) const {
  BUG(set_back_ignored) return ctx.now();
  return ctx.steady_now();
}

void Node::resend_snapshot(sim::Ctx& ctx, std::size_t peer) {
  bool overdue = resend_clock(ctx) >= progress[peer].resend;
  BUG(snapshot_resent_early) overdue = true;
  BUG(snapshot_sent_once) overdue = false;
  if (overdue) send_snapshot(ctx, peer);
}

void Node::send_snapshot(sim::Ctx& ctx, std::size_t peer) {
  Progress& p = progress[peer];
  p.feed = Feed::snapshot;
  p.waiting = false;
  p.in_flight = 0;
  p.resend = resend_clock(ctx) + config.snapshot_resend;
  ctx.send_at_once(p.node, InstallSnapshot{.term = term, .snapshot = ctx.saved<Snapshot>()});
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const InstallSnapshot& install) {
  if (install.term < term) {
    ctx.send(from, AppendReply{.term = term, .success = false});
    return;
  }
  follow(ctx, install.term, from);
  if (opening) return;
  const Snapshot& snapshot = install.snapshot;
  bool old = snapshot.index <= std::max(commit_index, saving_index);
  BUG(old_snapshot_truncates) old = false;
  if (old) {
    // Entries committed here are committed at the leader too, so the logs agree up to there. A snapshot that is being written to
    // the disk is answered when it is durable.
    if (snapshot.index <= commit_index) ctx.send(from, AppendReply{.term = term, .success = true, .index = commit_index});
    return;
  }
  saving_index = snapshot.index;
  ctx.save(snapshot);
  ctx.send(ctx.self(), SnapshotSaved{snapshot.index, true});
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const SnapshotSaved& saved) {
  const auto snapshot = ctx.saved<Snapshot>();
  if (snapshot.index != saved.index) return;  // a newer one replaced it and will report too
  BUG(snapshot_blocks_next) saving_index = saved.installed ? saving_index : 0;
  UNLESS_BUG(snapshot_blocks_next) saving_index = 0;
  bool ahead = saved.index > commit_index;
  BUG(old_snapshot_truncates) ahead = ahead || saved.installed;
  if (ahead) {
    adopt_snapshot(ctx, snapshot);
  } else if (saved.index > base_index) {
    // This server took the snapshot, or the log has overtaken it meanwhile. The state is beyond it, so only the beginning of the
    // log is cut.
    Log mine = log(ctx);
    base_term = term_at(mine, saved.index);
    base_index = saved.index;
    if (const auto* both = snapshot.state.as<StateAndMembers>()) base_members = both->members;
    mine.compact(base_index + 1);
  }
  if (saved.installed && role == Role::follower && leader)
    ctx.send(*leader, AppendReply{.term = term, .success = true, .index = commit_index});
}

// §5.3: if the log has the snapshot's last entry, the entries after it are kept. Otherwise the whole log is replaced.
void Node::adopt_snapshot(sim::Ctx& ctx, const Snapshot& snapshot) {
  ctx.mark("snapshot-installed");
  Log mine = log(ctx);
  const bool held = snapshot.index > base_index && snapshot.index <= mine.last();
  bool agrees = held && mine.at(snapshot.index).term == snapshot.term;
  BUG(snapshot_keeps_conflict) agrees = held;
  if (agrees) {
    mine.compact(snapshot.index + 1);
  } else {
    mine.reset(snapshot.index + 1);
  }
  restore_state(ctx, snapshot);
  read_members(ctx);
  repaired(ctx, snapshot.index);
}

}  // namespace protocols::raft
