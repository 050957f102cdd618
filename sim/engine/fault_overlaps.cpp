// Faults that meet at one node. Each lasts as long as stated, so a node stays down, paused or twinned until the last of them ends.
// Only `restart`, `resume` and the core take a node from them sooner.
#include <algorithm>
#include <vector>

#include "sim/engine/fault_injector.hpp"
#include "sim/engine/life_cycle.hpp"
#include "sim/engine/requested.hpp"

namespace sim {

// What a test asks for is a command such as `docker pause`, which holds nothing: the next command undoes it.
void FaultInjector::hold(std::uint32_t number, NodeId id) {
  InjectedFault& planned = book_->change(number);
  const NodeSlot& node = (*topology_)[id];
  const Hold how = hold_of(planned.fault.kind);
  if (planned.fault.entry == requested::kEntry || node.gone || std::ranges::contains(planned.held, id)) return;
  if (how == Hold::down && (*topology_)[node.process].origin != Origin::scenario) return;  // no fault starts it again
  if (!std::ranges::contains(planned.hit, id)) {
    const bool is_down_by_fault = !node.up && (node.down_by != kNoFault || book_->holder(id, Hold::down));
    if (!is_down_by_fault && how != Hold::twinned && !(how == Hold::paused && node.paused())) return;
    planned.hit.push_back(id);
    planned.overlapped.push_back(id);
  }
  planned.held.push_back(id);
}

void FaultInjector::release(NodeId id, Hold how) {
  for (const std::uint32_t number : book_->active()) {
    const InjectedFault& planned = (*book_)[number];
    if (hold_of(planned.fault.kind) == how && std::ranges::contains(planned.held, id)) std::erase(book_->change(number).held, id);
  }
}

void FaultInjector::cut_power(std::uint32_t number, HostId host, bool wipe) {
  InjectedFault& planned = book_->change(number);
  const bool had_power = !topology_->host(host).down;
  const std::vector<NodeId> nodes = topology_->nodes_on(host);
  std::vector<NodeId> were_down;
  std::ranges::copy_if(nodes, std::back_inserter(were_down), [&](NodeId id) { return !(*topology_)[id].up; });
  power_off(*stage_, host, number, wipe, planned.hit);
  for (const NodeId id : nodes) hold(number, id);
  for (const NodeId id : were_down) {
    if (!std::ranges::contains(planned.held, id)) continue;
    topology_->change(host).down = true;
    if (had_power) lose_unsynced_writes(*stage_, id);
    if (wipe) wipe_disk(*stage_, id);
  }
}

void FaultInjector::restore_power(std::uint32_t number) {
  const auto is_cut = [&](HostId host) {
    return std::ranges::any_of(book_->active(), [&](std::uint32_t other) { return cuts_power(other, host); });
  };
  for (const HostId host : topology_->hosts_of((*book_)[number].held)) {
    if (!is_cut(host)) topology_->change(host).down = false;
  }
}

bool FaultInjector::cuts_power(std::uint32_t number, HostId host) const {
  const InjectedFault& planned = (*book_)[number];
  const auto is_there = [&](NodeId id) { return (*topology_)[id].host == host; };
  return planned.fault.kind == FaultKind::crash && std::ranges::any_of(planned.hit, is_there);
}

// A node that is added to a host without power starts when its crashes end.
void FaultInjector::share_outage(NodeId added) {
  const HostId host = (*topology_)[added].host;
  if (!topology_->host(host).down) return;
  for (const std::uint32_t number : book_->active()) {
    if (cuts_power(number, host)) cut_power(number, host, false);
  }
}

// A pause that goes on delays the start.
bool FaultInjector::restart(NodeId id) {
  if (!restart_node(*stage_, id)) return false;
  if (const std::optional<std::uint32_t> pause = book_->holder(id, Hold::paused)) pause_node(*stage_, id, *pause);
  return true;
}

void FaultInjector::restart_unless_held(NodeId id) {
  if (const std::optional<std::uint32_t> other = book_->holder(id, Hold::down)) {
    change(id).down_by = *other;
  } else {
    restart(id);
  }
}

void FaultInjector::resume_unless_held(NodeId id) {
  if (const std::optional<std::uint32_t> other = book_->holder(id, Hold::paused)) {
    change(id).paused_by = *other;
  } else {
    resume(id);
  }
}

}  // namespace sim
