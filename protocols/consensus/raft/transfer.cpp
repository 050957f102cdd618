// Leadership transfer (§3.10): the leader takes no more commands, brings its successor up to date, and tells it to stand at once.
#include "protocols/consensus/raft/node.hpp"

namespace protocols::raft {

// The voter that lacks the least. One that the operator has retired is the last choice.
std::optional<sim::NodeId> Node::best_successor(const sim::Ctx& ctx) const {
  const auto merit = [&](const Progress& p) { return std::pair(has(ctx.peers(), p.node), p.match); };
  const Progress* best = nullptr;
  for (const Progress& p : progress) {
    if (p.node != ctx.self() && p.voter && (best == nullptr || merit(p) > merit(*best))) best = &p;
  }
  return best == nullptr ? std::nullopt : std::optional(best->node);
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const sim::admin::HandOver&) {
  if (role == Role::leader && !successor) successor = best_successor(ctx);
  if (role != Role::leader || !successor) return ctx.note("it does not lead, or has nobody to hand over to");
  ctx.tell(TransferAsked{});
  UNLESS_BUG(transfer_never_ends) ctx.set_timer(TransferTimeout{}, config.election_timeout_max);
  invite(ctx);
}

// It replaces a transfer to another server. A learner could not be elected.
void Node::on(sim::Ctx& ctx, sim::NodeId from, const sim::admin::HandOverTo& request) {
  if (role != Role::leader) return ctx.note("it does not lead");
  if (request.successor == ctx.self()) return ctx.note("it leads already");
  const std::size_t line = line_of(request.successor);
  if (line == progress.size() || !progress[line].voter) return ctx.note("the successor is no voter");
  successor = request.successor;
  on(ctx, from, sim::admin::HandOver{});
}

// The successor gets votes also from servers that hear this leader. A TimeoutNow can arrive after any delay, so there is no lease
// for the rest of this term.
void Node::invite(sim::Ctx& ctx) {
  if (!successor || progress[line_of(*successor)].match < log(ctx).last()) return;
  UNLESS_BUG(lease_over_transfer) handed_over = true;
  ctx.send_at_once(*successor, TimeoutNow{term});
}

void Node::on(sim::Ctx&, const TransferTimeout&) { successor.reset(); }

// §4.2.2: the leader's own removal is committed.
void Node::leave(sim::Ctx& ctx) {
  if (const auto next = best_successor(ctx)) ctx.send_at_once(*next, TimeoutNow{term});
  ctx.mark("leader-removed");
  resign(ctx);
  know_leader(ctx, {});
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const TimeoutNow& now) {
  if (now.term != term || role != Role::follower || repair_until > 0 || !may_stand(ctx)) return;
  ctx.mark("leadership-transferred");
  stand(ctx, true);
}

}  // namespace protocols::raft
