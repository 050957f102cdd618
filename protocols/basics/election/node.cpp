#include "protocols/basics/election/node.hpp"

#include <algorithm>

namespace protocols::election {

std::string Config::wrong() const {
  if (delay <= sim::Duration{}) return "delay must be above 0s";
  if (heartbeat_interval <= sim::Duration{}) return "heartbeat_interval must be above 0s";
  if (has_lease() && lease <= margin + delay * 2) {
    return "lease (" + to_text(lease) + ") must be longer than margin and two delays (" + to_text(margin + delay * 2) + ")";
  }
  return {};
}

std::vector<std::string> Config::starts() const {
  if (algorithm != Algorithm::stored_lease) return {};
  return {sim::enum_name(log)};
}

Node::Node(const Config& c, Mutant m) : config(c), mutant(m) {}

void Node::start(sim::Ctx& ctx) {
  if (config.algorithm == Algorithm::lease) return open_lease(ctx);
  if (config.algorithm == Algorithm::stored_lease) return open_stored_lease(ctx);
  const auto peers = ctx.peers();
  const auto place = std::find(peers.begin(), peers.end(), ctx.self()) - peers.begin();
  bool is_starter = config.starters == 0 || place < config.starters;
  // Garcia-Molina: a process that recovers holds an election. One that is under way may have asked it while it was down.
  if (!is_starter && config.algorithm == Algorithm::bully) is_starter = ctx.steady_now() > sim::Time{};
  bool starts = is_starter;
  BUG(all_start) starts = true;
  if (config.algorithm == Algorithm::bully) {
    open_bully(ctx, starts);
  } else {
    open_ring(ctx, starts);
  }
  ctx.expect("starts-as-set", (leads || phase == Phase::asked) == is_starter);
}

void Node::lead(sim::Ctx& ctx) {
  phase = Phase::idle;
  leads = true;
  leader = ctx.self();
  ctx.tell(Won{epoch});
}

void Node::on(sim::Ctx& ctx, const ElectionDue&) {
  switch (config.algorithm) {
    case Algorithm::bully: return close_election(ctx);
    case Algorithm::chang_roberts:
    case Algorithm::hirschberg_sinclair:
      if (!leader) begin_epoch(ctx);
      return;
    case Algorithm::lease: return phase == Phase::asked ? give_up(ctx) : ask(ctx);
    case Algorithm::stored_lease: return claim(ctx);
  }
}

void Node::on(sim::Ctx& ctx, const Work&) {
  if (!leads) return;
  if (config.algorithm == Algorithm::bully) return proclaim(ctx, true);
  bool over = ctx.steady_now() >= holding.until;
  BUG(works_past_lease) over = false;
  if (over) {
    ctx.mark("lease-ran-out");
    leads = false;
    leader.reset();
    return;
  }
  ctx.tell(Worked{epoch});
  BUG(works_too_rarely) return ctx.set_timer(Work{}, config.heartbeat_interval * 10);
  ctx.set_timer(Work{}, config.heartbeat_interval);
}

}  // namespace protocols::election
