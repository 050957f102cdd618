#include "sim/engine/fault_book.hpp"

#include <algorithm>
#include <utility>

namespace sim {

void hash_into(Digest& d, const Fault& fault) {
  constexpr std::uint64_t kName = digest_of_text(Fault::type_name());
  d.add(kName);
  const auto add = [&](const auto&... field) { (detail::hash_field(d, field), ...); };
  add(fault.kind, fault.target, fault.others, fault.both_ways, fault.ring, fault.wipe, fault.in_save, fault.timers_first,
      fault.loss, fault.duplicate, fault.corrupt, fault.delay, fault.jitter, fault.burst, fault.bandwidth, fault.effect,
      fault.count, fault.clock_offset, fault.drift_per_billion);
  if (fault.trap) add(*fault.trap);
  if (fault.only) add(*fault.only);
  if (fault.cue) add(*fault.cue);
  if (fault.new_address) add(fault.new_address);
}

bool Fault::names_busiest() const {
  const auto is_busiest = [](const Target& side) { return side.role == Target::kBusiest; };
  if (is_busiest(target) || is_busiest(others)) return true;
  if (!cue) return false;
  return is_busiest(cue->actors) || is_busiest(cue->peers) || std::ranges::count(cue->pattern.names, Target::kBusiest) > 0;
}

std::uint32_t FaultBook::plan(Fault fault, Rc<Version> version) {
  planned_.push_back({.fault = std::move(fault), .version = std::move(version)});
  return static_cast<std::uint32_t>(planned_.size() - 1);
}

InjectedFault& FaultBook::change(std::uint32_t number) { return planned_.change(number); }

std::vector<NodeId> FaultBook::ailed_by(std::uint32_t number, const Topology& topology) const {
  const InjectedFault& planned = planned_[number];
  if (!planned.active) return {};
  std::vector<NodeId> out = planned.hit;
  const auto holds = [&](NodeId id, std::uint32_t by) { return by == number || std::ranges::contains(planned.held, id); };
  switch (planned.fault.kind) {
    case FaultKind::crash:
    case FaultKind::kill:
      std::erase_if(out, [&](NodeId id) { return topology[id].up || !holds(id, topology[id].down_by); });
      return out;
    case FaultKind::pause:
      std::erase_if(out, [&](NodeId id) { return !topology[id].paused() || !holds(id, topology[id].paused_by); });
      return out;
    case FaultKind::partition:
    case FaultKind::clog:
    case FaultKind::link: return topology.network().disturbed_by(number) ? out : std::vector<NodeId>{};
    case FaultKind::disk: return destroys(planned.fault.effect) ? std::vector<NodeId>{} : out;
    case FaultKind::segment:
    case FaultKind::twin:
    case FaultKind::slow:
    case FaultKind::clock: return out;
    case FaultKind::stop:
    case FaultKind::upgrade: std::erase_if(out, [&](NodeId id) { return topology[id].up; }); return out;
    case FaultKind::spawn:
    case FaultKind::retire:
    case FaultKind::replace:
    case FaultKind::transfer:
    case FaultKind::fire:
    case FaultKind::deliver:
    case FaultKind::drop:
    case FaultKind::preempt:
    case FaultKind::reset:
    case FaultKind::restart:
    case FaultKind::resume:
    case FaultKind::heal:
    case FaultKind::core: break;
  }
  return {};
}

std::optional<std::uint32_t> FaultBook::holder(NodeId id, Hold how) const {
  for (const std::uint32_t number : active_) {
    if (hold_of(planned_[number].fault.kind) == how && std::ranges::contains(planned_[number].held, id)) return number;
  }
  return std::nullopt;
}

void FaultBook::set_active(std::uint32_t number, bool active) {
  if (std::exchange(planned_.change(number).active, active) == active) return;
  const auto at = std::lower_bound(active_.begin(), active_.end(), number);
  if (active) {
    active_.insert(at, number);
  } else {
    active_.erase(at);
  }
}

bool FaultBook::disturbs(NodeId a, NodeId b) const {
  for (const std::uint32_t number : active_) {
    const InjectedFault& planned = planned_[number];
    if (planned.fault.kind != FaultKind::slow && planned.fault.kind != FaultKind::clock) continue;
    if (std::any_of(planned.hit.begin(), planned.hit.end(), [&](NodeId id) { return id == a || id == b; })) return true;
  }
  return false;
}

std::uint32_t FaultBook::filled(HostId host) const {
  std::uint32_t last = kNoFault;
  for (const std::uint32_t number : active_) {
    const InjectedFault& planned = planned_[number];
    const bool fills = planned.fault.kind == FaultKind::disk && planned.fault.effect == DiskEffect::full;
    if (fills && std::find(planned.hosts.begin(), planned.hosts.end(), host) != planned.hosts.end()) last = number;
  }
  return last;
}

std::vector<FaultRecord::Ailing> FaultBook::changes(const Topology& topology) {
  std::vector<FaultRecord::Ailing> out;
  known_.resize(size());
  for (std::uint32_t number = 0; number < size(); ++number) {
    std::vector<NodeId> now = ailed_by(number, topology);
    if (now == known_[number]) continue;
    known_[number] = now;
    out.push_back({number, std::move(now)});
  }
  return out;
}

}  // namespace sim
