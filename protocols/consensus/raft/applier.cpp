// Another node of this process applies the log, instead of the key-value store here (protocols/parts/log).
#include <algorithm>

#include "protocols/consensus/raft/node.hpp"

namespace protocols::raft {

void Node::on(sim::Ctx& ctx, sim::NodeId, const log::Propose& proposal) {
  if (role != Role::leader) return;
  successor.reset();  // the attached node cannot take a refusal
  wake(ctx);
  propose(ctx, proposal.command);
  replicate(ctx, false);
}

bool Node::rests(sim::Ctx& ctx) {
  const std::uint64_t last = log(ctx).last();
  const auto has_all = [&](const Progress& p) { return p.match == last; };
  return rest(ctx, commit_index == last && std::all_of(progress.begin(), progress.end(), has_all), {term, last});
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const log::Rest& rest) { rest_with(ctx, from, rest, {term, log(ctx).last()}); }

void Node::on(sim::Ctx& ctx, sim::NodeId, const log::Lead&) {
  if (role != Role::leader && repair_until == 0 && applier.pulse != log::Pulse::closed) stand(ctx);
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const log::Close&) {
  drop_reads(ctx);
  close(ctx);
}

}  // namespace protocols::raft
