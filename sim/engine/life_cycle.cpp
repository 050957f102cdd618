#include "sim/engine/life_cycle.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/engine/mailbox.hpp"
#include "sim/engine/own_file_system.hpp"
#include "sim/engine/own_kernel.hpp"

namespace sim {

namespace {

std::string ending_text(Ending how, std::int32_t code) {
  if (how == Ending::exited) return "exited with " + std::to_string(code);
  if (how == Ending::not_found) return "could not begin";
  return how == Ending::out_of_memory ? "out of memory" : enum_name(how);
}

/// Whether this node represents its process on the cores of its host.
bool has_cores(const Topology& topology, NodeId id) { return topology[id].process == id && topology.host_of(id).cores; }

void halt_work(Stage& stage, NodeId id, bool halted) {
  if (!has_cores(stage.topology, id)) return;
  const HostId host = stage.topology[id].host;
  stage.topology.change(host).cores.write().halt(stage.now, id, halted);
  stage.await_cores(host);
}

void leave_group(Stage& stage, NodeId id) {
  halt_node(stage, id, kNoFault, false);
  stage.record(RecordKind::exit, id, id, nullptr, "left its group");
  stage.topology.bury(id);
}

}  // namespace

// ---- begin ----------------------------------------------------------------------------------------------------------

void begin_node(Stage& stage, NodeId id, NodeBox node, Duration after) {
  NodeSlot& s = stage.topology.change(id);
  s.up = true;
  s.starting = true;
  s.since = stage.now + after;
  s.down_by = kNoFault;
  s.node = std::move(node);
  stage.queue.push(stage.now + after,
                   {.cause = stage.last.event, .to = id, .incarnation = s.incarnation, .kind = EventKind::start});
}

void record_birth(Stage& stage, NodeId id, NodeId by) {
  if (!stage.observers.watched()) return;
  const Directory& directory = stage.topology.directory();
  const SpawnRecord detail{directory.node_names[index(id)], directory.systems[stage.topology[id].system].name,
                           stage.topology.host_of(id).name};
  stage.observers.write(
      {.kind = RecordKind::spawn, .event = stage.last.event, .at = stage.now, .node = id, .peer = by, .spawn = &detail});
}

// ---- down and up again ----------------------------------------------------------------------------------------------

void lose_unsynced_writes(Stage& stage, NodeId id) {
  NodeSlot& s = stage.topology.change(id);
  s.disk.crash(s.disk_luck);
  tell_file_system(stage, id, DiskNews::power_lost);
}

void wipe_disk(Stage& stage, NodeId id) {
  NodeSlot& s = stage.topology.change(id);
  if (s.launch && s.launch->volume_moves) return;
  s.disk.wipe();
  s.wiped = true;
}

bool halt_node(Stage& stage, NodeId id, std::uint32_t by_fault, bool power_loss) {
  if (!stage.topology[id].up) return false;
  NodeSlot& s = stage.topology.change(id);
  s.up = false;
  s.since = stage.now;
  s.down_by = by_fault;
  s.syncing = false;
  s.stalled_sync = 0;
  ++s.incarnation;
  s.timers.clear();
  s.held.clear();
  s.shifts.clear();
  tcp::Sockets::abandon(stage, id, power_loss);
  if (s.line) {
    s.line.write().clear(stage.now);
    if (!s.line->needed(stage.now)) s.line = {};
  }
  if (power_loss) {
    lose_unsynced_writes(stage, id);
  } else if (stage.topology.host(s.host).disk.lies > 0) {
    s.disk.pretend_sync(s.disk.written());
  } else {
    s.disk.sync(s.disk.written());
  }
  if (s.memory > 0) stage.topology.change(s.host).memory_used -= std::exchange(s.memory, 0);
  if (has_cores(stage.topology, id)) {
    stage.topology.change(s.host).cores.write().drop(stage.now, id);
    stage.await_cores(s.host);
  }
  if (const Payload last = s.disk.saved(kPayloadType<Mail>)) post(stage, *last.as<Mail>());
  own_kernel::note_halt(stage, id);
  return true;
}

bool restart_node(Stage& stage, NodeId id) {
  const NodeSlot& s = stage.topology[id];
  if (s.up || s.gone || s.origin != Origin::scenario) return false;
  stage.topology.change(s.host).down = false;
  begin_node(stage, id, *s.pristine, {});
  return true;
}

bool pause_node(Stage& stage, NodeId id, std::uint32_t by_fault) {
  if (!stage.topology[id].up || stage.topology[id].paused()) return false;
  NodeSlot& s = stage.topology.change(id);
  s.waiting_line().pause();
  s.paused_by = by_fault;
  halt_work(stage, id, true);
  own_kernel::note_pause(stage, id, true);
  return true;
}

bool resume_node(Stage& stage, NodeId id, bool timers_first) {
  if (!stage.topology[id].paused()) return false;
  NodeSlot& s = stage.topology.change(id);
  s.paused_by = kNoFault;
  std::deque<Event> waited = s.waiting_line().resume();
  if (!s.line->needed(stage.now)) s.line = {};
  if (timers_first) std::stable_partition(waited.begin(), waited.end(), [](const Event& e) { return e.kind == EventKind::timer; });
  for (Event& event : waited) {
    if (event.kind == EventKind::timer) s.timers.queue_again(event.detail.timer.place, stage.now);
    stage.queue.push(stage.now, std::move(event));
  }
  halt_work(stage, id, false);
  own_kernel::note_pause(stage, id, false);
  return true;
}

// ---- the end --------------------------------------------------------------------------------------------------------

void end_process(Stage& stage, NodeId id, Ending how, std::int32_t code) {
  Topology& topology = stage.topology;
  if (topology[id].gone || topology[id].vacant) return;
  const NodeId process = topology[id].process;
  const std::vector<NodeId> nodes = topology.nodes_of(process);
  for (const NodeId node : nodes) halt_node(stage, node, kNoFault, false);
  stage.record(RecordKind::exit, process, process, nullptr, ending_text(how, code));
  const NodeSlot& s = topology[process];
  if (s.origin != Origin::spawned) return;
  const NodeSlot& parent = topology[s.parent];
  const HostId host = s.host;
  const bool keeps_host = topology.host(host).keeper == process;
  const bool near = parent.host == host || (keeps_host && parent.host == topology.host(host).site);
  if (parent.up && parent.incarnation == s.parent_incarnation && near)
    stage.deliver_within(s.parent, process, Payload::of(*stage.pool, Exited{how, code}), stage.last.event);
  for (const NodeId node : nodes) topology.bury(node);
  std::vector<NodeId> hit;
  if (keeps_host) power_off(stage, host, kNoFault, false, hit);
}

bool power_off(Stage& stage, HostId id, std::uint32_t by_fault, bool wipe, std::vector<NodeId>& hit) {
  Topology& topology = stage.topology;
  const std::size_t before = hit.size();
  for (const NodeId node : topology.nodes_on(id)) {
    if (!halt_node(stage, node, by_fault, true)) continue;
    hit.push_back(node);
    if (wipe) wipe_disk(stage, node);
  }
  for (const HostId machine : std::vector<HostId>(topology.host(id).machines)) power_off(stage, machine, by_fault, wipe, hit);
  const bool is_machine = topology.host(id).keeper.has_value();
  if (hit.size() == before && !is_machine) return false;
  Host& host = topology.change(id);
  host.down = true;
  host.commit_ends = host.next_commit_ends = stage.now;
  for (const NodeId node : topology.nodes_on(id)) {
    if (topology[topology[node].process].origin != Origin::spawned) continue;
    stage.record(RecordKind::exit, node, node, nullptr, by_fault == kNoFault ? "its host is gone" : "its host crashed");
    topology.bury(node);
  }
  if (wipe || is_machine) host.volumes.clear();
  if (is_machine) std::erase(topology.change(host.site).machines, id);
  return hit.size() > before;
}

void ask_to_stop(Stage& stage, NodeId by, NodeId who, Duration grace) {
  const NodeSlot& s = stage.topology[who];
  if (s.gone) return;
  if (stage.topology.network().blocked(by, who))
    return stage.record(RecordKind::note, by, by, nullptr,
                        "cannot reach " + stage.topology.directory().node_names[index(who)] + " to stop it");
  if (s.origin == Origin::joined) return leave_group(stage, who);
  if (!s.up) return;
  if (grace > Duration{}) stage.deliver_within(who, by, Payload::of(*stage.pool, Stopping{grace}), stage.last.event);
  stage.end_later(who, Ending::killed, 137, grace);
}

void use_memory(Stage& stage, NodeId id, std::uint64_t bytes) {
  Topology& topology = stage.topology;
  const NodeId process = topology[id].process;
  if (!topology[process].up) return;
  NodeSlot& s = topology.change(process);
  Host& host = topology.change(s.host);
  host.memory_used += bytes - s.memory;
  s.memory = bytes;
  std::optional<NodeId> victim;
  if (s.launch && s.launch->limits.memory > 0 && bytes > s.launch->limits.memory) {
    victim = process;
  } else if (host.memory > 0 && host.memory_used > host.memory) {
    const auto adjustment = [&](NodeId it) { return topology[it].launch ? topology[it].launch->oom_score_adj : 0; };
    const auto badness = [&](NodeId it) {
      return static_cast<std::int64_t>(topology[it].memory) + adjustment(it) * static_cast<std::int64_t>(host.memory / 1000);
    };
    for (const NodeId other : topology.nodes_on(s.host)) {
      if (topology[other].memory == 0 || adjustment(other) <= -1000) continue;
      if (!victim || badness(other) > badness(*victim)) victim = other;
    }
  }
  if (victim) stage.end_later(*victim, Ending::out_of_memory, 137);
}

}  // namespace sim
