// Changes of the members (§4). The operator's wish is ctx.peers(), and the leader moves the configuration there step by step.
#include <algorithm>
#include <iterator>
#include <utility>

#include "protocols/consensus/raft/node.hpp"

namespace protocols::raft {

namespace {

using Servers = std::vector<sim::NodeId>;

constexpr std::uint32_t kMostRounds = 10;  // §4.2.1

Servers joined(const Servers& a, const Servers& b) {
  Servers out;
  std::set_union(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(out));
  return out;
}

Servers without(Servers a, const Servers& b) {
  std::erase_if(a, [&](sim::NodeId id) { return has(b, id); });
  return a;
}

}  // namespace

Members Members::of(std::span<const sim::NodeId> servers, std::size_t learners) {
  const auto split = servers.end() - static_cast<std::ptrdiff_t>(servers.empty() ? 0 : std::min(learners, servers.size() - 1));
  return {.voters = {servers.begin(), split}, .learners = {split, servers.end()}};
}

Servers Members::everyone() const { return joined(joined(voters, outgoing), learners); }

// ---- every server ---------------------------------------------------------------------------------------------------

Members Node::members_at(sim::Ctx& ctx, std::uint64_t index) const {
  const Log mine = log(ctx);
  for (std::uint64_t i = std::min(index, mine.last()); i > base_index; --i) {
    if (const auto* found = mine.at(i).command.as<Members>()) return *found;
  }
  return base_members.index > 0 ? base_members : Members::of(ctx.founders(), config.learners);
}

// §4.1: the newest configuration in the log counts, committed or not. If its entry is deleted, the one before counts again.
void Node::read_members(sim::Ctx& ctx) { members = members_at(ctx, log(ctx).last()); }

// §4.2.2: a server that has removed itself may be the only one that can win, until that entry is committed.
bool Node::may_stand(sim::Ctx& ctx) const {
  BUG(learner_stands)
    if (has(members.learners, ctx.self())) return true;
  if (fixed(ctx) || members.votes(ctx.self())) return true;
  return members.index > commit_index && members_at(ctx, members.index - 1).votes(ctx.self());
}

bool Node::elect(const sim::Ctx& ctx, const Servers& ayes) const {
  if (fixed(ctx)) return ayes.size() >= ctx.majority();
  const auto among = [&](const Servers& half) {
    return static_cast<std::size_t>(std::count_if(ayes.begin(), ayes.end(), [&](sim::NodeId id) { return has(half, id); }));
  };
  return members.is_quorum(among(members.voters), among(members.outgoing));
}

Servers Node::other_voters(const sim::Ctx& ctx) const {
  Servers out = fixed(ctx) ? Servers(ctx.peers().begin(), ctx.peers().end()) : joined(members.voters, members.outgoing);
  std::erase(out, ctx.self());
  return out;
}

// ---- the leader -----------------------------------------------------------------------------------------------------

// A leader that is no member keeps its own line too, and does not count (§4.2.2).
void Node::track_members(sim::Ctx& ctx) {
  const Servers all = fixed(ctx) ? Servers(ctx.peers().begin(), ctx.peers().end()) : joined(members.everyone(), {ctx.self()});
  const std::uint64_t last = log(ctx).last();
  std::vector<Progress> lines;
  for (const sim::NodeId id : all) {
    const std::size_t known = line_of(id);
    Progress& p = lines.emplace_back(known < progress.size() ? progress[known] : Progress{.node = id, .next = last + 1});
    p.voter = fixed(ctx) || std::binary_search(members.voters.begin(), members.voters.end(), id);
    p.outgoing = has(members.outgoing, id);
    BUG(learner_counted) p.voter = true;
  }
  progress = std::move(lines);
}

std::size_t Node::line_of(sim::NodeId id) const {
  const auto at = std::find_if(progress.begin(), progress.end(), [&](const Progress& p) { return p.node == id; });
  return static_cast<std::size_t>(at - progress.begin());
}

// §4.2.1: in each round a learner gets what the leader had when the round began. It has caught up if that took less than an
// election timeout.
bool Node::has_caught_up(sim::Ctx& ctx, Progress& p) const {
  const bool in_time = p.rounds > 0 && ctx.steady_now() < p.round_ends;
  if (in_time) return p.match >= p.round_until;
  ++p.rounds;
  p.round_until = log(ctx).last();
  p.round_ends = ctx.steady_now() + config.election_timeout_max;
  return false;
}

// New servers begin as learners. Old ones leave last, so that a replacement costs no fault tolerance, and the leader last of all.
Members Node::next_members(sim::Ctx& ctx, const Members& wish) {
  const auto with_voters = [&](const Servers& voters, const Servers& outgoing) {
    return Members{.voters = voters, .outgoing = outgoing, .learners = without(wish.everyone(), voters)};
  };
  Members next = with_voters(members.voters, {});
  if (!next.same_as(members)) return next;
  Servers ready;
  bool worth_waiting = false;
  for (const sim::NodeId id : without(wish.voters, members.voters)) {
    Progress& p = progress[line_of(id)];
    const bool caught_up = has_caught_up(ctx, p);
    if (caught_up) ready.push_back(id);
    worth_waiting = worth_waiting || (!caught_up && p.rounds <= kMostRounds);
  }
  const Servers leaving = without(members.voters, wish.voters);
  const Servers swapped = joined(without(members.voters, leaving), ready);
  if (config.changes == ChangeMode::joint && worth_waiting) return next;
  if (config.changes == ChangeMode::joint && ready.size() + leaving.size() > 1 && !swapped.empty())
    return with_voters(swapped, members.voters);
  if (!ready.empty()) return with_voters(joined(members.voters, {ready.front()}), {});
  if (worth_waiting || leaving.empty() || members.voters.size() == 1) return next;
  const bool spares_itself = leaving.front() == ctx.self() && leaving.size() > 1;
  return with_voters(without(members.voters, {leaving[spares_itself ? 1 : 0]}), {});
}

// Quorums of two configurations meet only if one follows the other. So one change at a time (§4.1). And a new leader first commits
// an entry of its term: then no change of an earlier leader that it does not know can still win (Ongaro, raft-dev, July 2015).
void Node::change_members(sim::Ctx& ctx) {
  const bool as_founded = members.index == 0 && std::ranges::equal(ctx.peers(), ctx.founders());
  if (fixed(ctx) || as_founded || ctx.peers().empty() || successor) return;
  bool settled = members.index <= commit_index && noop_index <= commit_index;
  BUG(config_before_noop) settled = members.index <= commit_index;
  if (!settled) return;
  if (!members.votes(ctx.self())) return leave(ctx);
  Members next = next_members(ctx, Members::of(ctx.peers(), config.learners));
  if (next.same_as(members)) return;
  ctx.mark(next.outgoing.empty() ? "members-changed" : "joint-consensus");
  next.index = log(ctx).last() + 1;
  propose(ctx, ctx.share(next));
  members = std::move(next);
  track_members(ctx);
}

}  // namespace protocols::raft
