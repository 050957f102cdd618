// Elections: voting (§3.4), the condition for a vote (§3.6.1), and the conditions for starting one (§9.6, §6.2).
#include <algorithm>

#include "protocols/consensus/raft/node.hpp"

namespace protocols::raft {

// Drawn once per election, not at every heartbeat. It only has to differ between servers and between elections.
void Node::draw_election_timeout(sim::Ctx& ctx) {
  election_timeout = ctx.jitter(config.election_timeout_min, config.election_timeout_max);
  BUG(timeouts_alike) election_timeout = config.election_timeout_max;
}

// A server that hears of a later term enters it, as a follower that has not voted (§3.3).
void Node::step_down(sim::Ctx& ctx, std::uint64_t to_term) {
  if (role == Role::leader) ctx.mark(to_term > term ? "leader-deposed" : "quorum-lost");
  if (to_term > term) {
    term = to_term;
    voted_for.reset();
    UNLESS_BUG(old_leader_named) know_leader(ctx, {});
    pre_votes.clear();
    UNLESS_BUG(term_not_persisted) persist(ctx);
    draw_election_timeout(ctx);
  }
  if (role == Role::leader) resign(ctx);
  role = Role::follower;
  if (applier.pulse == log::Pulse::resting) arm_election_timer(ctx);
}

void Node::resign(sim::Ctx& ctx) {
  ctx.cancel_timer(HeartbeatTimeout{});
  arm_election_timer(ctx);
  drop_reads(ctx);
  successor.reset();
  role = Role::follower;
}

// Called for a message that only the leader of `of_term` can have sent. That term is not earlier than this server's.
void Node::follow(sim::Ctx& ctx, std::uint64_t of_term, sim::NodeId whom) {
  if (of_term > term || role != Role::follower) step_down(ctx, of_term);
  BUG(vote_reset_same_term) voted_for.reset();
  know_leader(ctx, whom);
  heard_leader = ctx.steady_now();
  UNLESS_BUG(late_pre_votes) pre_votes.clear();
  UNLESS_BUG(timer_not_reset) arm_election_timer(ctx);
}

void Node::on(sim::Ctx& ctx, const ElectionTimeout&) {
  if (role == Role::leader) {
    if (config.check_quorum) check_quorum(ctx);
    return;
  }
  if (repair_until > 0 || !may_stand(ctx)) {
    arm_election_timer(ctx);
    return;
  }
  if (role == Role::candidate) ctx.mark("split-vote");
  if (config.pre_vote) {
    ask_for_pre_votes(ctx);
  } else {
    stand(ctx);
  }
}

// §9.6: the term stays the same until a majority would vote for this server, so the others keep their leader. A candidate whose
// election had no winner asks again, too. Votes of that election still count meanwhile.
void Node::ask_for_pre_votes(sim::Ctx& ctx) {
  know_leader(ctx, {});
  draw_election_timeout(ctx);
  arm_election_timer(ctx);
  pre_votes = {ctx.self()};
  if (elect(ctx, pre_votes)) {
    stand(ctx);
    return;
  }
  const Log mine = log(ctx);
  const sim::Payload ask =
      ctx.share(RequestPreVote{.term = term + 1, .last_index = mine.last(), .last_term = term_at(mine, mine.last())});
  for (const sim::NodeId voter : other_voters(ctx)) ctx.send_at_once(voter, ask);
}

void Node::stand(sim::Ctx& ctx, bool on_invitation) {
  invited = on_invitation;
  if (!invited) expect_silence(ctx);
  pre_votes.clear();
  ++term;
  role = Role::candidate;
  voted_for = ctx.self();
  know_leader(ctx, {});
  votes.clear();
  persist(ctx);
  draw_election_timeout(ctx);
  arm_election_timer(ctx);
  const Log mine = log(ctx);
  const RequestVote ask{.term = term, .last_index = mine.last(), .last_term = term_at(mine, mine.last())};
  const sim::Payload message = invited ? ctx.share(RequestVoteNow{ask}) : ctx.share(ask);
  for (const sim::NodeId voter : other_voters(ctx)) ctx.send(voter, message);
  ctx.send(ctx.self(), Vote{.term = term, .granted = true});  // its own vote counts once it is durable, like any other
}

// §3.6.1: the later last term wins; of the same term, the longer log.
bool Node::up_to_date(const RequestVote& ask, const Log& mine) const {
  const std::uint64_t last_term = term_at(mine, mine.last());
  BUG(log_check_or) return ask.last_term >= last_term || ask.last_index >= mine.last();
  return ask.last_term > last_term || (ask.last_term == last_term && ask.last_index >= mine.last());
}

// One vote in a term (§3.4). In a later term than its own it has not voted yet.
bool Node::would_vote(sim::Ctx& ctx, sim::NodeId candidate, const RequestVote& ask) const {
  const bool free = ask.term > term || (ask.term == term && (!voted_for || *voted_for == candidate));
  return free && repair_until == 0 && up_to_date(ask, log(ctx));
}

// The limit is the shortest election timeout (§9.6).
bool Node::hears_leader(const sim::Ctx& ctx) const {
  if (role == Role::leader) return true;
  BUG(old_leader_protected) return leader && ctx.steady_now() - heard_leader < config.election_timeout_min * 20;
  return leader && ctx.steady_now() - heard_leader < config.election_timeout_min;
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const RequestPreVote& ask) {
  wake(ctx);
  bool served = hears_leader(ctx);
  BUG(pre_vote_unconditional) served = false;
  if (served) {
    ctx.mark("pre-vote-refused");
    ctx.tell(LeaderProtected{});
  }
  bool granted = !served && would_vote(ctx, from, {ask.term, ask.last_index, ask.last_term});
  BUG(pre_vote_log_ignored) granted = !served;
  if (granted) ctx.tell(PreVoted{ask.last_index, ask.last_term});
  ctx.send_at_once(from, PreVote{.term = granted ? ask.term : term, .granted = granted});
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const PreVote& vote) {
  if (!vote.granted) {
    if (vote.term > term) step_down(ctx, vote.term);
    return;
  }
  if (pre_votes.empty() || vote.term != term + 1) return;
  if (std::find(pre_votes.begin(), pre_votes.end(), from) != pre_votes.end()) return;
  pre_votes.push_back(from);
  if (elect(ctx, pre_votes)) stand(ctx);
}

// §4.2.3: a server that was removed may never learn it, and must not depose leader after leader. §6.4.1: a lease is the promise of
// a majority to elect nobody for the shortest election timeout.
bool Node::shields_leader(const sim::Ctx& ctx, sim::NodeId candidate) const {
  if (config.reads == ReadMode::lease) return role == Role::leader || ctx.steady_now() - heard_leader < config.election_timeout_min;
  return !fixed(ctx) && !members.votes(candidate) && hears_leader(ctx);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const RequestVote& ask) {
  if (!shields_leader(ctx, from)) on(ctx, from, RequestVoteNow{ask});
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const RequestVoteNow& now) {
  const RequestVote& ask = now.ask;
  wake(ctx);
  if (ask.term > term) step_down(ctx, ask.term);
  const bool granted = would_vote(ctx, from, ask);
  if (granted) {
    voted_for = from;
    persist(ctx);
    arm_election_timer(ctx);  // §3.4: granting a vote is a reason to wait
  }
  const Vote vote{.term = term, .granted = granted};
  BUG(vote_before_fsync) return ctx.send_at_once(from, vote);
  ctx.send(from, vote);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Vote& vote) {
  if (vote.term > term) {
    step_down(ctx, vote.term);
    return;
  }
  bool granted = vote.granted;
  BUG(seen_is_granted) granted = true;
  // A reply can arrive twice, so voters are counted, not votes.
  bool counted = std::find(votes.begin(), votes.end(), from) != votes.end();
  BUG(votes_not_voters) counted = false;
  if (role != Role::candidate || vote.term < term || !granted || counted) return;
  votes.push_back(from);
  if (elect(ctx, votes)) lead(ctx);
}

void Node::lead(sim::Ctx& ctx) {
  role = Role::leader;
  know_leader(ctx, ctx.self());
  pre_votes.clear();
  if (config.check_quorum) {
    arm_election_timer(ctx);
  } else {
    ctx.cancel_timer(ElectionTimeout{});
  }
  const std::uint64_t last = log(ctx).last();
  progress.clear();
  track_members(ctx);
  reads.clear();
  reading = handed_over = false;
  lease_ends = {};
  read_round = quorum_round = disk_round = 0;
  // Entries of earlier terms commit only behind an entry of this term (§3.6.2). Until then the leader does not know which entries
  // are committed (§6.4). So it begins with an entry that does nothing.
  noop_index = last + 1;
  UNLESS_BUG(noop_missing) propose(ctx, {});
  change_members(ctx);
  replicate(ctx, true);
  ctx.set_timer(HeartbeatTimeout{}, config.heartbeat_interval);
}

// §6.2: a leader steps down if an election timeout passes without a successful round of heartbeats. Then its clients go
// elsewhere, and its heartbeats no longer prevent an election. Answers to older messages do not count: they may have waited in a
// long queue. The leader itself does not count while its disk hangs.
void Node::check_quorum(sim::Ctx& ctx) {
  bool disk_answers = disk_round >= quorum_round;
  BUG(disk_unchecked) disk_answers = true;
  if (quorum(ctx, [&](const Progress& p) { return p.node == ctx.self() ? disk_answers : p.acked_round >= quorum_round; })) {
    quorum_round = reading ? read_round : ++read_round;  // heartbeats carry it; reads that wait for a round keep theirs
    ctx.send(ctx.self(), Persisted{.term = term, .index = log(ctx).last(), .round = read_round});
    arm_election_timer(ctx);
    return;
  }
  step_down(ctx, term);
  know_leader(ctx, {});
}

}  // namespace protocols::raft
