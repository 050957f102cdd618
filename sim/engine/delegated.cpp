#include "sim/engine/delegated.hpp"

#include <algorithm>

#include "sim/engine/fault_injector.hpp"
#include "sim/engine/life_cycle.hpp"

namespace sim {

void FaultInjector::delegate(std::span<const NodeId> nodes) {
  for (const NodeId id : nodes) {
    delegated::ActiveFaults active;
    for (const std::uint32_t number : book_->active()) {
      const InjectedFault& planned = (*book_)[number];
      if (planned.fault.is_delegated() && !planned.struck_in && std::ranges::count(planned.hit, id) > 0)
        active.faults.push_back({number, planned.fault});
    }
    if (active.faults.empty() && !(*topology_)[id].disk.saved(kPayloadType<delegated::ActiveFaults>)) continue;
    Disk& disk = change(id).disk;
    disk.save(Payload::unhashed(*stage_->pool, std::move(active)));
    disk.sync(disk.written());  // it is no write of the node, so nothing waits for it
  }
}

void FaultInjector::hear(NodeId id, const Payload& told) {
  if (const auto* strike = told.as<delegated::Strike>()) return spring(id, strike->fault, strike->where);
  auto& [preparing, postponed] = book_->postponement;
  if (!told.as<delegated::Preparing>()->is_over) return preparing.push_back(id);
  std::erase(preparing, id);
  if (!preparing.empty()) return;
  for (const std::uint32_t number : postponed) stage_->queue.push(stage_->now, fault_event(number, FaultPhase::begins));
  postponed.clear();
}

// The strike is an event of its own.
void FaultInjector::spring(NodeId id, std::uint32_t number, const std::string& where) {
  assert(number < book_->size() && (*book_)[number].fault.trap);
  book_->change(number).struck_at = where;
  stage_->queue.push(stage_->now, {.detail = EventDetail::Fault{number, FaultPhase::strikes},
                                   .to = id,
                                   .incarnation = (*topology_)[id].incarnation,
                                   .kind = EventKind::fault});
}

// A crash or a kill takes all nodes of its target, whichever of them has reached the place.
void FaultInjector::strike_trap(std::uint32_t number, NodeId id) {
  InjectedFault& planned = book_->change(number);
  const Fault& fault = planned.fault;
  const std::vector<NodeId> armed = std::exchange(planned.hit, {});
  planned.struck_in = id;
  delegate(armed);
  if (fault.kind == FaultKind::crash) {
    begin_on_hosts(number, armed);
  } else if (fault.kind == FaultKind::kill) {
    for (const NodeId node : armed) {
      if (kill(node, number)) planned.hit.push_back(node);
      hold(number, node);
    }
  } else {
    planned.hit = {id};
  }
  if (fault.trap->lasts >= fault.trap->until - stage_->now) return;  // that end is planned already
  stage_->queue.push(stage_->now + fault.trap->lasts, fault_event(number, FaultPhase::ends));
}

}  // namespace sim
