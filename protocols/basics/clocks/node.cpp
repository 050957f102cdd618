#include "protocols/basics/clocks/node.hpp"

#include <algorithm>
#include <utility>

#include "sim/check/bugs.hpp"

namespace protocols::clocks {

std::string Config::wrong(std::size_t nodes) const {
  if (tick <= sim::Duration{}) return "tick is 0, expected more";
  if (pause <= sim::Duration{}) return "pause is 0, expected more";
  if (reserve < tick) return "reserve (" + to_text(reserve) + ") is below tick (" + to_text(tick) + ")";
  if (max_offset > sim::Duration{} && max_offset < tick)
    return "max_offset (" + to_text(max_offset) + ") is below tick (" + to_text(tick) + ")";
  if (counter_bits < 1 || counter_bits > 32) return "counter_bits (" + std::to_string(counter_bits) + ") is not in 1..32";
  if (audience >= nodes && audience > 0)
    return "audience (" + std::to_string(audience) + ") is not below the number of nodes (" + std::to_string(nodes) + ")";
  return {};
}

HybridLimits Config::limits() const {
  return {.max_ahead = max_offset.ns / tick.ns, .max_counter = static_cast<std::uint32_t>((std::uint64_t{1} << counter_bits) - 1)};
}

Node::Node(const Config& c, Mutant m) : config(c), mutant(m) { hybrid.limits = c.limits(); }

void Node::start(sim::Ctx& ctx) {
  const auto peers = ctx.peers();
  place = static_cast<std::uint32_t>(std::find(peers.begin(), peers.end(), ctx.self()) - peers.begin());
  Kept kept = ctx.saved<Kept>();
  lamport = kept.lamport;
  vector = std::move(kept.vector);
  vector.counts.resize(peers.size());
  reserved = ctx.saved<Reserved>().until;
  UNLESS_BUG(bound_forgotten) hybrid.last.time = reserved;
  if (reserved > 0 && reserved > ticks(ctx.now())) ctx.mark("clock-behind");
  ctx.set_timer(Say{}, ctx.jitter({}, config.pause * 2));
}

void Node::on(sim::Ctx& ctx, const Say&) {
  lamport.tick();
  vector.tick(place);
  hybrid.tick(ticks(ctx.now()), mutant);
  keep(ctx);
  send(ctx);
  show(ctx, {lamport.time, ctx.self()});
  ctx.tell(Acted{Act::sent, {lamport.time, ctx.self()}});
  ctx.set_timer(Say{}, ctx.jitter({}, config.pause * 2));
}

// What leaves this node waits until this is durable.
void Node::keep(sim::Ctx& ctx) {
  UNLESS_BUG(clocks_in_memory) ctx.save(Kept{lamport, vector});
  bool within = hybrid.last.time < reserved;
  BUG(bound_included) within = hybrid.last.time <= reserved;
  if (within) return;
  reserved = hybrid.last.time + config.reserve.ns / config.tick.ns;
  ctx.save(Reserved{reserved});
}

void Node::send(sim::Ctx& ctx) {
  const sim::Payload line = ctx.share(Line{{lamport.time, ctx.self()}, vector, hybrid.last});
  const auto peers = ctx.peers();
  if (config.audience == 0) {
    for (const sim::NodeId peer : peers) {
      if (peer != ctx.self()) ctx.send(peer, line);
    }
    return;
  }
  for (std::uint32_t i = 0; i < config.audience; ++i) {
    const std::uint64_t steps = 1 + ctx.choose("listener", peers.size() - 1);
    ctx.send(peers[(place + steps) % peers.size()], line);
  }
}

// A line from a clock that is far ahead would pull this clock along, and then all others. So it is refused before it changes
// anything.
void Node::on(sim::Ctx& ctx, sim::NodeId, const Line& line) {
  BUG(refused_too_late) lamport.receive(line.lamport.time);
  if (!hybrid.receive(ticks(ctx.now()), line.hybrid, mutant)) {
    ctx.expect("refused-for-reason", hybrid.limits.max_ahead > 0 && line.hybrid.time - ticks(ctx.now()) > hybrid.limits.max_ahead);
    ctx.mark("line-refused");
    ctx.tell(Acted{Act::refused, line.lamport});
    return;
  }
  lamport.receive(line.lamport.time, mutant);
  vector.receive(place, line.vector, mutant);
  show(ctx, line.lamport);
  ctx.tell(Acted{Act::received, line.lamport});
}

// All nodes show the lines that they have in one order, whenever these arrive.
void Node::show(sim::Ctx& ctx, const LamportStamp& line) {
  const auto earlier = [&](const LamportStamp& a, const LamportStamp& b) {
    BUG(no_tie_break) return a.time < b.time;
    return a < b;
  };
  const auto at = std::upper_bound(shown.begin(), shown.end(), line, earlier);
  bool dropped = std::find(shown.begin(), at, line) != at;  // it came twice
  BUG(late_lines_dropped) dropped = dropped || at != shown.end();
  if (dropped) return;
  if (at != shown.begin() && std::prev(at)->time == line.time) ctx.mark("tie");
  shown.insert(at, line);
  if (shown.size() > config.shown) shown.erase(shown.begin());
}

}  // namespace protocols::clocks
