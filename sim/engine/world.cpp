#include "sim/engine/world.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "sim/engine/fault_injector.hpp"
#include "sim/engine/life_cycle.hpp"

namespace sim {

namespace {

/// Starts nothing, and remembers that it was asked.
class Refusal final : public Starter {
 public:
  explicit Refusal(const World& world) : world_(&world) {}
  NodeId spawn(NodeBox, Launch) override { return refuse(); }
  NodeId spawn(std::string_view, std::string_view, Launch) override { return refuse(); }
  NodeId join(std::string_view, std::span<const NodeId>, NodeBox) override { return refuse(); }
  NodeId join(std::string_view, std::span<const NodeId>, std::string_view, std::string_view) override { return refuse(); }
  std::vector<NodeId> declare(std::string_view, std::size_t count, const Launch::Program&, const NodeBox*) override {
    return std::vector<NodeId>(count, refuse());
  }
  void retire(NodeId) override { refuse(); }
  void replace_sidecar(NodeId, NodeId) override { refuse(); }
  void throttle(NodeId, const host::Throttle&) override { refuse(); }
  host::Usage usage(NodeId id) const override { return world_->usage(id); }
  CpuUse cpu_use(NodeId id) const override { return world_->cpu_use(id); }
  std::string_view zone_of(NodeId id) const override { return world_->zone_of(id); }
  std::string_view region_of(NodeId id) const override { return world_->region_of(id); }
  bool asked() const { return asked_; }

 private:
  NodeId refuse() {
    asked_ = true;
    return {};
  }
  const World* world_;
  bool asked_ = false;
};

/// For digests that are only compared here and now: the address of a type tells it from its namesakes.
class TypesByAddress final : public Namesakes {
 public:
  std::uint64_t number_of(const PayloadType& type) override {
    const auto known = std::find(types_.begin(), types_.end(), &type);
    if (known != types_.end()) return static_cast<std::uint64_t>(known - types_.begin());
    types_.push_back(&type);
    return types_.size() - 1;
  }

 private:
  std::vector<const PayloadType*> types_;
};

bool have_same_state(const AnyNode& a, const AnyNode& b) {
  TypesByAddress types;
  Digest of_a = Digest::with(&types);
  Digest of_b = Digest::with(&types);
  a.hash(of_a);
  b.hash(of_b);
  return of_a == of_b;
}

}  // namespace

// ---- before the start -----------------------------------------------------------------------------------------------

World::World(std::uint64_t seed) : seed_(seed), stage_(seed) {}
SIM_DEFINE_COPIES(World)

NodeId World::add(NodeBox node, const NodeOptions& options) {
  const HostId host =
      options.host ? *options.host : add_host({.name = options.name, .fsync = options.fsync, .clock = options.clock});
  NodeSlot& s = stage_.topology.add(std::move(node), options.system, std::string(options.name), host);
  if (options.cost > Duration{}) s.waiting_line().change_cost(options.cost);
  s.role = options.role;
  s.client = options.client;
  if (options.limits != Limits{}) {
    s.launch = Rc<Launch>::make();
    s.launch.write().limits = options.limits;
  }
  return s.process;
}

void World::start(const Link& standard) {
  stage_.topology.connect(Network(seed_, standard));
  for (std::uint32_t group = 0; group < directory().systems.size(); ++group) stage_.topology.found(group);
  for (std::uint32_t i = 0; i < size(); ++i)
    stage_.queue.push(now(), {.to = NodeId{i}, .incarnation = incarnation(NodeId{i}), .kind = EventKind::start});
}

// ---- running --------------------------------------------------------------------------------------------------------

// There are more nodes than the processor's caches hold. So data for the next events is loaded while this one is handled.
[[gnu::always_inline]] inline void World::fetch_ahead() const {
  if (const Event* later = stage_.queue.soon(2); later != nullptr) stage_.topology.fetch(later->to);
  if (const Event* next = stage_.queue.soon(0); next != nullptr) __builtin_prefetch(&*slot(next->to).node);
}

bool World::step(Time limit) {
  if (following_) [[unlikely]]
    return step_as_told();
  while (stage_.queue.due(limit)) {
    stage_.now = stage_.queue.time();
    Event event = stage_.queue.take();
    if (size() > kMany) fetch_ahead();
    if (handle(event)) return true;
  }
  if (limit != Time::max() && now() < limit) stage_.now = limit;
  return false;
}

[[gnu::always_inline]] inline bool World::handle(Event& event) {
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

[[gnu::always_inline]] inline void World::prepare(NodeId id, NodeSlot& s) {
  if (stage_.topology.draws_by_time()) stage_.topology.draw_at(now(), id, s);
  environment_.self = id;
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
  if (watched()) keep_effects();
  if (s.line) s.line.write().worked(now());
  if (s.disk.written() > s.disk.synced()) persist(id);
  if (!births_.none()) births_.begin(stage_, id);
  if (environment_.works && !following_) put_off_messages(id);
  apply_effects(id, s);
}

// Events for a paused node wait until it continues. Events for a slow node wait in line while it is busy.
bool World::stand_in_line(Event& event) {
  WaitingLine& line = change(event.to).line.write();
  if (!line.paused() && (std::exchange(serving_, false) || !line.blocks(now()))) return false;
  const NodeId id = event.to;
  line.add(std::move(event));
  if (line.plan_to_wake())
    stage_.queue.push(line.wakes_at(now()), {.to = id, .incarnation = incarnation(id), .kind = EventKind::wake});
  return true;
}

// Handles the first event in line. The next one follows when the node is free again.
bool World::on_wake(const Event& wake) {
  const NodeId id = wake.to;
  if (wake.incarnation != incarnation(id)) return false;
  WaitingLine& line = change(id).line.write();
  line.woken();
  if (line.paused() || line.waiting().empty()) return false;
  Event first = line.take_first();
  serving_ = true;
  const bool handled = handle(first);
  serving_ = false;
  NodeSlot& s = change(id);
  if (!s.line) return handled;  // the node has ended in this event
  if (s.line.write().plan_to_wake())
    stage_.queue.push(s.line->wakes_at(now()), {.to = id, .incarnation = s.incarnation, .kind = EventKind::wake});
  if (!s.line->needed(now())) s.line = {};
  return handled;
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
[[gnu::always_inline]] inline bool World::deliver(Event& event, NodeId from, const Payload& what, EventId cause) {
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

[[gnu::always_inline]] inline bool World::on_message(Event& event) {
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

[[gnu::noinline]] void World::note_names(const Event& event, NodeId from, const Payload& what) {
  const std::vector<std::string>& names = directory().node_names;
  const auto note = [&](const std::string& text) { stage_.record(RecordKind::note, event.to, event.to, nullptr, text); };
  if (const auto* m = what.as<Intercepted>(); m != nullptr) note("from " + names[index(m->from)] + " for " + names[index(m->to)]);
  if (from != event.from) note("in the name of " + names[index(from)]);
}

// The node has no handler for the message. For Stopping, the default action follows. For others, it is counted, because it is
// probably a mistake.
void World::refused(NodeId id, const Payload& what) {
  if (what.as<Stopping>() != nullptr) {
    end_process(stage_, id, Ending::stopped, 143);
  } else if (what.as<Exited>() == nullptr && what.as<tcp::Connected>() == nullptr && what.as<tcp::Disconnected>() == nullptr) {
    ++stage_.counters.unhandled;
  }
}

// Handles an omitted timer on a copy of its node. If only timers change, these changes are kept, and the messages count as lost.
// So the rest of the run could happen without any omission. If more changes, the timer must fire as usual.
bool World::fires_unseen(NodeId id, const Timer& timer) {
  NodeSlot& s = change(id);
  NodeBox node = s.node;
  Disk disk = s.disk;
  Refusal refusal(*this);
  const EventId cause = timer.cause;
  prepare(id, s);
  Streams streams = s.streams;
  environment_.disk = &disk;
  environment_.streams = &streams;
  environment_.starter = &refusal;
  Ctx ctx(environment_);
  node->deliver(ctx, id, Payload(timer.what));
  const auto lost = [&](const Effect& e) {
    return (e.kind == EffectKind::send || e.kind == EffectKind::send_at_once) && !stage_.topology.together(id, e.to);
  };
  const auto allowed = [&](const Effect& e) {
    return lost(e) || e.kind == EffectKind::tell || e.kind == EffectKind::set_timer || e.kind == EffectKind::cancel_timer ||
           e.kind == EffectKind::note || e.kind == EffectKind::mark;
  };
  const bool unseen = !refusal.asked() && !environment_.works && disk.written() == s.disk.written() &&
                      have_same_state(*node, *s.node) && std::all_of(effects_.begin(), effects_.end(), allowed);
  const std::vector<Effect> effects = std::exchange(effects_, {});
  if (!unseen) return false;
  s.streams = std::move(streams);
  for (const Effect& effect : effects) {
    if (lost(effect)) ++s.sent;  // the network decides by this number, so later messages keep theirs
    if (effect.kind == EffectKind::set_timer) set_timer(id, s, effect.what, effect.after, cause);
    if (effect.kind == EffectKind::cancel_timer) s.timers.cancel(effect.what);
  }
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

// Handles the event with the choices of the move.
bool World::handle_move(const search::Move& move, Event event) {
  class Told final : public search::Chooser {
   public:
    explicit Told(std::span<const std::uint64_t> left) : left_(left) {}
    std::uint64_t choose(Purpose what, std::uint64_t options) override {
      if (search::is_jitter(what) || left_.empty()) return 0;
      return std::min(std::exchange(left_, left_.subspan(1)).front(), options - 1);
    }

   private:
    std::span<const std::uint64_t> left_;
  };
  Told told(move.choices);
  environment_.chooser = &told;
  const bool handled = handle(event);
  environment_.chooser = nullptr;
  return handled;
}

// ---- faults ---------------------------------------------------------------------------------------------------------

std::uint32_t World::schedule(Time at, Fault fault, Rc<Version> version) {
  assert((fault.kind == FaultKind::upgrade) == static_cast<bool>(version));
  const std::uint32_t number = faults_.plan(std::move(fault), std::move(version));
  stage_.queue.push(at, {.detail = EventDetail::Fault{number, FaultPhase::begins}, .kind = EventKind::fault});
  return number;
}

void World::schedule_end(Time at, std::uint32_t fault) {
  assert(fault < faults_.size());
  stage_.queue.push(at, {.detail = EventDetail::Fault{fault, FaultPhase::ends}, .kind = EventKind::fault});
}

bool World::on_fault(const Event& event) {
  const auto [number, phase] = event.detail.fault;
  FaultInjector injector(stage_, faults_);
  if (phase == FaultPhase::strikes && !injector.still_strikes(event)) return false;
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
  for (const NodeId id : faults_[number].hit) trace_.add(index(id));
  if (watched()) injector.record(number);
  transport_.release(stage_);  // after the fault's own record
  return true;
}

// ---- looking ---------------------------------------------------------------------------------------------------------

void World::watch(Sink* sink) {
  stage_.observers.watch(sink);
  faults_.forget_changes();
  if (sink != nullptr) faults_.changes(stage_.topology);
}

bool World::in_touch(NodeId a, NodeId b) const {
  if (!stage_.topology.intercepts() || stage_.topology.together(a, b)) return linked(a, b);
  constexpr int kMostHops = 16;  // proxies that are each other's sidecars have no end
  NodeId at = a;
  for (int hops = 0; at != b; ++hops) {
    const NodeId next = stage_.topology.next_hop(at, a, b);
    if (hops == kMostHops || !linked(at, next)) return false;
    at = next;
  }
  return true;
}

Passage World::passage(NodeId from, NodeId to) const {
  const Topology& topology = stage_.topology;
  const Link& link = topology.network().link(from, to);
  Duration takes = link.latency.usual() + topology.network().backlog(from, to, now()) + topology.host_of(to).fsync.usual();
  if (slot(to).line) takes = takes + slot(to).line->backlog(now());
  return {.proxied = topology.intercepts() && !topology.together(from, to) && topology.next_hop(from, from, to) != to,
          .lossy = link.loss > Ratio{} || link.corrupt > Ratio{},
          .takes = takes};
}

bool World::linked(NodeId a, NodeId b) const {
  for (const NodeId id : {a, b}) {
    const NodeSlot& s = slot(id);
    if (!s.up || s.starting || s.paused() || s.ailing || s.wiped) return false;
  }
  const Network& network = stage_.topology.network();
  if (network.disturbed(a, b) || network.disturbed(b, a) || faults_.disturbs(a, b)) return false;
  // Where one of twenty messages is lost at all times, nobody can tell a server that works from one that does not.
  constexpr Ratio kTooMuch = Ratio::percent(5);
  return network.greatest_loss() < kTooMuch || (network.link(a, b).loss < kTooMuch && network.link(b, a).loss < kTooMuch);
}

CpuUse World::cpu_use(NodeId id) const {
  const Host& host = stage_.topology.host_of(id);
  return host.cores ? host.cores->use(process_of(id)) : CpuUse{};
}

host::Usage World::usage(NodeId id) const {
  const Host& host = stage_.topology.host_of(id);
  host::Usage out = host.usage;
  if (host.cores) out.cpu = host.cores->used();
  return out;
}

std::uint64_t World::node_digest(NodeId id) const {
  const NodeSlot& s = slot(id);
  Digest d;
  s.node->hash(d);
  s.disk.hash(d);
  d.add((s.up ? 1U : 0U) | (s.paused() ? 2U : 0U) | (s.syncing ? 4U : 0U) | (s.starting ? 8U : 0U), s.held.size());
  for (const HeldMessage& held : s.held) d.add(held.what.digest(), index(held.to));
  std::uint64_t timers = 0;  // the order does not matter
  for (const Timer& timer : s.timers) {
    if (timer.armed) timers += mix(timer.what.digest(), static_cast<std::uint64_t>((timer.due - now()).ns) | 1U);
  }
  d.add(timers, s.line ? s.line->waiting().size() : 0);
  if (!s.line) return d.value();
  for (const Event& waits : s.line->waiting()) {
    const std::uint64_t what =
        waits.kind == EventKind::timer ? s.timers[waits.detail.timer.place].what.digest() : waits.what.digest();
    d.add((std::uint64_t{index(waits.from)} << 8U) | static_cast<std::uint64_t>(waits.kind), what);
  }
  return d.value();
}

std::uint64_t World::state_digest() const {
  Digest d;
  for (std::uint32_t i = 0; i < size(); ++i) d.add(node_digest(NodeId{i}));
  std::uint64_t in_flight = 0;  // the order does not matter
  stage_.queue.for_each([&](Time at, const Event& event) {
    if (event.kind != EventKind::message) return;
    Digest m;
    m.add((std::uint64_t{index(event.from)} << 32U) | index(event.to), event.what.digest());
    m.add(static_cast<std::uint64_t>((at - now()).ns));
    in_flight += m.value();
  });
  d.add(in_flight, transport_.held().size());
  for (const Transport::Held& held : transport_.held())
    d.add((std::uint64_t{index(held.from)} << 32U) | index(held.to), held.what.digest());
  hash_into(d, stage_.topology.network());
  stage_.sockets.hash(d);
  return d.value();
}

}  // namespace sim
