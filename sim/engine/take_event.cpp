#include "sim/engine/take_event.hpp"

#include <algorithm>
#include <cassert>
#include <tuple>

#include "sim/engine/director.hpp"
#include "sim/engine/pattern.hpp"

namespace sim {

namespace {

bool runs_within(const Topology& topology, NodeId node, NodeId named) { return node == named || topology[node].process == named; }

/// Returns the timer, or nothing.
Payload fire_timer(Stage& stage, const PayloadPattern& pattern, NodeId named) {
  struct Armed {
    NodeId owner;
    Timer timer;
  };
  Topology& topology = stage.topology;
  std::vector<Armed> matching;
  for (const NodeId id : topology.nodes_of(topology[named].process)) {
    if (!runs_within(topology, id, named)) continue;
    for (const Timer& timer : topology[id].timers) {
      if (timer.armed && matches(pattern, timer.what, topology.directory())) matching.push_back({id, timer});
    }
  }
  if (matching.size() <= pattern.skip) return {};
  std::stable_sort(matching.begin(), matching.end(), [](const Armed& a, const Armed& b) { return a.timer.due < b.timer.due; });
  const auto& [owner, timer] = matching[pattern.skip];
  NodeSlot& node = topology.change(owner);
  // A timer that is due now has its entry already.
  if (const std::optional<TimerTable::Entry> entry = node.timers.set(timer.what, stage.now, timer.cause)) {
    Director::of(stage).push_urgent({.detail = EventDetail::Timer{entry->place, entry->generation},
                                     .to = owner,
                                     .incarnation = node.incarnation,
                                     .kind = EventKind::timer});
  }
  return timer.what;
}

struct Travelling {
  Time arrives;
  const Event* event;

  auto order() const { return std::tuple(arrives, event->from, event->detail.message.number); }
};

std::vector<Travelling> travelling_to(const Stage& stage, NodeId named) {
  std::vector<Travelling> out;
  stage.queue.for_each([&](Time at, const Event& event) {
    if (event.kind != EventKind::message || event.detail.message.within) return;
    if (runs_within(stage.topology, event.to, named)) out.push_back({at, &event});
  });
  std::stable_sort(out.begin(), out.end(), [](const Travelling& a, const Travelling& b) { return a.order() < b.order(); });
  return out;
}

// On a FIFO link no message overtakes another, so those ahead of it arrive too.
void deliver_message(Stage& stage, const Event& chosen, std::span<const Travelling> all) {
  const bool is_fifo = stage.topology.network().link(chosen.from, chosen.to).fifo;
  for (const auto& [arrives, event] : all) {
    if (!is_fifo || event == &chosen) break;
    if (event->from == chosen.from) Director::of(stage).push_urgent(stage.queue.withdraw(*event));
  }
  Director::of(stage).push_urgent(stage.queue.withdraw(chosen));
}

/// Returns the message, or nothing.
Payload take_message(Stage& stage, const InjectedFault& planned, const PayloadPattern& pattern, NodeId named) {
  const std::vector<Travelling> all = travelling_to(stage, named);
  std::vector<const Event*> matching;
  for (const Travelling& message : all) {
    const auto has_sent = [&](NodeId id) { return runs_within(stage.topology, message.event->from, id); };
    if (!planned.fault.others.empty() && std::ranges::none_of(planned.others, has_sent)) continue;
    if (matches(pattern, message.event->what, stage.topology.directory())) matching.push_back(message.event);
  }
  if (matching.size() <= pattern.skip) return {};
  const Event& chosen = *matching[pattern.skip];
  Payload what = unwrapped(chosen.what);
  if (planned.fault.kind == FaultKind::drop) {
    Director::of(stage).push_dropped(stage.queue.withdraw(chosen));
  } else {
    deliver_message(stage, chosen, all);
  }
  return what;
}

}  // namespace

void take_events(Stage& stage, InjectedFault& planned, std::span<const NodeId> nodes) {
  const Fault& fault = planned.fault;
  assert(takes_event(fault.kind) && fault.only);
  for (const NodeId id : nodes) {
    const Payload taken =
        fault.kind == FaultKind::fire ? fire_timer(stage, *fault.only, id) : take_message(stage, planned, *fault.only, id);
    if (!taken) continue;
    if (planned.hit.empty()) planned.taken = taken.name();
    planned.hit.push_back(id);
    stage.observers.reach(matched_mark(fault.entry), 0, stage.last.event, stage.now);
  }
}

}  // namespace sim
