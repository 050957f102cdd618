// Linearizable reads without the log (§6.4).
//
// The leader notes its commit index. Then a round of heartbeats confirms that it still leads. It reads once that index is
// applied. Reads that arrive during a round share the next one.
#include <algorithm>
#include <utility>

#include "protocols/consensus/raft/node.hpp"

namespace protocols::raft {

void Node::read(sim::Ctx& ctx, const kv::Request& request) {
  ctx.expect("reads-as-set", config.reads != ReadMode::log);
  BUG(read_no_quorum) return answer(ctx, request.session, request.sequence, machine.read(request.command.key));
  if (has_lease(ctx)) return answer_read(ctx, request.session, request.sequence, request.command.key);
  // A session waits for at most one read. A later read replaces the one that it gave up.
  const auto same = [&](const PendingRead& r) { return r.session == request.session; };
  reads.erase(std::remove_if(reads.begin(), reads.end(), same), reads.end());
  reads.push_back({request.session, request.sequence, request.command.key, 0, commit_index});
  BUG(read_joins_round) reads.back().round = reading ? read_round : 0;
  begin_reads(ctx);
}

// §6.4.1: a confirmed round gives a lease from the time when it began. It is a tenth shorter than the promise of the followers, for
// clocks that drift.
bool Node::has_lease(const sim::Ctx& ctx) const {
  return config.reads == ReadMode::lease && !handed_over && ctx.steady_now() < lease_ends;
}

void Node::answer_read(sim::Ctx& ctx, const kv::Session& session, std::uint64_t sequence, std::uint32_t key) const {
  kv::Answer held = machine.read(key);
  BUG(empty_is_missing) held.found = !held.value.empty();
  answer(ctx, session, sequence, std::move(held));
}

// A new leader has every committed entry. It does not know which entries are committed until one of its own term is.
void Node::begin_reads(sim::Ctx& ctx) {
  bool knows_commits = commit_index >= noop_index;
  BUG(read_before_noop) knows_commits = true;
  if (reading || !knows_commits) return;
  const bool wanted = std::any_of(reads.begin(), reads.end(), [](const PendingRead& r) { return r.round == 0; });
  if (!wanted) return;
  ++read_round;
  reading = true;
  if (config.reads == ReadMode::lease) round_began = ctx.steady_now();
  for (PendingRead& r : reads) {
    if (r.round == 0) {
      r.round = read_round;
      r.index = commit_index;
    }
  }
  send_to_all(ctx, Reason::reads);
  finish_reads(ctx);
}

void Node::finish_reads(sim::Ctx& ctx) {
  if (!reading) return;
  if (!quorum(ctx, [&](const Progress& p) { return p.node == ctx.self() || p.acked_round >= read_round; })) return;
  reading = false;
  if (config.reads == ReadMode::lease) lease_ends = round_began + config.election_timeout_min * 9 / 10;
  // Here entries are applied as soon as they are committed. So everything that was committed when the round began is applied by
  // now.
  const auto ready = [&](const PendingRead& r) { return r.round != 0 && r.round <= read_round && r.index <= applied_index; };
  for (const PendingRead& r : reads) {
    if (ready(r)) answer_read(ctx, r.session, r.sequence, r.key);
  }
  reads.erase(std::remove_if(reads.begin(), reads.end(), ready), reads.end());
  begin_reads(ctx);
}

void Node::drop_reads(sim::Ctx& ctx) {
  for (const PendingRead& r : reads) refuse(ctx, r.session, r.sequence);
  reads.clear();
  reading = false;
}

}  // namespace protocols::raft
