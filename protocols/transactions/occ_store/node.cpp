#include "protocols/transactions/occ_store/node.hpp"

#include <utility>

namespace protocols::occ_store {

std::string Config::wrong() const {
  if (snapshot_window == 0) return "snapshot_window is 0, expected at least 1";
  return log::settings_of(*this).wrong();
}

Node::Node(const Config& c, Mutant m) : config(c), mutant(m) {
  machine.window = c.snapshot_window;
  BUG(window_ignored) machine.window /= 10;
  machine.mutant = m;
}

// ---- the log --------------------------------------------------------------------------------------------------------

void Node::start(sim::Ctx& ctx) { log.open(ctx, config.log, log::settings_of(config)); }

void Node::on(sim::Ctx& ctx, sim::NodeId, const log::Committed& next) {
  for (const sim::Payload& entry : next.commands) {
    log.committed(entry);
    if (const auto* commit = entry.as<Commit>()) {
      apply(ctx, *commit);
    } else {
      UNLESS_BUG(noops_not_counted) machine.skip();
    }
  }
}

// Every server applies the entry, and so decides. The leader tells the client. The entry is committed, so the answer need not
// wait for the disk.
void Node::apply(sim::Ctx& ctx, const Commit& commit) {
  const Done* before = machine.last_of(commit.client);
  if (before != nullptr && before->sequence == commit.sequence) ctx.mark("retry-recognised");
  bool trusted = false;
  BUG(leader_validates) trusted = !log.leads;
  const auto committed = machine.apply(commit, trusted);
  if (!committed) return;
  Decided decided{machine.applied, *committed, commit.client, commit.sequence, commit.snapshot, commit.reads, {}};
  decided.writes.reserve(commit.writes.size());
  for (const Write& w : commit.writes) {
    decided.writes.push_back(w.key);
    ctx.expect("old-versions-go", !machine.has_surplus(w.key, config.snapshot_window));
  }
  ctx.tell(std::move(decided));
  if (!log.leads) {
    UNLESS_BUG(followers_answer) return;
  }
  if (!*committed) ctx.mark("conflict");
  answer(ctx, commit, *committed ? Status::committed : Status::aborted);
}

// The server no longer leads, so its clients are sent to the next leader. That one recognises a commit that was decided all the
// same.
void Node::on(sim::Ctx& ctx, sim::NodeId, const log::Leadership& news) {
  const std::vector<sim::Payload> open = log.led_by(ctx, news);
  BUG(open_untold) return;
  Status status = Status::not_leader;
  BUG(counter_retry) status = Status::aborted;
  for (const sim::Payload& proposed : open) answer(ctx, *proposed.as<Commit>(), status);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const log::SnapshotWanted&) {
  ctx.send_at_once(from, log::Snapshot{machine.applied, ctx.share(machine)});
}

void Node::on(sim::Ctx&, sim::NodeId, const log::Snapshot& snapshot) { machine = *snapshot.state.as<Machine>(); }

// ---- clients --------------------------------------------------------------------------------------------------------

void Node::answer(sim::Ctx& ctx, const Commit& commit, Status status) const {
  ctx.expect("leader-answers", log.leads || status == Status::not_leader);
  CommitReply reply{commit.sequence, status, log.leader};
  BUG(itself_named) reply.leader = ctx.self();
  ctx.tell(Replies{commit.client, reply});
  if (status == Status::not_leader) ctx.tell(reply);
  ctx.send_at_once(commit.client, reply);
}

// Reads the old state if the transaction has a snapshot, and the current state at the beginning of a transaction.
void Node::on(sim::Ctx& ctx, sim::NodeId from, const Read& read) {
  std::uint64_t snapshot = read.snapshot.value_or(machine.applied);
  BUG(latest_read) snapshot = machine.applied;
  auto content = content_of(read.key, snapshot);
  if (!content) {
    ctx.mark("snapshot-not-served");
    ctx.expect("snapshots-are-served", snapshot > machine.applied || machine.applied - snapshot > config.snapshot_window);
  }
  const bool served = content.has_value();
  ctx.send_at_once(from, ReadReply{read.sequence, served, read.key, snapshot, std::move(content).value_or(Content{})});
}

std::optional<Content> Node::content_of(const Key& key, std::uint64_t snapshot) const {
  BUG(dirty_read) {
    for (auto at = log.proposed.rbegin(); at != log.proposed.rend(); ++at) {
      for (const Write& w : at->as<Commit>()->writes) {
        if (w.key == key) return w.content;
      }
    }
  }
  return machine.read(key, snapshot);
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const Commit& commit) {
  BUG(stale_read) {
    if (commit.writes.empty()) return answer(ctx, commit, Status::committed);
  }
  if (!log.leads) return answer(ctx, commit, Status::not_leader);
  const Done* last = machine.last_of(commit.client);
  const bool decided = last != nullptr && commit.sequence <= last->sequence;
  BUG(duplicate_enqueue) last = nullptr;
  BUG(decided_again) last = nullptr;
  if (last != nullptr && commit.sequence <= last->sequence) {
    if (commit.sequence == last->sequence) answer(ctx, commit, last->committed ? Status::committed : Status::aborted);
    return;
  }
  ctx.expect("open-is-proposed", !decided);
  ctx.tell(Proposes{commit.client, commit.sequence});
  log.propose(ctx, commit);
  BUG(lost_add) answer(ctx, commit, Status::committed);
}

}  // namespace protocols::occ_store
