// The life of actors: birth, end, restart, and who is told. The rules are those of Erlang's supervisor. As in Pekko, a restarted
// actor keeps its address and its mailbox, and loses its state, its children and the message that it failed on.
#include <algorithm>

#include "protocols/compute/actors/node.hpp"

namespace protocols::actors {

std::uint32_t Node::create(sim::Ctx& ctx, Behaviour actor, std::uint32_t parent, const Options& options) {
  if (vacant.empty()) {
    vacant.push_back(static_cast<std::uint32_t>(cells.size()));
    cells.emplace_back();
  }
  const std::uint32_t slot = vacant.back();
  vacant.pop_back();
  ++counts.spawned;
  if (options.restart != Restart::temporary) extras[slot].first = actor;
  Cell& cell = cells[slot];
  cell.behaviour = std::move(actor);
  cell.uid = next_number();
  cell.parent = parent;
  cell.capacity = options.mailbox.value_or(config.mailbox);
  cell.restart = options.restart;
  if (parent != kNobody) cell.older = std::exchange(cells[parent].youngest, slot);
  if (cell.older != kNobody) cells[cell.older].younger = slot;
  if (!options.name.empty()) names[extras[slot].name.emplace(sim::digest_of_text(options.name))] = slot;
  if (config.trace || !options.name.empty()) {
    const std::string node = ctx.peers().size() > 1 ? ctx.name() + "/" : "";
    cell.name = ctx.share(sim::Text{node + (options.name.empty() ? name_of(slot) : std::string(options.name))});
  }
  return slot;
}

// ---- supervision ----------------------------------------------------------------------------------------------------

void Node::exits(sim::Ctx& ctx, std::uint32_t slot, Why why) {
  if (cells[slot].entity && why == Why::failed) {
    reset(ctx, slot, why);
    return recover(ctx, slot);
  }
  for (;;) {
    const std::uint32_t parent = cells[slot].parent;
    const Restart when = cells[slot].restart;
    if (when == Restart::temporary || (when == Restart::transient && why != Why::failed)) return end(ctx, slot, why);
    if (may_restart(ctx, parent)) return restart(ctx, slot, why);
    end(ctx, slot, why);
    say(ctx, parent, "gives up: too many restarts");
    ctx.mark("supervisor-gives-up");
    slot = parent;
    why = Why::shutdown;
  }
}

Supervision Node::supervision_of(std::uint32_t slot) const {
  const Supervision usual{config.strategy, config.intensity, config.period};
  return extras.contains(slot) ? extras.at(slot).supervision.value_or(usual) : usual;
}

// Erlang counts in whole seconds, and the restart that is due counts too.
bool Node::may_restart(sim::Ctx& ctx, std::uint32_t supervisor) {
  const Supervision how = supervision_of(supervisor);
  const std::int64_t now = ctx.steady_now().ns / (1_s).ns;
  std::vector<std::int64_t>& seconds = extras[supervisor].restart_seconds;
  seconds.erase(seconds.begin(), std::lower_bound(seconds.begin(), seconds.end(), now - how.period.ns / (1_s).ns));
  seconds.push_back(now);
  BUG(intensity_ignored) return true;
  return seconds.size() <= how.intensity;
}

void Node::restart(sim::Ctx& ctx, std::uint32_t slot, Why why) {
  const std::uint32_t parent = cells[slot].parent;
  Supervision how = supervision_of(parent);
  ctx.tell(Restarted{ref_of(ctx, parent), cells[parent].restarts, how.intensity, how.period});
  ctx.mark("restarted");
  if (config.trace) say(ctx, parent, "restarts ", name_of(slot));
  BUG(siblings_not_restarted) how.strategy = Strategy::one_for_one;
  reset(ctx, slot, why);
  // From the youngest to the oldest, which is the reverse of the order in which `births` starts them.
  for (std::uint32_t next = how.strategy == Strategy::one_for_one ? slot : cells[parent].youngest; next != kNobody;) {
    const std::uint32_t child = std::exchange(next, cells[next].older);
    if (cells[child].restart == Restart::temporary) {
      end(ctx, child, Why::shutdown);
      continue;
    }
    if (child != slot) reset(ctx, child, Why::shutdown);
    births.push_back(child);
    if (child == slot && how.strategy != Strategy::one_for_all) break;
  }
}

void Node::reset(sim::Ctx& ctx, std::uint32_t slot, Why why) {
  end_children(ctx, slot);
  halt(ctx, slot, why);
  Cell& cell = cells[slot];
  Extra& extra = extras.at(slot);
  cell.behaviour = cell.entity ? region.kinds.at(extra.entity.slot) : extra.first;
  cell.paused = false;
  ++cell.restarts;
  ++counts.restarts;
  extra.supervision.reset();
  extra.restart_seconds.clear();
  BUG(restart_drops_mailbox) cell.mailbox.clear();
}

// ---- ends -----------------------------------------------------------------------------------------------------------

void Node::end(sim::Ctx& ctx, std::uint32_t slot, Why why) {
  end_children(ctx, slot);
  remove(ctx, slot, why);
}

// The youngest first, and each after its own. It does not recurse: a chain of actors can be a million long.
void Node::end_children(sim::Ctx& ctx, std::uint32_t slot) {
  for (std::uint32_t at = slot; at != slot || cells[at].youngest != kNobody;) {
    if (cells[at].youngest != kNobody) {
      at = cells[at].youngest;
    } else {
      remove(ctx, std::exchange(at, cells[at].parent), Why::shutdown);
    }
  }
}

// What an end and a restart have in common.
void Node::halt(sim::Ctx& ctx, std::uint32_t slot, Why why) {
  if (cells[slot].entity) {
    for (const Addressed& held : std::exchange(entity_in(slot).held, {})) bury(ctx, held.to, held.letter, Dead::not_journaled);
  }
  if (std::exchange(cells[slot].started, false)) {
    Self self(*this, ctx, slot, nullptr);
    self.ending_ = true;
    cells[slot].behaviour->stopped(self);
  }
  if (config.trace) say(ctx, slot, "stops: ", sim::enum_name(why));
  const auto extra = extras.find(slot);
  if (extra == extras.end()) return;
  cells[slot].mailbox.splice(cells[slot].mailbox.begin(), extra->second.stash);
  for (const Ref other : std::exchange(extra->second.watching, {}))
    signal(ctx, {.order = Order::unwatch, .actor = other, .watcher = ref_of(ctx, slot)});
}

void Node::remove(sim::Ctx& ctx, std::uint32_t slot, Why why) {
  halt(ctx, slot, why);
  const Ref ref = ref_of(ctx, slot);
  const Cell cell = std::move(cells[slot]);
  cells[slot] = {.queued = cell.queued};
  vacant.push_back(slot);
  takes.push_back({.from = {}, .to = ref, .number = 0});
  if (cell.older != kNobody) cells[cell.older].younger = cell.younger;
  if (cell.younger != kNobody) cells[cell.younger].older = cell.older;
  if (cell.parent != kNobody && cell.younger == kNobody) cells[cell.parent].youngest = cell.older;
  for (const Letter& letter : cell.mailbox) bury(ctx, ref, letter, Dead::no_actor);
  const auto extra = extras.extract(slot);
  if (!extra) return;
  if (extra.mapped().name) names.erase(*extra.mapped().name);
  if (cell.entity) region.entities.erase(key_of(extra.mapped().entity));
  for (const auto& [watcher, as] : extra.mapped().watchers)
    signal(ctx, {.order = Order::ended, .actor = as, .watcher = watcher, .why = why});
}

// ---- watches --------------------------------------------------------------------------------------------------------

void Node::signal(sim::Ctx& ctx, const Signal& signal) {
  const Ref to = signal.order == Order::ended ? signal.watcher : signal.actor;
  const auto refuse = [&](Why why) {
    if (signal.order == Order::watch) this->signal(ctx, {Order::ended, signal.actor, signal.watcher, why});
  };
  if (to && to.node != ctx.self()) {
    if (!membership.reachable(to.node)) return refuse(Why::no_connection);
    return ctx.send_on(connection_to(ctx, to.node), signal);
  }
  const std::uint32_t slot = find(to);
  if (slot == kNobody) return refuse(Why::no_actor);
  switch (signal.order) {
    case Order::watch: extras[slot].watchers.emplace(signal.watcher, signal.actor); break;
    case Order::unwatch: extras[slot].watchers.erase({signal.watcher, signal.actor}); break;
    case Order::stop: end(ctx, slot, Why::shutdown); break;
    case Order::ended: notify(ctx, slot, ctx.share(Terminated{signal.actor, signal.why}), Kind::signal); break;
  }
}

void Node::on(sim::Ctx& ctx, NodeId, const Signal& it) {
  const Event event(*this, ctx);
  signal(ctx, it);
}

}  // namespace protocols::actors
