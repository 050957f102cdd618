#include "protocols/compute/actors/journal.hpp"

namespace protocols::actors {

void Journal::start(sim::Ctx& ctx) {
  table = ctx.saved<Table>();
  const auto log = ctx.log<Append>("events");
  for (std::uint64_t i = log.first(); i <= log.last(); ++i) add(log.at(i));
}

void Journal::add(const Append& append) {
  History& history = histories[append.entity];
  history.length += append.events.size();
  history.writer = append.writer;
  history.ticket = append.ticket;
  history.events.insert(history.events.end(), append.events.begin(), append.events.end());
  if (!append.snapshot) return;
  history.snapshot = append.snapshot;
  history.events.clear();
}

void Journal::on(sim::Ctx& ctx, NodeId from, const Append& append) {
  const History& history = histories[append.entity];
  if (history.length == append.length) {
    ctx.log<Append>("events").append(append);
    add(append);
  }
  ctx.send(from, Appended{append.entity, append.ticket, history.writer == append.writer && history.ticket == append.ticket});
}

void Journal::on(sim::Ctx& ctx, NodeId from, const Recover& recover) {
  const History& history = histories[recover.entity];
  ctx.send(from, Recovered{recover.entity, recover.ticket, history.length, history.snapshot, history.events});
}

void Journal::on(sim::Ctx& ctx, NodeId from, const Swap& swap) {
  if (swap.table.version == table.version + 1) {
    table = swap.table;
    ctx.save(table);
  }
  ctx.send(from, table);
}

}  // namespace protocols::actors
