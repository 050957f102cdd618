// Applies the effects that a handler recorded: writes, work, and what it tells observers.
#include <algorithm>
#include <utility>

#include "sim/engine/delegated.hpp"
#include "sim/engine/fault_injector.hpp"
#include "sim/engine/lazy_notes.hpp"
#include "sim/engine/life_cycle.hpp"
#include "sim/engine/mailbox.hpp"
#include "sim/engine/own_file_system.hpp"
#include "sim/engine/own_kernel.hpp"
#include "sim/engine/requested.hpp"
#include "sim/engine/world.hpp"

namespace sim {

namespace {

std::uint64_t throttled_speed(const Host& host) {
  __extension__ using Wide = unsigned __int128;
  return std::max<std::uint64_t>(1, static_cast<std::uint64_t>(Wide{host.core_speed} * host.throttle.cpu.billionths / Ratio::kOne));
}

}  // namespace

void World::apply_rare(NodeId id, const Effect& effect) {
  switch (effect.kind) {
    case EffectKind::cancel_timer: change(id).timers.cancel(effect.what); break;
    case EffectKind::observe:
      stage_.observers.observe({now(), id, last().event, effect.what});
      stage_.record(RecordKind::observe, id, id, &effect.what);
      break;
    case EffectKind::note: stage_.record(RecordKind::note, id, id, nullptr, effect.what.as<Text>()->text); break;
    case EffectKind::mark: {
      const std::string& name = effect.what.as<Text>()->text;
      stage_.record(RecordKind::mark, id, id, nullptr, name);
      stage_.observers.reach(name, slot(id).system, last().event, now());
      break;
    }
    case EffectKind::tell:
      if (const auto* notes = effect.what.as<LazyNotes>()) [[unlikely]] {
        if (watched()) notes->write_to([&](std::string_view line) { stage_.record(RecordKind::note, id, id, nullptr, line); });
        break;
      }
      if (effect.what.as<delegated::Strike>() != nullptr || effect.what.as<delegated::Preparing>() != nullptr) [[unlikely]]
        FaultInjector(stage_, faults_).hear(id, effect.what);
      if (const auto* mail = effect.what.as<Mail>()) [[unlikely]]
        post(stage_, *mail);
      own_kernel::hear(stage_, id, effect.what);
      requested::hear(stage_, faults_, id, effect.what);
      stage_.observers.tell(effect.what);
      break;
    case EffectKind::stop: ask_to_stop(stage_, id, effect.to, effect.after); break;
    case EffectKind::use_memory: use_memory(stage_, id, effect.what.as<Memory>()->bytes); break;
    default: break;
  }
}

// ---- work -----------------------------------------------------------------------------------------------------------

void World::throttle(NodeId id, const host::Throttle& to) {
  const HostId at = slot(id).host;
  Host& host = stage_.topology.change(at);
  host.throttle = to;
  for (const NodeId node : stage_.topology.nodes_on(at))
    change(node).instant_sync = host.fsync.is_zero() && to.between_syncs == Duration{};
  if (!host.cores) return;
  host.cores.write().set_speed(now(), throttled_speed(host));
  stage_.await_cores(at);
}

// Messages from before the handler's first work leave now. Later ones wait for the work. All other effects happen now.
void World::put_off_messages(NodeId id) {
  const auto waits = [](const Effect& e) {
    return e.kind == EffectKind::send || e.kind == EffectKind::send_at_once || e.kind == EffectKind::work;
  };
  const auto first = std::find_if(effects_.begin(), effects_.end(), [](const Effect& e) { return e.kind == EffectKind::work; });
  if (first == effects_.end()) return;  // the node has stopped in this event
  Shift shift{0, slot(id).disk.written(), last().event, {}};
  std::copy_if(first, effects_.end(), std::back_inserter(shift.rest), waits);
  effects_.erase(std::remove_if(first, effects_.end(), waits), effects_.end());
  go_on(id, std::move(shift));
}

// Sends messages up to the next piece of work.
void World::go_on(NodeId id, Shift shift) {
  std::size_t next = 0;
  for (; next < shift.rest.size() && shift.rest[next].kind != EffectKind::work; ++next) {
    Effect& message = shift.rest[next];
    if (message.kind == EffectKind::send && slot(id).disk.synced() < shift.until_write) {
      change(id).held.push_back({shift.until_write, message.to, shift.cause, std::move(message.what)});
    } else {
      transport_.send(stage_, id, change(id), message.to, std::move(message.what), shift.cause);
    }
  }
  if (next == shift.rest.size()) return;
  const Duration core_time = shift.rest[next].after;
  shift.rest.erase(shift.rest.begin(), shift.rest.begin() + static_cast<std::ptrdiff_t>(next) + 1);
  shift.number = works_++;
  NodeSlot& s = change(id);
  Host& host = stage_.topology.change(s.host);
  if (!host.cores) host.cores = Rc<Cores>::make(host.core_count, throttled_speed(host));
  Cores& cores = host.cores.write();
  if (const Rc<Launch>& launch = slot(s.process).launch; launch) cores.limit(s.process, launch->limits);
  cores.add(now(), s.process, shift.number, core_time);
  s.shifts.push_back(std::move(shift));
  stage_.await_cores(s.host);
}

// Some work is done, and the messages that waited for it leave.
bool World::on_cores(const Event& event) {
  const HostId id = event.detail.cores.host;
  if (event.detail.cores.generation != stage_.topology.host(id).cores_generation) return false;
  Host& host = stage_.topology.change(id);
  host.cores_due = Time::max();
  NodeId process{};
  std::uint64_t number = 0;
  const auto same = [&](const Shift& s) { return s.number == number; };
  while (host.cores.write().take_done(now(), process, number)) {
    for (const NodeId node : stage_.topology.nodes_of(process)) {
      if (std::none_of(slot(node).shifts.begin(), slot(node).shifts.end(), same)) continue;
      std::vector<Shift>& shifts = change(node).shifts;
      const auto at = std::find_if(shifts.begin(), shifts.end(), same);
      Shift done = std::move(*at);
      shifts.erase(at);
      go_on(node, std::move(done));
      break;
    }
  }
  stage_.await_cores(id);
  return false;
}

// ---- the disk -------------------------------------------------------------------------------------------------------

Duration World::sync_time(NodeId id) {
  const Host& host = stage_.topology.host_of(id);
  return host.fsync.sample(change(id).disk_luck) + host.disk.delay;
}

// Only a machine counts them, because a change of a host costs its copy in each copy of the world.
void World::count_sync(NodeId id) {
  if (stage_.topology.host_of(id).keeper) ++stage_.topology.change(slot(id).host).usage.syncs;
}

void World::persist(NodeId id) {
  NodeSlot& s = change(id);
  if (s.ailing && persist_ailing(id)) return;
  if (s.instant_sync) {
    s.disk.sync(s.disk.written());
    if (s.launch) count_sync(id);
  } else if (!s.syncing) {
    begin_sync(id, sync_time(id));
  }
}

// The disk has a fault, or a crash waits for a write. False: neither affects this write.
bool World::persist_ailing(NodeId id) {
  NodeSlot& s = change(id);
  const DiskTrouble& trouble = stage_.topology.host_of(id).disk;
  if (s.trap != kNoFault) {
    const std::uint32_t fault = std::exchange(s.trap, kNoFault);
    stage_.topology.update_ailing(id);
    const Duration takes = s.syncing ? Duration{} : sync_time(id);
    stage_.queue.push(now() + takes / 2, {.detail = EventDetail::Fault{fault, FaultPhase::strikes},
                                          .to = id,
                                          .incarnation = s.incarnation,
                                          .kind = EventKind::fault});
    if (!s.syncing) begin_sync(id, takes);
    return true;
  }
  const bool own_file_system = tell_file_system(stage_, id, DiskNews::trouble_changed);
  if (trouble.full > 0 && !own_file_system) {  // the process cannot write, so it stops until there is room again
    effects_.clear();
    const std::uint32_t by = faults_.filled(s.host);
    for (const NodeId node : stage_.topology.nodes_of(s.process)) halt_node(stage_, node, by, true);
    return true;
  }
  if (!s.instant_sync) return false;
  if (trouble.lies > 0 && trouble.stalls == 0 && trouble.delay == Duration{}) {
    s.disk.pretend_sync(s.disk.written());
  } else if (!s.syncing) {
    begin_sync(id, sync_time(id));
  }
  return true;
}

// Only one sync runs at a time. Later writes go with the next one (group commit).
void World::begin_sync(NodeId id, Duration takes) {
  NodeSlot& s = change(id);
  s.syncing = true;
  count_sync(id);
  if (const Duration between = stage_.topology.host(s.host).throttle.between_syncs; between > Duration{}) {
    Host& host = stage_.topology.change(s.host);
    const Time begins = std::max(now(), host.next_sync);
    host.next_sync = begins + between;
    takes = takes + (begins - now());
  }
  const bool shared = stage_.topology.host(s.host).shared();
  const Time done = shared ? stage_.topology.change(s.host).sync_done(now(), takes) : now() + takes;
  if (done - now() > kPrompt) stage_.note_hold(id, id, done - now());
  stage_.queue.push(done, {.cause = last().event,
                           .detail = EventDetail::Sync{s.disk.written()},
                           .to = id,
                           .incarnation = s.incarnation,
                           .kind = EventKind::sync});
}

}  // namespace sim
