// Starting, saving the term and vote, and the requests of clients.
#include "protocols/consensus/raft/node.hpp"

#include <algorithm>
#include <utility>

#include "protocols/parts/log/handle.hpp"

namespace protocols::raft {

std::string Config::wrong() const {
  if (std::string times = log::settings_of(*this).wrong(); !times.empty()) return times;
  if (max_entries_per_append == 0) return "max_entries_per_append is 0, expected at least 1";
  if (max_in_flight == 0) return "max_in_flight is 0, expected at least 1";
  return {};
}

Node::Node(const Config& c, Mutant m) : config(c), mutant(m) {}

void Node::start(sim::Ctx& ctx) {
  restore_snapshot(ctx);
  restore_hard_state(ctx);
  open_log(ctx);
  read_members(ctx);
  if (config.reads == ReadMode::lease) heard_leader = ctx.steady_now();  // it may have confirmed a lease just before its crash
  draw_election_timeout(ctx);
  arm_election_timer(ctx);
}

// The log may be of a later term than the saved one. Both are written when a leader's first entries arrive, and a crash can keep
// one without the other.
void Node::restore_hard_state(sim::Ctx& ctx) {
  auto saved = ctx.saved<HardState>();
  BUG(term_vote_torn) saved = {ctx.saved<TornTerm>().term, ctx.saved<TornVote>().voted_for};
  const Log mine = log(ctx);
  term = std::max(saved.term, term_at(mine, mine.last()));
  voted_for = term == saved.term ? saved.voted_for : std::nullopt;
  BUG(term_vote_torn) return;
  // If the entries of that term rot, the term must be saved by itself. Otherwise a leader of an earlier term could repair the
  // log.
  if (term > saved.term) persist(ctx);
}

// A record that fails its checksum is not a torn write. This server may have acknowledged it and those behind it, and they may be
// committed. A server that truncates and goes on as if nothing were missing loses them (Alagappan et al., Protocol-Aware
// Recovery, FAST 2018, section 2.3). So the server truncates, and neither votes nor stands until the leader has given it as much
// as it once had. A quorum of the others still meets every quorum that this server was part of.
//
// A crash keeps some of a handler's writes, and keeps saved values and the log independently. So the log is cut only when the
// loss is durably noted (LossSaved). The note is removed only when the leader's entries are durable (LossMended).
void Node::open_log(sim::Ctx& ctx) {
  repair_until = ctx.saved<Repair>().until;
  Log mine = log(ctx);
  const std::uint64_t damaged = mine.first_damaged();
  if (damaged == 0) return;
  ctx.mark("log-damaged");
  BUG(rot_truncates) return mine.truncate(damaged);
  opening = true;
  repair_until = std::max(repair_until, mine.last());
  ctx.save(Repair{repair_until});
  ctx.send(ctx.self(), LossSaved{});
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const LossSaved&) {
  opening = false;
  Log mine = log(ctx);
  if (const std::uint64_t damaged = mine.first_damaged(); damaged != 0) mine.truncate(damaged);
  read_members(ctx);
}

void Node::repaired(sim::Ctx& ctx, std::uint64_t up_to) const {
  if (repair_until != 0 && up_to >= repair_until) ctx.send(ctx.self(), LossMended{repair_until});
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const LossMended& mended) {
  if (mended.until != repair_until || repair_until == 0) return;
  ctx.mark("log-repaired");
  repair_until = 0;
  ctx.save(Repair{});
}

void Node::persist(sim::Ctx& ctx) const {
  BUG(vote_not_persisted) return;
  BUG(term_vote_torn) ctx.save(TornTerm{term});
  BUG(term_vote_torn) ctx.save(TornVote{voted_for});
  UNLESS_BUG(term_vote_torn) ctx.save(HardState{term, voted_for});
}

// ---- clients --------------------------------------------------------------------------------------------------------

void Node::on(sim::Ctx& ctx, sim::NodeId, const kv::Request& request) {
  if (role != Role::leader) {
    refuse(ctx, request.session, request.sequence);
    return;
  }
  const bool is_read = request.command.function == kv::Function::read;
  bool without_log = is_read && config.reads != ReadMode::log;
  BUG(reads_as_usual) without_log = false;
  if (without_log) {
    read(ctx, request);
    return;
  }
  // §6.3: the last request of a session is answered again. Nobody waits for an older one.
  if (const kv::Done* last = machine.last_of(request.session); last != nullptr && request.sequence <= last->sequence) {
    BUG(repeated_unanswered) return;
    if (request.sequence == last->sequence) answer(ctx, request.session, request.sequence, last->answer);
    return;
  }
  if (successor) return refuse(ctx, request.session, request.sequence);
  ctx.expect("reads-as-set", !is_read || config.reads == ReadMode::log);
  propose(ctx, ctx.share(request));
  replicate(ctx, false);
}

}  // namespace protocols::raft
