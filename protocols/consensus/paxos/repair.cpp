// How an acceptor recovers after its disk has lost votes (node.hpp says why this is enough).
#include "protocols/consensus/paxos/node.hpp"

namespace protocols::paxos {

// A record that fails its checksum is not a torn write. Others may know of it and those behind it, and count them for a chosen
// command. A crash keeps some of a handler's writes, and keeps saved values and the log independently. So the log is cut only
// when the loss is durably noted (LossSaved). The note is removed only when the votes that make up for it are durable
// (LossMended).
void Node::find_damage(sim::Ctx& ctx) {
  repair = ctx.saved<Repair>();
  Log mine = log(ctx);
  const std::uint64_t damaged = mine.first_damaged();
  if (damaged == 0) return;
  ctx.mark("log-damaged");
  BUG(rot_forgotten) return mine.truncate(damaged);
  opening = true;
  repair = {repair.damages + 1, true};
  ctx.save(repair);
  ctx.send(ctx.self(), LossSaved{});
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const LossSaved&) {
  opening = false;
  Log mine = log(ctx);
  if (const std::uint64_t damaged = mine.first_damaged(); damaged != 0) mine.truncate(damaged);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const RepairQuery& query) {
  if (role != Role::leader || query.ballot != promised) return;
  Progress& p = own.progress[place_of(ctx, from)];
  if (query.held < p.match) {  // it needs the lost slots again
    p.match = query.held;
    p.beyond.clear();
    // A query that was overtaken looks like a new loss. Each Accept brings a query, so a new window for each would multiply them.
    bool rewinds = !p.rewound;
    BUG(rewinds_for_each_query) rewinds = true;
    if (rewinds) {
      p.rewound = true;
      p.floor = p.match;
      p.next = p.match + 1;
    }
  }
  ctx.send_at_once(from, RepairAnswer{promised, query.damages, last()});
}

// If the acceptor has promised a higher ballot, the leader of this one might not know of all its votes.
void Node::on(sim::Ctx& ctx, sim::NodeId, const RepairAnswer& answer) {
  std::uint64_t expected = repair.damages;
  BUG(repaired_once) expected = 1;
  if (!repair.active || answer.damages != expected || answer.ballot != promised) return;
  repair_until = answer.last;
  repaired(ctx);
}

void Node::repaired(sim::Ctx& ctx) const {
  if (repair.active && repair_until && held >= *repair_until) ctx.send(ctx.self(), LossMended{repair.damages});
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const LossMended& mended) {
  if (!repair.active || mended.damages != repair.damages) return;
  ctx.mark("log-repaired");
  repair.active = false;
  repair_until.reset();
  ctx.save(repair);
}

}  // namespace protocols::paxos
