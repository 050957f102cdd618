// The path of every event: from the queue to the handler, and its messages and timers back into the queue. This file is compiled
// by itself, and what is rare is in other files. So the compiler spends all its inlining here.
#include <algorithm>
#include <utility>

#include "sim/engine/fault_injector.hpp"
#include "sim/engine/life_cycle.hpp"
#include "sim/engine/requested.hpp"
#include "sim/engine/world.hpp"

namespace sim {

namespace {

[[gnu::noinline]] void note_worked(NodeSlot& s, Time now) { s.line.write().worked(now); }

[[gnu::noinline]] void hold_until_durable(NodeSlot& s, Effect& message, EventId cause) {
  s.held.push_back({s.disk.written(), message.to, cause, std::move(message.what)});
}

}  // namespace

// There are more nodes than the processor's first caches hold. So data for the next events is loaded while this one is handled.
// Each load needs the one before: the event, then its message and the slot of its node, then what the slot points to. After a
// refill of the queue, the nearer events have not been loaded either.
[[gnu::always_inline]] inline void World::fetch_ahead(bool refilled) const {
  constexpr std::size_t kEvents = 8;
  constexpr std::size_t kSlots = 4;
  constexpr std::size_t kNodes = 2;
  for (std::size_t ahead = refilled ? 0 : kEvents; ahead <= kEvents; ++ahead) {
    const Event* event = stage_.queue.soon(ahead);
    if (event == nullptr) break;
    __builtin_prefetch(&event->what);
    __builtin_prefetch(&event->kind);  // it may lie in the next line of the cache
  }
  for (std::size_t ahead = refilled ? 0 : kSlots; ahead <= kSlots; ++ahead) {
    const Event* event = stage_.queue.soon(ahead);
    if (event == nullptr) break;
    event->what.fetch();
    stage_.topology.fetch(event->to);
  }
  for (std::size_t ahead = refilled ? 0 : kNodes; ahead <= kNodes; ++ahead) {
    const Event* event = stage_.queue.soon(ahead);
    if (event == nullptr) break;
    const NodeSlot& s = slot(event->to);
    __builtin_prefetch(&*s.node);
    if (s.timers.size() > 0) __builtin_prefetch(&s.timers[0]);
  }
}

[[gnu::flatten]] bool World::step(Time limit) {
  if (steered_) [[unlikely]]
    return step_directed(limit);
  while (true) {
    const bool refills = stage_.queue.needs_refill();
    if (!stage_.queue.due(limit)) break;
    if (size() > kMany) [[unlikely]]
      fetch_ahead(refills);
    stage_.now = stage_.queue.time();
    Event event = stage_.queue.take();
    // Most events are messages. Only their path is inlined here.
    if (event.kind == EventKind::message ? on_message(event) : handle(event)) return true;
  }
  if (limit != Time::max() && now() < limit) stage_.now = limit;
  return false;
}

[[gnu::noinline]] bool World::handle(Event& event) {
  switch (event.kind) {
    case EventKind::message: return on_message(event);
    case EventKind::timer: return on_timer(event);
    case EventKind::sync: return on_sync(event);
    case EventKind::start: return on_start(event);
    case EventKind::fault: return on_fault(event);
    case EventKind::wake: return on_wake(event);
    case EventKind::cores: return on_cores(event);
    case EventKind::socket: tcp::Sockets::send_again(stage_, transport_, event); return false;
    case EventKind::end:
      if (event.incarnation == incarnation(event.to)) end_process(stage_, event.to, event.detail.end.how, event.detail.end.code);
      return false;
  }
  return false;
}

[[gnu::always_inline]] inline void World::begin_event(EventKind kind, NodeId node, NodeId from, EventId cause,
                                                      std::uint64_t digest) {
  const EventId id{++stage_.counters.events};
  stage_.last = {.kind = kind, .event = id, .node = node, .from = from, .cause = cause};
  stage_.observers.forget_told();
  const std::uint64_t who =
      (std::uint64_t{index(from)} << 36U) ^ (std::uint64_t{index(node)} << 8U) ^ static_cast<std::uint64_t>(kind);
  trace_.add(static_cast<std::uint64_t>(now().ns) ^ mix(who, 0x9E3779B97F4A7C15U), digest);
}

void World::prepare(NodeId id, NodeSlot& s) {
  if (stage_.topology.draws_by_time()) [[unlikely]]
    stage_.topology.draw_at(now(), id, s);
  environment_.self = s.identity;
  environment_.process = s.process;
  environment_.steady = s.clock.steady(now());
  environment_.now = environment_.steady + s.clock.offset;
  environment_.peers = directory().systems[s.system].members;
  environment_.directory = &directory();
  environment_.disk = &s.disk;
  environment_.streams = &s.streams;
  environment_.works = false;
  if (environment_.starter == this) [[likely]]
    return;
  // This world is new, or a copy.
  environment_.pool = &*stage_.pool;
  environment_.effects = &effects_;
  environment_.rarities = &rarities_;
  environment_.starter = this;
}

[[gnu::noinline]] void World::keep_effects() {
  watched_effects_ = effects_;
  watched_event_ = last().event;
}

template <class Handler>
[[gnu::always_inline]] inline void World::call(NodeId id, Handler&& handler) {
  NodeSlot& s = change(id);  // its address stays the same during the event
  prepare(id, s);
  Ctx ctx(environment_);
  handler(*s.node, ctx);
  if (watched()) [[unlikely]]
    keep_effects();
  if (s.line) [[unlikely]]
    note_worked(s, now());
  if (s.disk.written() > s.disk.synced()) persist(id);
  if (!births_.none()) [[unlikely]]
    births_.begin(stage_, id);
  if (environment_.works && !following_) [[unlikely]]
    put_off_messages(id);
  apply_effects(id, s);
}

void World::apply_effects(NodeId id, NodeSlot& s) {
  for (Effect& effect : effects_) {
    if (effect.kind == EffectKind::send && s.disk.synced() < s.disk.written()) {
      hold_until_durable(s, effect, last().event);
    } else if (effect.kind == EffectKind::send || effect.kind == EffectKind::send_at_once) {
      transport_.send(stage_, id, s, effect.to, std::move(effect.what), last().event);
    } else if (effect.kind == EffectKind::set_timer) {
      set_timer(id, s, effect.what, effect.after, last().event);
    } else {
      apply_rare(id, effect);
    }
  }
  effects_.clear();
}

[[gnu::noinline, gnu::flatten]] void World::set_timer(NodeId id, NodeSlot& s, const Payload& what, Duration after, EventId cause) {
  const std::optional<TimerTable::Entry> entry = s.timers.set(what, now() + s.clock.true_length(after), cause);
  if (!entry) return;
  stage_.queue.push(entry->at, {.detail = EventDetail::Timer{entry->place, entry->generation},
                                .to = id,
                                .incarnation = s.incarnation,
                                .kind = EventKind::timer});
}

bool World::on_start(Event& event) {
  if (event.incarnation != incarnation(event.to) || wait_in_line(event)) return false;
  change(event.to).starting = false;
  begin_event(EventKind::start, event.to, event.to, event.cause, 0);
  stage_.record(RecordKind::start, event.to, event.to, nullptr, {}, event.cause);
  call(event.to, [](AnyNode& node, Ctx& ctx) { node.start(ctx); });
  return true;
}

// `from`, `what` and `cause` are what the node and its claims see. Records show the last hop, which `event` has.
bool World::deliver(Event& event, NodeId from, const Payload& what, EventId cause) {
  const NodeSlot& s = slot(event.to);
  const EventDetail::Message detail = event.detail.message;
  // Messages that arrive before start() has run are lost. If a pause delays start(), messages within the process wait behind it.
  if (!s.up || (s.starting && !(s.paused() && detail.within))) {
    if (detail.within) return false;  // a message within the process is deleted with it
    ++stage_.counters.to_down;
    stage_.record(RecordKind::drop, event.to, event.from, &event.what, "down", event.cause, detail.sent, detail.number);
    return false;
  }
  if (detail.within && event.incarnation != s.incarnation) return false;
  if (detail.corrupt && !transport_.accept_corrupt(stage_, event)) return false;
  if (wait_in_line(event)) return false;
  ++stage_.counters.delivered;
  if (detail.within) ++stage_.counters.within;
  begin_event(EventKind::message, event.to, from, cause, what.digest());
  stage_.last.what = &what.type();
  stage_.record(RecordKind::deliver, event.to, event.from, &event.what, {}, event.cause, detail.sent, detail.number);
  if (watched()) note_names(event, from, what);
  bool handled = false;
  call(event.to, [&](AnyNode& node, Ctx& ctx) { handled = node.deliver(ctx, from, what); });
  if (!handled) refused(event.to, what);
  return true;
}

bool World::on_message(Event& event) {
  if (event.detail.message.wrapped) [[unlikely]]
    return on_wrapped(event);
  return deliver(event, event.from, event.what, event.cause);
}

[[gnu::noinline]] bool World::on_wrapped(Event& event) {
  if (event.detail.message.corrupt && !transport_.accept_corrupt(stage_, event)) return false;
  const auto* forwarded = event.what.as<detail::Forwarded>();
  const NodeId from = forwarded == nullptr ? event.from : forwarded->from;
  const Payload& what = forwarded == nullptr ? event.what : forwarded->what;
  if (const auto* segment = what.as<tcp::Segment>(); segment != nullptr) {
    tcp::Sockets::receive(stage_, transport_, event, from, *segment);
    return false;
  }
  const bool proxied = from != event.from;
  if (!deliver(event, from, what, forwarded == nullptr || forwarded->cause == EventId{} ? event.cause : forwarded->cause))
    return false;
  stage_.last.proxied = proxied;
  return true;
}

[[gnu::noinline]] bool World::on_timer(Event& event) {
  const EventDetail::Timer entry = event.detail.timer;
  if (event.incarnation != incarnation(event.to) || !slot(event.to).timers.knows(entry.place, entry.generation)) return false;
  if (wait_in_line(event)) return false;
  NodeSlot& s = change(event.to);
  const TimerTable::Outcome outcome = s.timers.come_up(entry.place, now());
  const Timer& timer = s.timers[entry.place];
  if (outcome == TimerTable::Outcome::cancelled) return false;
  if (outcome == TimerTable::Outcome::later) {
    stage_.queue.push(timer.due, std::move(event));
    return false;
  }
  const std::uint64_t fired = s.fired++;
  Edits& edits = stage_.edits;
  if (!edits.none() && edits.omits({Omission::Kind::timer, event.to, fired}, now(), event.to, timer.what) &&
      (fires_unseen(event.to, timer) || s.client)) {
    ++stage_.counters.omitted;
    return false;
  }
  const Payload what = timer.what;
  ++stage_.counters.timers;
  begin_event(EventKind::timer, event.to, event.to, timer.cause, what.digest());
  stage_.last.what = &what.type();
  stage_.record(RecordKind::timer, event.to, event.to, &what, {}, timer.cause, {}, fired);
  call(event.to, [&](AnyNode& node, Ctx& ctx) { stage_.counters.unhandled += node.deliver(ctx, event.to, what) ? 0 : 1; });
  return true;
}

bool World::on_sync(Event& event) {
  if (event.incarnation != incarnation(event.to)) return false;
  const std::uint64_t up_to = event.detail.sync.up_to;
  const DiskTrouble& trouble = stage_.topology.host_of(event.to).disk;
  if (trouble.stalls > 0) {
    change(event.to).stalled_sync = up_to;
    return false;
  }
  if (wait_in_line(event)) return false;
  ++stage_.counters.syncs;
  begin_event(EventKind::sync, event.to, event.to, event.cause, up_to);
  stage_.record(RecordKind::sync, event.to, event.to, nullptr, {}, event.cause);
  NodeSlot& s = change(event.to);
  s.syncing = false;
  if (trouble.lies > 0) {
    s.disk.pretend_sync(up_to);
  } else {
    s.disk.sync(up_to);
  }
  if (s.disk.written() > s.disk.synced()) begin_sync(event.to, sync_time(event.to));
  std::size_t released = 0;
  while (released < s.held.size() && s.held[released].until_write <= s.disk.synced()) {
    HeldMessage& held = s.held[released++];
    transport_.send(stage_, event.to, s, held.to, std::move(held.what), held.cause);
  }
  s.held.erase(s.held.begin(), s.held.begin() + static_cast<std::ptrdiff_t>(released));
  return true;
}

void World::end_fault(std::uint32_t fault) {
  assert(faults_[fault].active);
  FaultInjector(stage_, faults_).end(fault);
  transport_.release(stage_);
}

bool World::on_fault(const Event& event) {
  if (frozen_) return false;
  const auto [number, phase] = event.detail.fault;
  FaultInjector injector(stage_, faults_);
  if (phase == FaultPhase::strikes && !injector.still_strikes(event)) return false;
  if (injector.puts_off(number, phase)) return false;
  begin_event(EventKind::fault, {}, {}, {},
              mix(std::uint64_t{number} + 1, digest_of(faults_[number].fault)) + static_cast<std::uint64_t>(phase));
  stage_.last.fault = number;
  stage_.last.fault_ends = phase == FaultPhase::ends;
  stage_.last.fault_strikes = phase == FaultPhase::strikes;
  switch (phase) {
    case FaultPhase::begins: injector.begin(number); break;
    case FaultPhase::ends: injector.end(number); break;
    case FaultPhase::strikes: injector.strike(number, event.to); break;
  }
  for (const NodeId id : faults_[number].hit) {
    if (!std::ranges::contains(faults_[number].overlapped, id)) trace_.add(index(id));  // the others have not changed
  }
  if (watched()) injector.record(number);
  transport_.release(stage_);  // after the fault's own record
  if (faults_[number].fault.entry == requested::kEntry) requested::announce(stage_, faults_, number);
  return true;
}

}  // namespace sim
