#include "sim/engine/fault_injector.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/engine/director.hpp"
#include "sim/engine/fault_text.hpp"
#include "sim/engine/life_cycle.hpp"
#include "sim/engine/own_file_system.hpp"
#include "sim/engine/own_kernel.hpp"
#include "sim/engine/requested.hpp"
#include "sim/engine/take_event.hpp"

namespace sim {

namespace {

template <class T>
bool contains(std::span<const T> all, T one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

std::vector<NodeId> absent_nodes(const Topology& topology, const Fault& fault) {
  std::vector<NodeId> out;
  for (const Target* side : {&fault.target, &fault.others}) {
    for (const NodeId id : side->nodes) {
      if (!find_present(topology, id) && !contains<NodeId>(out, id)) out.push_back(id);
    }
  }
  return out;
}

}  // namespace

// ---- targets --------------------------------------------------------------------------------------------------------

std::vector<NodeId> FaultInjector::present(std::span<const NodeId> named) const {
  std::vector<NodeId> out;
  for (const NodeId id : named) {
    if (const std::optional<NodeId> found = find_present(*topology_, id)) out.push_back(*found);
  }
  return out;
}

std::vector<NodeId> FaultInjector::resolve(const Target& target, Time now) const {
  return resolve_target(*stage_, {.nodes = present(target.nodes), .system = target.system, .role = target.role}, now);
}

// ---- links ----------------------------------------------------------------------------------------------------------

Disturbance FaultInjector::disturbance(const Fault& fault, std::span<const NodeId> side) const {
  const std::size_t count = topology_->hosts();
  Disturbance d{.from = std::vector<std::uint8_t>(count),
                .to = std::vector<std::uint8_t>(count),
                .both_ways = fault.both_ways,
                .cut = fault.kind == FaultKind::partition,
                .clog = fault.kind == FaultKind::clog,
                .loss = fault.loss,
                .duplicate = fault.duplicate,
                .corrupt = fault.corrupt,
                .delay = fault.delay,
                .jitter = fault.jitter,
                .burst = fault.burst,
                .bytes_per_second = fault.bandwidth};
  const std::vector<HostId> hosts = topology_->hosts_of(side);
  if (fault.ring) {
    d.ring.resize(count);
    // Each host sees the same number of hosts to its left and right, and with itself at least a majority.
    d.ring_size = static_cast<std::uint16_t>(hosts.size());
    d.ring_reach = static_cast<std::uint16_t>((hosts.size() / 2 + 1) / 2);
    for (std::size_t place = 0; place < hosts.size(); ++place) d.ring[index(hosts[place])] = static_cast<std::uint16_t>(place + 1);
    return d;
  }
  for (const HostId id : hosts) d.from[index(id)] = 1;
  for (const HostId id : topology_->hosts_of(resolve(fault.others))) d.to[index(id)] = 1;
  if (fault.others.empty() && fault.only) {
    std::ranges::fill(d.to, 1);
  } else if (fault.others.empty()) {
    for (const NodeId id : side) {
      for (const HostId other : topology_->hosts_of(topology_->directory().systems[(*topology_)[id].system].members))
        d.to[index(other)] = d.from[index(other)] ^ 1U;
    }
    // The side is a whole system. So the other side is everybody else, and a bad link is also one between its own nodes.
    if (!side.empty() && std::count(d.to.begin(), d.to.end(), 1) == 0) {
      const bool within = fault.kind == FaultKind::link;
      for (std::size_t host = 0; host < count; ++host) d.to[host] = within || d.from[host] == 0 ? 1 : 0;
    }
  }
  return d;
}

// ---- begin ----------------------------------------------------------------------------------------------------------

template <class Act>
void FaultInjector::begin_on_processes(std::uint32_t number, const std::vector<NodeId>& aimed, Act&& act) {
  std::vector<NodeId>& hit = book_->change(number).hit;
  for (const NodeId one : aimed) {
    for (const NodeId id : topology_->nodes_of((*topology_)[one].process)) {
      if (!contains<NodeId>(hit, id) && act(id)) hit.push_back(id);
    }
  }
}

void FaultInjector::begin(std::uint32_t number) {
  InjectedFault& planned = book_->change(number);
  const Fault& fault = planned.fault;
  // A ring keeps the given order of its nodes. For other faults the order does not matter.
  std::vector<NodeId> aimed = fault.ring ? present(fault.target.nodes) : resolve(fault.target, stage_->now);
  if (fault.cue && fault.cue->hits_actor) aimed = present({&*planned.cued_by, 1});
  if (!fault.others.nodes.empty() && present(fault.others.nodes).empty()) aimed.clear();  // it has no other end
  planned.absent = absent_nodes(*topology_, fault);
  planned.hit.clear();
  planned.hosts.clear();
  planned.held.clear();
  planned.overlapped.clear();
  if (fault.ends_previous) end_earlier_links(number);
  book_->set_active(number, true);
  if (fault.new_address) {
    for (const NodeId id : aimed) own_kernel::note_move(*stage_, id);
  }
  if (fault.is_delegated()) {
    planned.hit = aimed;
    return delegate(aimed);
  }
  const auto each = [&](auto&& act) { begin_on_processes(number, aimed, act); };
  const auto hold_each = [&](auto&& act) {
    each(act);
    for (const NodeId one : aimed) {
      for (const NodeId id : topology_->nodes_of((*topology_)[one].process)) hold(number, id);
    }
  };
  switch (fault.kind) {
    case FaultKind::crash:
      if (fault.in_save) return each([&](NodeId id) { return set_trap(id, number); });
      [[fallthrough]];
    case FaultKind::disk:
    case FaultKind::clock: return begin_on_hosts(number, aimed);
    case FaultKind::partition:
    case FaultKind::clog:
    case FaultKind::link: return begin_on_links(number, aimed);
    case FaultKind::fire:
    case FaultKind::deliver:
    case FaultKind::drop: planned.others = resolve(fault.others); return take_events(*stage_, planned, aimed);
    case FaultKind::kill: return hold_each([&](NodeId id) { return kill(id, number); });
    case FaultKind::restart:
      return each([&](NodeId id) {
        release(id, Hold::down);
        return restart(id);
      });
    case FaultKind::pause: return hold_each([&](NodeId id) { return pause_node(*stage_, id, number); });
    case FaultKind::resume:
      return each([&](NodeId id) {
        release(id, Hold::paused);
        return resume(id);
      });
    case FaultKind::slow:
      return each([&](NodeId id) {
        change(id).waiting_line().change_cost(fault.delay);
        return true;
      });
    case FaultKind::stop:
      return hold_each([&](NodeId id) {
        if ((*topology_)[id].process == id) ask_to_stop(*stage_, id, id, fault.delay);
        return (*topology_)[id].up;
      });
    case FaultKind::upgrade: return hold_each([&](NodeId id) { return install(*planned.version, id, fault.delay); });
    case FaultKind::spawn: return spawn_more(fault.target.system, fault.count, planned.hit);
    case FaultKind::retire:
    case FaultKind::replace: return retire(fault, aimed, planned.hit);
    case FaultKind::transfer: return transfer(number, aimed);
    case FaultKind::twin: return hold_each([&](NodeId id) { return start_twin(id); });
    case FaultKind::heal: return topology_->network().calm_all();
    case FaultKind::core: planned.hit = aimed; return heal_core(aimed);
    case FaultKind::preempt:
    case FaultKind::reset:
    case FaultKind::segment: return;
  }
}

void FaultInjector::end_earlier_links(std::uint32_t number) {
  for (const std::uint32_t other : book_->active()) {
    if (other < number && (*book_)[other].fault.chain == (*book_)[number].fault.chain)
      stage_->queue.push(stage_->now, fault_event(other, FaultPhase::ends));
  }
}

bool FaultInjector::puts_off(std::uint32_t number, FaultPhase phase) {
  auto& [preparing, postponed] = book_->postponement;
  const InjectedFault& planned = (*book_)[number];
  if (planned.fault.entry == requested::kEntry) return phase == FaultPhase::ends && book_->ailed_by(number, *topology_).empty();
  const bool can_end_early = planned.struck_in || planned.fault.only || planned.fault.chain != 0;
  if (phase == FaultPhase::ends) return std::erase(postponed, number) > 0 || (can_end_early && !planned.active);
  if (planned.fault.cue && !planned.cued_by) {
    Director::of(*stage_).await_cue(number, planned.fault);
    return true;
  }
  if (phase != FaultPhase::begins || preparing.empty()) return false;
  // The grace of these would outlast their end, so they stay out.
  const bool has_grace = planned.fault.kind == FaultKind::stop || planned.fault.kind == FaultKind::upgrade;
  if (!has_grace) postponed.push_back(number);
  return true;
}

void FaultInjector::begin_on_links(std::uint32_t number, const std::vector<NodeId>& aimed) {
  InjectedFault& planned = book_->change(number);
  const Fault& fault = planned.fault;
  planned.hit = aimed;
  planned.others = resolve(fault.others);
  if (aimed.empty()) return;
  if (!fault.only) return topology_->network().disturb(number, disturbance(fault, aimed));
  topology_->network().disturb_selected(number, disturbance(fault, aimed));
  Director::of(*stage_).add_filter(number, fault);
}

void FaultInjector::begin_on_hosts(std::uint32_t number, const std::vector<NodeId>& aimed) {
  InjectedFault& planned = book_->change(number);
  const Fault& fault = planned.fault;
  for (const HostId id : topology_->hosts_of(aimed)) {
    if (fault.kind == FaultKind::crash) {
      cut_power(number, id, fault.wipe);
      continue;
    }
    planned.hosts.push_back(id);
    const bool destroying = fault.kind == FaultKind::disk && destroys(fault.effect);
    if (fault.kind == FaultKind::disk && !destroying) topology_->change(id).disk.begin(fault);
    if (fault.kind == FaultKind::clock) topology_->change_clock(id, stage_->now, fault.clock_offset, fault.drift_per_billion);
    for (const NodeId node : topology_->nodes_on(id)) {
      topology_->update_ailing(node);
      tell_file_system(*stage_, node, destroying ? DiskNews::damaged : DiskNews::trouble_changed);
      if (!destroying || destroy_data(fault, node)) planned.hit.push_back(node);
    }
  }
}

// A spawned process ends for good, so that the node that started it can start the next one.
bool FaultInjector::kill(NodeId id, std::uint32_t number) {
  if (!halt_node(*stage_, id, number, false)) return false;
  if ((*topology_)[id].origin == Origin::spawned) stage_->end_later(id, Ending::killed, 137);
  return true;
}

bool FaultInjector::set_trap(NodeId id, std::uint32_t number) {
  if (!(*topology_)[id].up || (*topology_)[id].trap != kNoFault) return false;
  change(id).trap = number;
  topology_->update_ailing(id);
  return true;
}

bool FaultInjector::still_strikes(const Event& event) const {
  const InjectedFault& planned = (*book_)[event.detail.fault.number];
  if (planned.struck_in) return false;
  return event.incarnation == (*topology_)[event.to].incarnation && planned.active && contains<NodeId>(planned.hit, event.to);
}

void FaultInjector::strike(std::uint32_t number, NodeId id) {
  if ((*book_)[number].fault.trap) return strike_trap(number, id);
  std::vector<NodeId>& hit = book_->change(number).hit;
  cut_power(number, (*topology_)[id].host, (*book_)[number].fault.wipe);
  std::sort(hit.begin(), hit.end());
  hit.erase(std::unique(hit.begin(), hit.end()), hit.end());
}

bool FaultInjector::destroy_data(const Fault& fault, NodeId id) {
  // The stream depends on time and node, not on the fault's number. So leaving out another fault does not change it.
  Rng rng(Rng::derive(topology_->luck() ^ static_cast<std::uint64_t>(stage_->now.ns), digest_of_text("destroy"), index(id)));
  const auto first = static_cast<std::uint8_t>(DiskEffect::rot);
  const auto damage = static_cast<Disk::Damage>(static_cast<std::uint8_t>(fault.effect) - first);
  return change(id).disk.destroy(damage, rng, fault.count) > 0;
}

// The node runs the new version from its next start on. If it is down already, the end of the fault that stopped it starts it
// again.
bool FaultInjector::install(const Version& version, NodeId id, Duration grace) {
  const NodeSlot& node = (*topology_)[id];
  if (node.process != id || node.gone || node.origin != Origin::scenario) return false;
  change(id).pristine = Rc<NodeBox>::make(version.node);
  ask_to_stop(*stage_, id, id, grace);
  return true;
}

// Starts new nodes of the group, on hosts like that of its first member, and with proxies like its own.
void FaultInjector::spawn_more(const std::string& group, std::uint32_t count, std::vector<NodeId>& hit) {
  const std::span<const NodeId> members = topology_->directory().members(group);
  if (members.empty()) return;
  const NodeId first = members.front();
  const NodeSlot& model = (*topology_)[first];
  const auto add_like = [&](NodeId original, const std::string& name, HostId host) {
    const NodeSlot& same = (*topology_)[original];
    const std::string system = topology_->directory().systems[same.system].name;
    NodeSlot& node = topology_->add(*same.pristine, system, name, host);
    node.role = same.role;
    node.launch = same.launch;
    record_birth(*stage_, node.process, node.process);
    begin_node(*stage_, node.process, *same.pristine, {});
    return node.process;
  };
  const Host& like = topology_->host(model.host);
  HostOptions options{
      .cores = like.core_count, .speed = Ratio{like.core_speed}, .memory = like.memory, .fsync = like.fsync, .place = like.place};
  const std::uint32_t system = model.system;
  const Rc<Placements>& placements = book_->placements();
  for (std::uint32_t i = 0; i < count; ++i) {
    const AddedNode added{.system = system, .number = static_cast<std::uint32_t>(topology_->directory().systems[system].begun + 1)};
    const std::string name = added.name(group);
    options.name = name;
    const bool placed = placements && added.system < AddedNode::kSystems && added.number < AddedNode::kNumbers;
    const HostId host = placed ? placements->host_for(*topology_, added.reference(), options) : topology_->add_host(options);
    const NodeId id = add_like(first, name, host);
    topology_->copy_fronts(id, first);
    hit.push_back(id);
    if (const auto sidecar = topology_->directory().sidecar_of(first)) {
      const std::string& sidecars = topology_->directory().systems[(*topology_)[*sidecar].system].name;
      topology_->set_sidecar(id, add_like(*sidecar, std::string(name).append("-").append(sidecars), host));
    }
    if (placed) placements->connect(*topology_, added.reference());
    share_outage(id);
  }
}

// If `to` means several nodes, as a role can, the successor is the first that is not asked itself.
void FaultInjector::transfer(std::uint32_t number, const std::vector<NodeId>& aimed) {
  InjectedFault& planned = book_->change(number);
  Payload request = Payload::of(*stage_->pool, admin::HandOver{});
  if (!planned.fault.others.empty()) {
    const std::vector<NodeId> named = resolve(planned.fault.others, stage_->now);
    if (named.empty()) return;
    const auto other = std::ranges::find_if(named, [&](NodeId id) { return !contains<NodeId>(aimed, id); });
    planned.others = {other == named.end() ? named.front() : *other};
    request = Payload::of(*stage_->pool, admin::HandOverTo{planned.others.front()});
  }
  begin_on_processes(number, aimed, [&](NodeId id) {
    if ((*topology_)[id].process != id || !(*topology_)[id].up) return false;
    stage_->deliver_within(id, id, request, stage_->last.event);
    return true;
  });
}

// With `replace`, `hit` has each old node, then its successor.
void FaultInjector::retire(const Fault& fault, std::span<const NodeId> aimed, std::vector<NodeId>& hit) {
  for (const NodeId id : aimed) {
    const Directory::System& group = topology_->directory().systems[(*topology_)[id].system];
    const bool replaces = fault.kind == FaultKind::replace;
    if (!contains<NodeId>(group.members, id) || (!replaces && group.members.size() <= fault.count)) continue;
    hit.push_back(id);
    if (replaces) spawn_more(std::string(group.name), 1, hit);
    topology_->set_member(id, false);
  }
}

bool FaultInjector::start_twin(NodeId original) {
  if (topology_->twin_of(original)) return false;
  const NodeId twin = topology_->add_twin(original);
  record_birth(*stage_, twin, twin);
  begin_node(*stage_, twin, *(*topology_)[twin].pristine, {});
  return true;
}

bool FaultInjector::resume(NodeId id) {
  const NodeSlot& node = (*topology_)[id];
  return node.paused() && resume_node(*stage_, id, (*book_)[node.paused_by].fault.timers_first);
}

// ---- end ------------------------------------------------------------------------------------------------------------

void FaultInjector::end(std::uint32_t number) {
  InjectedFault& planned = book_->change(number);
  book_->set_active(number, false);
  if (planned.fault.is_delegated()) delegate(planned.hit);
  const Hold how = hold_of(planned.fault.kind);
  planned.outlasting = planned.held;
  std::erase_if(planned.outlasting, [&](NodeId id) { return !book_->holder(id, how); });
  if (planned.fault.kind == FaultKind::crash) restore_power(number);
  for (const NodeId id : planned.hit) mend_node(number, id);
  for (const HostId id : planned.hosts) mend_host(number, id);
  topology_->network().calm(number);
}

void FaultInjector::mend_node(std::uint32_t number, NodeId id) {
  const Fault& fault = (*book_)[number].fault;
  const NodeSlot& node = (*topology_)[id];
  switch (fault.kind) {
    case FaultKind::crash:
    case FaultKind::kill:
      if (node.trap == number) change(id).trap = kNoFault;
      if (!(*topology_)[id].up && (*topology_)[id].down_by == number) restart_unless_held(id);
      break;
    case FaultKind::stop:
    case FaultKind::upgrade:
      if (!node.up && (node.down_by == kNoFault || node.down_by == number)) restart_unless_held(id);
      break;
    case FaultKind::pause:
      if (node.paused_by == number) resume_unless_held(id);
      break;
    case FaultKind::slow: change(id).waiting_line().change_cost(Duration{} - fault.delay); break;  // the line empties by itself
    case FaultKind::twin:
      if (!book_->holder(id, Hold::twinned)) end_twin(id);
      break;
    case FaultKind::partition:
    case FaultKind::clog:
    case FaultKind::link:
    case FaultKind::disk:
    case FaultKind::clock:
    case FaultKind::spawn:
    case FaultKind::restart:
    case FaultKind::resume:
    case FaultKind::heal:
    case FaultKind::core:
    case FaultKind::retire:
    case FaultKind::replace:
    case FaultKind::transfer:
    case FaultKind::preempt:
    case FaultKind::reset:
    case FaultKind::segment:
    case FaultKind::fire:
    case FaultKind::deliver:
    case FaultKind::drop: break;
  }
  topology_->update_ailing(id);
}

void FaultInjector::end_twin(NodeId original) {
  const std::optional<NodeId> twin = topology_->twin_of(original);
  if (!twin) return;
  halt_node(*stage_, *twin, kNoFault, false);
  stage_->record(RecordKind::exit, *twin, *twin, nullptr, "its fault has ended");
  topology_->bury(*twin);
}

void FaultInjector::mend_host(std::uint32_t number, HostId id) {
  const Fault& fault = (*book_)[number].fault;
  if (fault.kind == FaultKind::disk) mend_disk(number, id);
  if (fault.kind == FaultKind::clock)
    topology_->change_clock(id, stage_->now, Duration{} - fault.clock_offset, -fault.drift_per_billion);
  for (const NodeId node : topology_->nodes_on(id)) topology_->update_ailing(node);
}

void FaultInjector::mend_disk(std::uint32_t number, HostId id) {
  const Fault& fault = (*book_)[number].fault;
  DiskTrouble& disk = topology_->change(id).disk;
  disk.end(fault);
  const bool goes_on = fault.effect == DiskEffect::stall && disk.stalls == 0;
  for (const NodeId node : topology_->nodes_on(id)) {
    tell_file_system(*stage_, node, DiskNews::trouble_changed);
    const NodeSlot& s = (*topology_)[node];
    if (goes_on && s.stalled_sync > 0) {
      stage_->queue.push(stage_->now, {.cause = stage_->last.event,
                                       .detail = EventDetail::Sync{std::exchange(change(node).stalled_sync, 0)},
                                       .to = node,
                                       .incarnation = s.incarnation,
                                       .kind = EventKind::sync});
    }
    if (fault.effect == DiskEffect::full && !s.up && s.down_by == number) restart_unless_held(node);
  }
}

// Heals these nodes, their hosts and the links between them. All other faults stay.
void FaultInjector::heal_core(std::span<const NodeId> core) {
  const std::vector<HostId> hosts = topology_->hosts_of(core);
  const auto in_core = [&](NodeId id) { return contains(core, (*topology_)[id].process); };
  const auto of_core = [&](HostId id) { return contains<HostId>(hosts, id); };
  for (const std::uint32_t number : book_->active()) std::erase_if(book_->change(number).held, in_core);
  for (std::uint32_t number = 0; number < book_->size(); ++number) {
    if (!(*book_)[number].active || (*book_)[number].fault.kind == FaultKind::core) continue;
    InjectedFault& planned = book_->change(number);
    for (const NodeId id : planned.hit) {
      if (in_core(id)) mend_node(number, id);
    }
    for (const HostId id : planned.hosts) {
      if (of_core(id)) mend_host(number, id);
    }
    std::erase_if(planned.hosts, of_core);
    if (!hits_links(planned.fault.kind)) std::erase_if(planned.hit, in_core);
  }
  delegate(core);
  for (const NodeId id : core) restart_node(*stage_, id);
  std::vector<std::uint8_t> spared(topology_->hosts());
  for (const HostId id : hosts) spared[index(id)] = 1;
  topology_->network().spare(std::move(spared));
}

// ---- records --------------------------------------------------------------------------------------------------------

void FaultInjector::record(std::uint32_t number) const {
  const InjectedFault& planned = (*book_)[number];
  const Fault& fault = planned.fault;
  const Step& step = stage_->last;
  std::vector<NodeId> others;
  if (hits_links(fault.kind) && !fault.ring) {
    const Disturbance d = disturbance(fault, planned.hit);
    for (std::uint32_t i = 0; i < topology_->size(); ++i) {
      const NodeSlot& node = (*topology_)[NodeId{i}];
      // A twin that the fault does not name is on the side of its original.
      const HostId host = node.identity == NodeId{i} ? node.host : d.stand_in(node.host, (*topology_)[node.identity].host);
      if (!node.gone && d.to[index(host)] != 0) others.push_back(NodeId{i});
    }
  }
  // To a reader of the trace, a link that passes some messages is degraded, and not cut.
  const std::string kind = enum_name(hits_links(fault.kind) && fault.only ? FaultKind::link : fault.kind);
  const std::string text = fault_text(planned, topology_->directory(), step);
  const std::string action = step.fault_ends ? "" : fault_action(planned);
  const std::vector<FaultRecord::Ailing> changes = book_->changes(*topology_);
  const FaultRecord detail{.number = number,
                           .phase = step.fault_ends      ? FaultPhase::ends
                                    : step.fault_strikes ? FaultPhase::strikes
                                                         : FaultPhase::begins,
                           .kind = kind,
                           .nodes = planned.hit,
                           .others = others,
                           .both_ways = fault.both_ways,
                           .changes = changes,
                           .action = action,
                           .missed = !step.fault_ends && fault_missed(planned)};
  stage_->observers.write({.kind = RecordKind::fault, .event = step.event, .at = stage_->now, .text = text, .fault = &detail});
}

}  // namespace sim
