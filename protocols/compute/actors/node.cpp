// Turns and mail: which actor runs next, and how a letter reaches a mailbox or dies.
#include "protocols/compute/actors/node.hpp"

#include <algorithm>

namespace protocols::actors {

namespace {

/// The seed chooses among this many actors that have waited longest. So none starves.
constexpr std::size_t kCandidates = 32;

std::string origin_of(const Letter& letter) {
  if (!letter.signature) return {};
  return " from " + letter.signature.as<sim::Text>()->text + " (letter " + std::to_string(letter.number) + ")";
}

}  // namespace

void Node::start(sim::Ctx& ctx) {
  membership.start(ctx);
  life = membership.promises.epoch - 1;
  const Event event(*this, ctx);
  births.push_back(create(ctx, std::exchange(program, {}), kNobody, {.name = "root"}));
  if (ctx.peers().size() > 1 || !config.journal.empty()) ctx.set_timer(Tick{}, {});
}

// ---- turns ----------------------------------------------------------------------------------------------------------

void Node::on(sim::Ctx& ctx, const Turn&) {
  Event event(*this, ctx);
  turning = false;
  std::uint32_t done = 0;
  while (done < config.batch && step(ctx)) ++done;
  event.steps = std::max(done, 1U);
}

void Node::settle(sim::Ctx& ctx, std::uint32_t steps) {
  if (!region.leaving.empty()) hand_off(ctx);
  if (!takes.empty()) ctx.tell(Takes{std::exchange(takes, {})});
  if (turning || (births.empty() && served == ready.size())) return;
  turning = true;
  ctx.set_timer(Turn{}, config.message_time * steps);
}

bool Node::step(sim::Ctx& ctx) {
  while (!births.empty()) {
    const std::uint32_t slot = births.back();
    births.pop_back();
    if (!cells[slot].behaviour || cells[slot].started || cells[slot].journaling) continue;
    begin(ctx, slot);
    return true;
  }
  while (served < ready.size()) {
    const std::size_t candidates = std::min(ready.size() - served, kCandidates);
    if (candidates > 1) std::swap(ready[served], ready[served + ctx.choose("next-actor", candidates)]);
    const std::uint32_t slot = ready[served++];
    if (served * std::size_t{2} >= ready.size()) ready.erase(ready.begin(), ready.begin() + std::exchange(served, 0));
    cells[slot].queued = false;
    if (!cells[slot].can_take()) continue;
    take(ctx, slot);
    return true;
  }
  return false;
}

void Node::schedule(std::uint32_t slot) {
  Cell& cell = cells[slot];
  if (cell.queued || !cell.can_take()) return;
  cell.queued = true;
  ready.push_back(slot);
}

void Node::begin(sim::Ctx& ctx, std::uint32_t slot) {
  say(ctx, slot, cells[slot].restarts == 0 ? "starts as " : "starts again as ", cells[slot].behaviour->type().name);
  cells[slot].started = true;
  if (cells[slot].entity) ctx.tell(EntityStarted{extras.at(slot).entity, name_of(slot)});
  const std::size_t born = births.size();
  Self self(*this, ctx, slot, nullptr);
  cells[slot].behaviour->start(self);
  conclude(ctx, self, born);
}

void Node::take(sim::Ctx& ctx, std::uint32_t slot) {
  const Letter letter = std::move(cells[slot].mailbox.front());
  cells[slot].mailbox.pop_front();
  const auto* terminated = letter.kind == Kind::signal ? letter.what.as<Terminated>() : nullptr;
  // It has unwatched since, or has heard it already.
  if (terminated != nullptr && !letter.stashed && extras[slot].watching.erase(terminated->who) == 0)
    return void(++counts.processed);
  if (letter.from && !letter.stashed && letter.kind != Kind::answer)
    takes.push_back({letter.from, letter.routed ? extras.at(slot).entity : ref_of(ctx, slot), letter.number});
  if (config.trace) say(ctx, slot, "gets " + std::string(letter.what.name()), origin_of(letter));
  if (cells[slot].entity && letter.routed) entity_in(slot).used = ctx.steady_now();

  const std::size_t born = births.size();
  Self self(*this, ctx, slot, &letter);
  if (cells[slot].behaviour->receive(self, letter.what)) {
    counts.processed += self.stashed_ ? 0 : 1;
  } else {
    bury(ctx, ref_of(ctx, slot), letter, Dead::unhandled);
    if (terminated != nullptr) self.fail("it does not handle Terminated");
  }
  BUG(failed_message_retried)
    if (self.end_ == Why::failed) notify(ctx, slot, letter.what, Kind::plain);
  conclude(ctx, self, born);
}

void Node::conclude(sim::Ctx& ctx, Self& self, std::size_t born) {
  const std::uint32_t slot = self.slot_;
  if (births.size() > born + 1) std::reverse(births.begin() + static_cast<std::ptrdiff_t>(born), births.end());
  if (self.next_) {
    say(ctx, slot, "becomes ", self.next_->type().name);
    cells[slot].behaviour = std::move(self.next_);
  }
  if (!self.events_.empty() && self.end_ != Why::failed) {
    // Its answers still wait for the journal.
    if (std::exchange(self.end_, std::nullopt)) entity_in(slot).passivating = true;
    append(ctx, slot, std::move(self.events_));
  }
  if (self.end_) {
    exits(ctx, slot, *self.end_);
  } else {
    schedule(slot);
    if (cells[slot].entity) passivate_if_idle(ctx, slot);
  }
  for (const Ref other : self.stops_) signal(ctx, {.order = Order::stop, .actor = other, .watcher = {}});
}

// ---- mail -----------------------------------------------------------------------------------------------------------

std::uint32_t Node::find(Ref actor) const {
  if (actor.slot == Ref::kNamed) {
    const auto found = names.find(actor.uid);
    return found == names.end() ? kNobody : found->second;
  }
  return actor.slot < cells.size() && cells[actor.slot].uid == actor.uid ? actor.slot : kNobody;
}

void Node::dispatch(sim::Ctx& ctx, Ref to, Letter&& letter) {
  if (to.is_entity()) return route(ctx, to, std::move(letter));
  if (to.node == ctx.self() || !to) return deliver(ctx, to, std::move(letter));
  transmit(ctx, to.node, {.to = to, .letter = std::move(letter)});
}

void Node::deliver(sim::Ctx& ctx, Ref to, Letter&& letter) {
  const bool answer = to.slot == Ref::kAsk;
  const std::uint32_t slot = answer ? close_ask(to.uid) : find(to);
  if (slot == kNobody) return bury(ctx, to, letter, answer ? Dead::too_late : Dead::no_actor);
  if (answer) {
    ctx.cancel_timer(Deadline{to.uid});
    letter.kind = Kind::answer;
    letter.ask = to.uid;
  }
  enqueue(ctx, slot, std::move(letter));
}

void Node::enqueue(sim::Ctx& ctx, std::uint32_t slot, Letter&& letter) {
  Cell& cell = cells[slot];
  if (cell.capacity != 0 && cell.mailbox.size() >= cell.capacity && letter.kind < Kind::answer)
    return bury(ctx, ref_of(ctx, slot), letter, Dead::mailbox_full);
  cell.mailbox.push_back(std::move(letter));
  counts.deepest = std::max<std::uint64_t>(counts.deepest, cell.mailbox.size());
  schedule(slot);
}

void Node::notify(sim::Ctx& ctx, std::uint32_t slot, Payload what, Kind kind) {
  enqueue(ctx, slot, {.what = std::move(what), .number = ++counts.sent, .kind = kind});
}

void Node::bury(sim::Ctx& ctx, Ref to, const Letter& letter, Dead why) {
  if (++counts.dead[static_cast<std::size_t>(why)] == 1) ctx.mark("dead-letter");
  if (config.trace) {
    const std::string what = std::string(letter.what.name()) + " is a dead letter (" + sim::enum_name(why) + ")";
    const std::uint32_t receiver = to.node == ctx.self() ? find(to) : kNobody;
    const std::uint32_t sender = letter.from.node == ctx.self() ? find(letter.from) : kNobody;
    if (receiver != kNobody) {
      say(ctx, receiver, what, origin_of(letter));
    } else {
      sender != kNobody ? say(ctx, sender, "its ", what) : ctx.note(what + origin_of(letter));
    }
  }
  const std::uint32_t slot = find(listener);
  if (slot == kNobody || letter.what.as<DeadLetter>() != nullptr) return;
  notify(ctx, slot, ctx.share(DeadLetter{.what = letter.what, .from = letter.from, .to = to, .why = why}), Kind::plain);
}

std::uint32_t Node::close_ask(std::uint64_t ask) {
  const auto open = asks.extract(ask);
  const std::uint32_t slot = open ? find(open.mapped().actor) : kNobody;
  return slot != kNobody && cells[slot].restarts == open.mapped().restarts ? slot : kNobody;
}

void Node::on(sim::Ctx& ctx, const Deadline& deadline) {
  const Event event(*this, ctx);
  const std::uint32_t slot = close_ask(deadline.ask);
  if (slot == kNobody) return;
  ctx.mark("ask-timed-out");
  notify(ctx, slot, ctx.share(TimedOut{deadline.ask}), Kind::signal);
}

void Node::on(sim::Ctx& ctx, const Alarm& alarm) {
  const Event event(*this, ctx);
  const std::uint32_t slot = find(alarm.actor);
  if (slot == kNobody || cells[slot].restarts != alarm.restarts) return;
  if (alarm.what) return notify(ctx, slot, alarm.what, Kind::signal);
  cells[slot].paused = false;
  schedule(slot);
  if (cells[slot].entity) passivate_if_idle(ctx, slot);
}

// ---- the trace ------------------------------------------------------------------------------------------------------

std::string Node::name_of(std::uint32_t slot) const {
  const Cell& cell = cells[slot];
  if (cell.name) return cell.name.as<sim::Text>()->text;
  return kebab(cell.behaviour->type().name) + "#" + std::to_string(cell.uid & kNobody);
}

// The viewer follows an actor by these notes (viz/model/actors.hpp).
void Node::say(sim::Ctx& ctx, std::uint32_t slot, std::string_view what, std::string_view more) const {
  if (config.trace) ctx.note(("actor " + name_of(slot) + ": ").append(what).append(more));
}

}  // namespace protocols::actors
