// The coordinator's side.
#include <algorithm>
#include <limits>

#include "protocols/transactions/two_phase_commit/node.hpp"

namespace protocols::two_phase_commit {

namespace {

constexpr std::uint64_t kLargestChange = std::numeric_limits<std::int64_t>::max();  // a change of an account is signed

sim::DurableLog<Decided> decisions(sim::Ctx& ctx) { return ctx.log<Decided>("decisions"); }

void add(std::vector<sim::NodeId>& to, sim::NodeId id) {
  if (std::find(to.begin(), to.end(), id) == to.end()) to.push_back(id);
}

}  // namespace

void Node::start(sim::Ctx& ctx) {
  role = ctx.self() == ctx.peers().front() ? Role::coordinator : Role::participant;
  if (role == Role::coordinator) {
    start_coordinator(ctx);
  } else {
    start_participant(ctx);
  }
}

// A transaction that is not in the log was not committed, and never will be: its votes are forgotten.
void Node::start_coordinator(sim::Ctx& ctx) {
  auto log = decisions(ctx);
  for (std::uint64_t i = log.first(); i <= log.last(); ++i) {
    const Decided& record = log.at(i);
    told[record.transfer.request] = record.decision;
    if (record.forgotten || record.decision == Decision::abort) {
      open.erase(record.tx);
    } else {
      open[record.tx] = {record.transfer, Decision::commit, {}, {}, {}, {}};
    }
  }
  const std::uint64_t lives = ctx.saved<Lives>().count + 1;
  ctx.save(Lives{lives});
  last_tx = lives << 32U;
  for (const auto& [tx, c] : open) ctx.set_timer(DecideAgain{tx}, sim::Duration{});
}

sim::NodeId Node::participant(const sim::Ctx& ctx, std::uint32_t place) {
  const auto peers = ctx.peers();
  return peers[1 + place % (peers.size() - 1)];
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const sim::Call<Transfer>& call) {
  // A proxy may bring a request to a participant. It must not say "aborted": the coordinator may commit another copy.
  if (role != Role::coordinator) return;
  const Transfer& t = call.body;
  bool absurd = t.amount > kLargestChange;  // nobody has so much
  BUG(amount_wraps) absurd = false;
  if (ctx.peers().size() < 3 || absurd) return sim::answer(ctx, from, call, {false});
  if (const auto known = told.find(t.request); known != told.end()) {
    ctx.mark("asked-again");
    return sim::answer(ctx, from, call, {known->second == Decision::commit});
  }
  if (voting.contains(t.request)) return;  // the answer follows with the decision
  const TxId tx = ++last_tx;
  voting[t.request] = tx;
  open[tx] = {t, Decision::unknown, {}, {}, from, call.id};
  const sim::NodeId payer = participant(ctx, t.from);
  const sim::NodeId payee = participant(ctx, t.to);
  ctx.send(payer, Prepare{tx, t.account, -static_cast<std::int64_t>(t.amount), payee});
  ctx.send(payee, Prepare{tx, t.account, static_cast<std::int64_t>(t.amount), payer});
  sim::Duration patience = config.vote_timeout;
  BUG(gives_up_early) patience = patience / 2;
  BUG(waits_too_long) patience = patience * 5;
  ctx.set_timer(VotesDue{tx}, patience);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Vote& vote) {
  const auto found = open.find(vote.tx);
  if (found == open.end() || found->second.decision != Decision::unknown) return;
  if (!vote.yes) {
    UNLESS_BUG(refusal_unheard) decide(ctx, vote.tx, Decision::abort);
    return;
  }
  BUG(votes_not_voters) found->second.voted.push_back(from);
  add(found->second.voted, from);
  if (found->second.voted.size() == 2) decide(ctx, vote.tx, Decision::commit);
}

void Node::on(sim::Ctx& ctx, const VotesDue& due) {
  const auto found = open.find(due.tx);
  if (found != open.end() && found->second.decision == Decision::unknown) decide(ctx, due.tx, Decision::abort);
}

// A commit is in the log before any other node hears of it, because send() waits for the disk. An abort is in the log before the
// client hears of it. Otherwise a late copy of the request would be carried out after a crash.
void Node::decide(sim::Ctx& ctx, TxId tx, Decision decision) {
  Coordinated& c = open.at(tx);
  c.decision = decision;
  told[c.transfer.request] = decision;
  voting.erase(c.transfer.request);
  ctx.tell(Settled{.tx = tx, .decision = decision});
  ctx.cancel_timer(VotesDue{tx});
  const sim::Answer answer{c.call, ctx.share(Transferred{decision == Decision::commit})};
  if (decision == Decision::abort) {
    UNLESS_BUG(abort_in_memory) decisions(ctx).append({tx, c.transfer, decision, false});
    UNLESS_BUG(abort_untold) tell(ctx, tx, c);
    BUG(abort_unanswered) c.client.reset();
    if (c.client) ctx.send(*c.client, answer);
    open.erase(tx);
  } else {
    UNLESS_BUG(decision_in_memory) decisions(ctx).append({tx, c.transfer, decision, false});
    tell(ctx, tx, c);
    if (c.client) ctx.send(*c.client, answer);
    ctx.set_timer(DecideAgain{tx}, config.resend);
  }
}

// An abort need not wait for the disk, because participants presume it if the log does not know the transaction.
void Node::tell(sim::Ctx& ctx, TxId tx, const Coordinated& c) const {
  for (const std::uint32_t place : {c.transfer.from, c.transfer.to}) {
    const sim::NodeId to = participant(ctx, place);
    if (c.decision == Decision::abort) {
      ctx.send_at_once(to, Decide{tx, c.decision});
    } else {
      ctx.send(to, Decide{tx, c.decision});
    }
  }
}

void Node::on(sim::Ctx& ctx, const DecideAgain& again) {
  const auto found = open.find(again.tx);
  if (found == open.end()) return;
  tell(ctx, again.tx, found->second);
  ctx.tell(Repeated{again.tx});
  sim::Duration wait = config.resend;
  BUG(repeats_too_rarely) wait = wait * 20;
  ctx.set_timer(again, wait);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Acknowledge& acknowledge) {
  const auto found = open.find(acknowledge.tx);
  if (found == open.end()) return;
  add(found->second.acknowledged, from);
  if (found->second.acknowledged.size() < 2) return;
  decisions(ctx).append({acknowledge.tx, found->second.transfer, Decision::commit, true});
  open.erase(found);
  ctx.cancel_timer(DecideAgain{acknowledge.tx});
}

}  // namespace protocols::two_phase_commit
