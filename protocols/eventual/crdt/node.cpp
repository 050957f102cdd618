#include "protocols/eventual/crdt/node.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <span>
#include <utility>

#include "sim/check/bugs.hpp"

namespace protocols::crdt {

namespace {

constexpr std::size_t kOpsPerBlock = 64;

/// Puts the whole blocks of a long log into `older_ops`, and returns how many of `ops` they hold. It continues the blocks of the
/// last saved record, unless most of their operations are forgotten.
std::size_t share_blocks(const sim::Ctx& ctx, const std::vector<LoggedOp>& ops, sim::CowLog<LoggedOp>& older_ops) {
  if (ops.size() < kOpsPerBlock) return 0;
  older_ops = ctx.saved<Saved>().older_ops;
  std::size_t held = older_ops.empty() ? 0 : ops.size();
  while (held > 0 && ops[held - 1].dot != older_ops.at(older_ops.last()).dot) --held;
  if (older_ops.size() > 2 * held) {
    older_ops = {};
    held = 0;
  }
  const std::size_t end = ops.size() - (ops.size() - held) % kOpsPerBlock;
  for (; held < end; ++held) older_ops.append(ops[held]);
  return held;
}

/// The place before which a peer lacks nothing. A peer that is only a little behind lacks the newest operations, so they are
/// counted from the end, and a long log is not read.
std::size_t start_of_answer(const Replica& replica, const VersionVector& has) {
  std::uint64_t lacking = 0;
  for (const auto& [writer, count] : replica.known.counts) lacking += count - std::min(count, has.of(writer));
  if (lacking > replica.config.ops_per_message) return 0;
  std::size_t start = replica.ops.size();
  while (start > 0 && lacking > 0) {
    --start;
    if (!has.has(replica.ops[start].dot)) --lacking;
  }
  return start;
}

}  // namespace

Replica::Replica(AnyCrdt empty, const Config& settings, Mutant bug) : state(std::move(empty)), config(settings), mutant(bug) {}

// ---- starting, editing -----------------------------------------------------------------------------------------------

void Replica::start(sim::Ctx& ctx) {
  auto saved = ctx.saved<Saved>();
  if (saved.id) {
    id = *saved.id;
    known = std::move(saved.known);
    state = std::move(saved.state);
    sequence = saved.sequence;
    joined = std::move(saved.joined);
    base = std::move(saved.base);
    for (std::uint64_t i = 1; i <= saved.older_ops.last(); ++i) {
      if (!base.has(saved.older_ops.at(i).dot)) ops.push_back(saved.older_ops.at(i));
    }
    ops.insert(ops.end(), saved.ops.begin(), saved.ops.end());
    user = {id, known.of(id)};
  } else {
    take_new_id(ctx);
    persist(ctx);
  }
  if (config.edit_interval > sim::Duration{}) start_user(ctx);
  ctx.set_timer(GossipTimer{}, ctx.jitter({}, config.gossip_interval));
}

void Replica::start_user(sim::Ctx& ctx) const {
  if (known.counts.empty()) {
    arm_edit_timer(ctx);
  } else {
    ctx.set_timer(EditTimer{}, {});  // its user was interrupted, and continues at once
  }
}

void Replica::take_new_id(sim::Ctx& ctx) {
  // All numbers except 0. With only a million numbers, a long soak test draws one twice.
  constexpr std::uint32_t most = std::numeric_limits<std::uint32_t>::max();
  id = {ctx.self(), 1 + static_cast<std::uint32_t>(ctx.stream("incarnation").below(most))};
  BUG(id_reused) id.incarnation = 1;
  user = {id};
  // The numbers of deltas start again. The existing content counts as the first delta, so that no peer joins the second without
  // it.
  sequence = known.counts.empty() ? 0 : 1;
  deltas.clear();
  peers.clear();
}

void Replica::persist(sim::Ctx& ctx) const {
  Saved saved{id, known, state, sequence, joined, base, {}, {}};
  std::size_t shared = 0;
  UNLESS_BUG(overwrites) shared = share_blocks(ctx, ops, saved.older_ops);  // it logs operations twice
  saved.ops.assign(ops.begin() + static_cast<std::ptrdiff_t>(shared), ops.end());
  ctx.save(std::move(saved));
}

/// Others know more of this replica's edits than it does. So its disk has lost some, and their ids are taken.
void Replica::notice_own_loss(sim::Ctx& ctx, const VersionVector& elsewhere) {
  BUG(id_reused) return;
  if (elsewhere.of(id) <= known.of(id)) return;
  ctx.mark("own-edits-lost");
  take_new_id(ctx);
  persist(ctx);
}

void Replica::note_concurrency(sim::Ctx& ctx, const VersionVector& elsewhere) const {
  if (!known.within(elsewhere)) ctx.mark("concurrent-edits");
}

void Replica::arm_edit_timer(sim::Ctx& ctx) const {
  ctx.set_timer(EditTimer{}, sim::exponential(ctx.stream("user"), config.edit_interval));
}

void Replica::on(sim::Ctx& ctx, const EditTimer&) {
  if (config.edit_until > sim::Duration{} && ctx.now() >= sim::Time{} + config.edit_until) {
    // One last edit comes late, when all is quiet and replicas have forgotten their logs.
    if (!std::exchange(user.late, true)) {
      ctx.set_timer(EditTimer{}, config.edit_interval * 10);
      return;
    }
  } else {
    arm_edit_timer(ctx);
  }
  const Any next = state.draw(user, ctx.stream("user"), config);
  ++user.edits;
  edit(ctx, next);
}

void Replica::on(sim::Ctx& ctx, sim::NodeId from, const EditRequest& request) {
  auto seen = ctx.saved<LastRequests>();
  if (request.request <= seen.by_client[from]) return;
  seen.by_client[from] = request.request;
  ctx.save(std::move(seen));
  edit(ctx, request.edit);
  ctx.send(from, Reply{request.request, state.value_json()});
}

void Replica::on(sim::Ctx& ctx, sim::NodeId from, const ReadRequest& request) {
  ctx.send(from, Reply{request.request, state.value_json()});
}

void Replica::edit(sim::Ctx& ctx, const Any& edit) {
  const LoggedOp made{{id, known.of(id) + 1}, known, state.prepare({id, ctx.now()}, edit, mutant)};
  Any delta;
  if (config.style == Style::delta) delta = state.delta_of(made.op);
  state.apply(made.op, mutant);
  known.raise(id, made.dot.n);
  ++changes;
  last = Made{last ? last->number + 1 : 1, edit, ctx.now()};
  switch (config.style) {
    case Style::state: break;
    case Style::op:
      ops.push_back(made);
      ctx.broadcast(Ops{id, known, {made}});
      break;
    case Style::delta:
      keep_delta(ctx, delta);
      ctx.broadcast(Interval{id, sequence - 1, sequence, known, std::move(delta)});
      break;
  }
  persist(ctx);
}

// ---- anti-entropy ----------------------------------------------------------------------------------------------------

void Replica::on(sim::Ctx& ctx, const GossipTimer&) {
  sim::Duration interval = config.gossip_interval;
  BUG(gossips_too_often) interval = interval / 10;
  ctx.set_timer(GossipTimer{}, interval);
  ctx.tell(Gossips{});
  if (ctx.peers().size() < 2) {  // nobody else needs single edits
    forget_stable(ctx);
    return forget_acknowledged(ctx);
  }
  // Any peer except this replica.
  std::uint64_t place = ctx.choose("gossip", ctx.peers().size() - 1);
  if (ctx.peers()[place] >= ctx.self()) ++place;
  const sim::NodeId to = ctx.peers()[place];
  switch (config.style) {
    case Style::state:
      send_state(ctx, to);
      BUG(tombstone_gc_early) state.collect();
      break;
    case Style::op:
      forget_stable(ctx);
      UNLESS_BUG(sent_once) ctx.send(to, Have{id, known});
      break;
    case Style::delta:
      forget_acknowledged(ctx);
      UNLESS_BUG(sent_once) send_interval(ctx, to);
      break;
  }
}

void Replica::send_state(sim::Ctx& ctx, sim::NodeId to) const {
  ctx.send(to, StateMessage{id, known, state});
  ctx.tell(Repaired{to, true});
}

void Replica::on(sim::Ctx& ctx, sim::NodeId /*from*/, const StateMessage& message) {
  notice_own_loss(ctx, message.known);
  BUG(overwrites) {
    state = message.state;
    known = message.known;
    ++changes;
    persist(ctx);
    return;
  }
  if (message.known.within(known)) return;
  note_concurrency(ctx, message.known);
  state.merge(message.state, mutant);
  known.join(message.known);
  ++changes;
  if (config.style == Style::op) {
    base.join(message.known);
    drop_covered();
    drop_known_waiting();
    deliver_waiting(ctx);
  }
  persist(ctx);
}

// ---- op-based --------------------------------------------------------------------------------------------------------

void Replica::on(sim::Ctx& ctx, sim::NodeId from, const Have& have) {
  notice_own_loss(ctx, have.known);
  drop_orphans(have.from);
  heard[from] = have.known;
  if (have.known == known) return;
  if (!base.within(have.known)) {
    ctx.mark("state-transferred");
    send_state(ctx, from);
    return;
  }
  Ops reply{id, known, {}};
  std::size_t start = start_of_answer(*this, have.known);
  BUG(known_sent_again) start = 0;
  BUG(overwrites) start = 0;  // its log has operations that it no longer knows
  for (const LoggedOp& op : std::span(ops).subspan(start)) {
    bool lacks = !have.known.has(op.dot);
    BUG(known_sent_again) lacks = op.dot.n >= have.known.of(op.dot.replica);
    if (!lacks) continue;
    ctx.expect("answers-are-news", !have.known.has(op.dot));
    reply.ops.push_back(op);
    BUG(answers_unlimited) continue;
    if (reply.ops.size() == config.ops_per_message) break;
  }
  ctx.expect("answers-are-limited", reply.ops.size() <= config.ops_per_message);
  if (!reply.ops.empty()) ctx.send(from, std::move(reply));
}

void Replica::on(sim::Ctx& ctx, sim::NodeId from, const Ops& message) {
  notice_own_loss(ctx, message.known);
  drop_orphans(message.from);
  heard[from] = message.known;
  for (const LoggedOp& op : message.ops) {
    if (known.has(op.dot)) {
      ctx.mark("duplicate-dropped");
      BUG(op_twice) {
        state.apply(op.op, mutant);
        ++changes;
      }
      continue;
    }
    const bool held = std::any_of(waiting.begin(), waiting.end(), [&](const LoggedOp& w) { return w.dot == op.dot; });
    if (!held) waiting.push_back(op);
  }
  const std::uint64_t before = changes;
  deliver_waiting(ctx);
  if (!waiting.empty()) ctx.mark("operation-held-back");
  if (changes != before) persist(ctx);
  // A full answer is not the last, so it asks again at once. Otherwise a replica that was away for long never catches up with
  // those that continue to edit.
  const bool more = message.ops.size() == config.ops_per_message && !message.known.within(known);
  if (more && changes != before) ctx.send(from, Have{id, known});
}

/// Applies the operations that no longer wait for unknown ones.
void Replica::deliver_waiting(sim::Ctx& ctx) {
  const auto ready = [&](const LoggedOp& op) {
    if (op.dot.n != known.of(op.dot.replica) + 1) return false;
    BUG(no_causal_order) return true;
    return op.past.within(known);
  };
  for (auto at = waiting.begin(); (at = std::find_if(waiting.begin(), waiting.end(), ready)) != waiting.end();) {
    const LoggedOp op = std::move(*at);
    waiting.erase(at);
    note_concurrency(ctx, op.past);
    state.apply(op.op, mutant);
    known.raise(op.dot.replica, op.dot.n);
    ++changes;
    ops.push_back(op);
  }
}

/// The sender may have a new id because its disk was lost. Waiting operations of its old id may depend on one that was lost with
/// that disk. It is safe to drop them: replicas that have applied them send them again, in order.
void Replica::drop_orphans(const ReplicaId& sender) {
  std::erase_if(waiting, [&](const LoggedOp& op) { return op.dot.replica.node == sender.node && op.dot.replica != sender; });
}

/// Operations that every peer said it knows (causally stable ones) need not be kept.
void Replica::forget_stable(const sim::Ctx& ctx) {
  VersionVector stable = known;
  for (const sim::NodeId p : ctx.peers()) {
    bool counts = p != ctx.self();
    BUG(unstable_forgotten) counts = counts && p != ctx.peers().back();
    if (counts) stable.meet(heard[p]);
  }
  // While a peer is away, nothing becomes stable and the log grows. It is not searched in vain.
  bool covers_more = !stable.within(base);
  BUG(overwrites) covers_more = true;  // it applies covered operations again
  base.join(stable);
  if (covers_more) drop_covered();
  drop_known_waiting();
}

void Replica::drop_covered() {
  ops.erase(std::remove_if(ops.begin(), ops.end(), [&](const LoggedOp& op) { return base.has(op.dot); }), ops.end());
}

void Replica::drop_known_waiting() {
  waiting.erase(std::remove_if(waiting.begin(), waiting.end(), [&](const LoggedOp& op) { return known.has(op.dot); }),
                waiting.end());
}

// ---- delta-based -----------------------------------------------------------------------------------------------------

void Replica::keep_delta(sim::Ctx& ctx, Any delta) {
  deltas.push_back(std::move(delta));
  ++sequence;
  if (deltas.size() > config.delta_buffer) deltas.erase(deltas.begin());
  ctx.expect("bounded-log", deltas.size() <= config.delta_buffer);
}

/// The known progress of the peer under its present id. Knowledge about another id of that node is no longer valid.
DeltaPeer& Replica::peer(sim::NodeId node, const ReplicaId& its_id) {
  DeltaPeer& p = peers[node];
  if (!p.heard || p.id != its_id) p = {its_id, true, 0};
  return p;
}

/// Everything that the peer has not acknowledged, as one interval. It consists of deltas if they are still there, otherwise of
/// the state.
void Replica::send_interval(sim::Ctx& ctx, sim::NodeId to) {
  const DeltaPeer& p = peers[to];
  if (p.heard && p.acknowledged == sequence) {
    UNLESS_BUG(confirmed_sent_again) return;
  }
  const std::uint64_t oldest = sequence - deltas.size();  // the deltas are numbered oldest + 1 ... sequence
  Interval interval{id, 0, sequence, known, state.no_delta()};
  if (p.heard && p.acknowledged >= oldest && p.acknowledged > 0) {
    interval.since = p.acknowledged;
    for (std::uint64_t i = p.acknowledged - oldest; i < deltas.size(); ++i) state.absorb(interval.delta, deltas[i]);
  } else {
    if (p.acknowledged < oldest) ctx.mark("state-transferred");
    interval.delta = state.whole();
  }
  ctx.tell(Repaired{to, interval.since == 0});
  ctx.send(to, std::move(interval));
}

void Replica::on(sim::Ctx& ctx, sim::NodeId from, const Interval& interval) {
  notice_own_loss(ctx, interval.known);
  peer(from, interval.from);
  std::uint64_t& up_to = joined[interval.from];
  bool gap = interval.since > up_to;
  BUG(delta_gap) gap = false;
  if (gap) {
    ctx.mark("gap-refused");
  } else if (interval.until > up_to) {
    if (!interval.known.within(known)) {
      note_concurrency(ctx, interval.known);
      Any news = state.news(interval.delta);
      BUG(changes_passed_back) news = interval.delta;
      keep_delta(ctx, std::move(news));
      state.join(interval.delta, mutant);
      known.join(interval.known);
      ++changes;
    }
    up_to = interval.until;
    persist(ctx);
  }
  ctx.send(from, Joined{id, interval.from, up_to});
}

void Replica::on(sim::Ctx& /*ctx*/, sim::NodeId from, const Joined& ack) {
  DeltaPeer& p = peer(from, ack.from);
  BUG(acks_ignored) return;
  if (ack.of == id) p.acknowledged = std::max(p.acknowledged, ack.until);
}

void Replica::forget_acknowledged(const sim::Ctx& ctx) {
  std::uint64_t least = sequence;
  for (const sim::NodeId p : ctx.peers()) {
    if (p != ctx.self()) least = std::min(least, peers[p].acknowledged);
  }
  const std::uint64_t oldest = sequence - deltas.size();
  BUG(change_dropped_early) least = std::min(least + 1, sequence);
  if (least > oldest) deltas.erase(deltas.begin(), deltas.begin() + static_cast<std::ptrdiff_t>(least - oldest));
}

}  // namespace protocols::crdt
