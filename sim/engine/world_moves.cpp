// A run whose order is given: what a handler schedules waits in a list, and each move takes one event from it.
#include <algorithm>
#include <utility>

#include "sim/engine/life_cycle.hpp"
#include "sim/engine/world.hpp"

namespace sim {

void World::follow(std::vector<search::Move> moves) {
  following_ = Rc<Following>::make(Following{.moves = std::move(moves)});
  stage_.topology.network() = Network(seed_, Link{});
  for (std::uint32_t i = 0; i < size(); ++i) {
    NodeSlot& s = change(NodeId{i});
    s.instant_sync = true;
    s.line = {};
  }
  gather_pending();
}

// Timers are found at their nodes, and a planned fault does not happen.
void World::gather_pending() {
  std::vector<Event> made;
  while (stage_.queue.due(Time::max())) made.push_back(stage_.queue.take());
  stage_.queue = EventQueue();
  const auto number = [](const Event& e) { return e.kind == EventKind::message ? e.detail.message.number : 0; };
  std::stable_sort(made.begin(), made.end(), [&](const Event& a, const Event& b) { return number(a) < number(b); });
  for (Event& event : made) {
    if (event.kind == EventKind::start || event.kind == EventKind::message || event.kind == EventKind::end)
      following_.write().pending.push_back(std::move(event));
  }
}

bool World::step_as_told() {
  while (following_->next < following_->moves.size()) {
    std::vector<Event>& pending = following_.write().pending;
    const auto is_end = [](const Event& event) { return event.kind == EventKind::end; };
    for (const Event& end : pending) {
      if (is_end(end)) end_process(stage_, end.to, end.detail.end.how, end.detail.end.code);
    }
    std::erase_if(pending, is_end);
    const search::Move move = following_->moves[following_.write().next++];
    stage_.now = now() + search::kBetweenMoves;
    const bool happened = index(move.node) < size() && make_move(move);
    gather_pending();
    if (!happened) following_.write().next = following_->moves.size();
    if (move.kind != search::Move::Kind::lose) return happened;
  }
  return false;
}

bool World::make_move(const search::Move& move) {
  using enum search::Move::Kind;
  if (move.kind == crash) {
    if (std::optional<Disk> synced = std::exchange(following_.write().synced, {})) change(move.node).disk = *std::move(synced);
    Fault fault;
    fault.kind = FaultKind::kill;
    fault.target.nodes = {move.node};
    following_.write().crash = faults_.plan(std::move(fault), {});
  }
  if (move.kind == crash || move.kind == restart) {
    const FaultPhase phase = move.kind == crash ? FaultPhase::begins : FaultPhase::ends;
    return following_->crash < faults_.size() &&
           on_fault({.detail = EventDetail::Fault{following_->crash, phase}, .kind = EventKind::fault});
  }
  NodeSlot& s = change(move.node);
  Event event;
  if (move.kind == timer) {
    const auto due =
        std::find_if(s.timers.begin(), s.timers.end(), [&](const Timer& t) { return t.armed && t.what.digest() == move.what; });
    if (due == s.timers.end()) return false;
    const auto place = static_cast<std::uint32_t>(due - s.timers.begin());
    s.timers.set(Payload(due->what), now(), due->cause);
    event = {.detail = EventDetail::Timer{place, s.timers[place].generation},
             .to = move.node,
             .incarnation = s.incarnation,
             .kind = EventKind::timer};
  } else {
    std::vector<Event>& pending = following_.write().pending;
    const auto at = std::find_if(pending.begin(), pending.end(), [&](const Event& e) {
      if (e.to != move.node || (e.kind == EventKind::start) != (move.kind == start)) return false;
      if (e.kind == EventKind::start) return true;
      return e.from == move.from && e.what.digest() == move.what && (!e.detail.message.within || e.incarnation == s.incarnation);
    });
    if (at == pending.end()) return false;
    event = *at;
    if (move.kind != duplicate) pending.erase(at);
  }
  const EventDetail::Message message = event.kind == EventKind::message ? event.detail.message : EventDetail::Message{};
  if (move.kind == duplicate)
    stage_.record(RecordKind::duplicate, event.to, event.from, &event.what, {}, event.cause, {}, message.number);
  if (move.kind == lose) {
    ++stage_.counters.lost;
    stage_.record(RecordKind::drop, event.to, event.from, &event.what, "loss", event.cause, message.sent, message.number);
    return true;
  }
  s.clock = {.gained = move.clock - (now() - Time{})};
  s.streams = search::streams_in(seed_, move.node, *s.node);
  if (!move.unsynced) return handle_move(move, std::move(event));
  following_.write().synced = s.disk;
  s.instant_sync = false;
  const bool handled = handle_move(move, std::move(event));
  s.instant_sync = true;
  return handled;
}

}  // namespace sim
