#include "sim/engine/world.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "sim/engine/director.hpp"
#include "sim/engine/life_cycle.hpp"
#include "sim/engine/own_kernel.hpp"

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

// ---- rare events ----------------------------------------------------------------------------------------------------

// Events for a paused node wait until it continues, unless its kernel takes them. Events for a slow node wait in line while it is
// busy.
bool World::stand_in_line(Event& event) {
  WaitingLine& line = change(event.to).line.write();
  if (line.paused() && !slot(event.to).starting && own_kernel::kernel_on(disk(event.to)) != nullptr) return false;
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

void World::note_names(const Event& event, NodeId from, const Payload& what) {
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
  const Fault& planned = faults_[number].fault;
  if (planned.names_busiest()) infer_busiest();
  if (planned.is_directed()) {
    steered_ = true;
    Director& director = Director::of(stage_);
    // Through the queue, it would miss what the nodes do when they start.
    if (planned.cue && at == now()) {
      director.await_cue(number, planned);
      return number;
    }
  }
  stage_.queue.push(at, fault_event(number, FaultPhase::begins));
  return number;
}

void World::infer_busiest() {
  steered_ = true;
  Director::of(stage_).infer_busiest();
}

void World::schedule_end(Time at, std::uint32_t fault) {
  assert(fault < faults_.size());
  stage_.queue.push(at, fault_event(fault, FaultPhase::ends));
}

// ---- looking ---------------------------------------------------------------------------------------------------------

void World::watch(Sink* sink) {
  stage_.observers.watch(sink);
  faults_.forget_changes();
  if (sink != nullptr) faults_.changes(stage_.topology);
}

template <bool (World::*Test)(NodeId, NodeId) const>
bool World::on_each_hop(NodeId a, NodeId b) const {
  if (!stage_.topology.intercepts() || stage_.topology.together(a, b)) return (this->*Test)(a, b);
  constexpr int kMostHops = 16;  // proxies that are each other's sidecars have no end
  NodeId at = a;
  for (int hops = 0; at != b; ++hops) {
    const NodeId next = stage_.topology.next_hop(at, a, b);
    if (hops == kMostHops || !(this->*Test)(at, next)) return false;
    at = next;
  }
  return true;
}

bool World::in_touch(NodeId a, NodeId b) const { return on_each_hop<&World::linked>(a, b); }

bool World::connected(NodeId a, NodeId b) const { return on_each_hop<&World::passable>(a, b); }

HeldBack World::held_back_in(std::uint32_t group, Time from, Time until) const {
  return group < stage_.holds_by_group.size() ? stage_.holds_by_group[group].between(from, until) : HeldBack{};
}

Duration World::queueing_delay(NodeId id) const { return slot(id).line ? slot(id).line->backlog(now()) : Duration{}; }

Passage World::passage(NodeId from, NodeId to) const {
  const Topology& topology = stage_.topology;
  const Link& link = topology.network().link(from, to);
  const Duration on_link = link.latency.usual() + topology.network().backlog(from, to, now());
  const Duration takes = on_link + queueing_delay(to) + topology.host_of(to).fsync.usual();
  return {.proxied = topology.intercepts() && !topology.together(from, to) && topology.next_hop(from, from, to) != to,
          .lossy = link.loss > Ratio{} || link.corrupt > Ratio{},
          .takes = takes};
}

inline bool World::faultless(NodeId a, NodeId b) const {
  for (const NodeId id : {a, b}) {
    const NodeSlot& s = slot(id);
    if (!s.up || s.starting || s.paused() || s.ailing || s.wiped) return false;
  }
  const Network& network = stage_.topology.network();
  return !network.disturbed(a, b) && !network.disturbed(b, a) && !faults_.disturbs(a, b);
}

bool World::linked(NodeId a, NodeId b) const {
  if (!faultless(a, b)) return false;
  const Network& network = stage_.topology.network();
  // Where one of twenty messages is lost at all times, no short wait can tell a server that works from one that does not.
  constexpr Ratio kTooMuch = Ratio::percent(5);
  return network.greatest_loss() < kTooMuch || (network.link(a, b).loss < kTooMuch && network.link(b, a).loss < kTooMuch);
}

bool World::passable(NodeId a, NodeId b) const {
  if (linked(a, b)) return true;
  for (const NodeId id : {a, b}) {
    const DiskTrouble& disk = stage_.topology.host_of(id).disk;
    if (!up(id) || paused(id) || disk.stalls > 0 || disk.full > 0) return false;
  }
  if (a == b) return true;
  const Network& network = stage_.topology.network();
  if (network.dead(a, b) || network.dead(b, a)) return false;
  return !network.outside_core(a, b) || faultless(a, b);
}

std::vector<const Event*> World::pending_messages() const {
  std::vector<const Event*> out;
  const auto add = [&](const Event& event) {
    if (event.kind == EventKind::message) out.push_back(&event);
  };
  stage_.queue.for_each([&](Time, const Event& event) { add(event); });
  for (std::uint32_t i = 0; i < size(); ++i) {
    if (!slot(NodeId{i}).line) continue;
    for (const Event& event : slot(NodeId{i}).line->waiting()) add(event);
  }
  return out;
}

std::vector<std::pair<NodeId, NodeId>> World::in_flight() const {
  std::vector<std::pair<NodeId, NodeId>> out;
  for (const Event* message : pending_messages()) {
    if (!message->detail.message.within) out.emplace_back(message->from, message->to);
  }
  for (const Transport::Held& held : transport_.held()) out.emplace_back(held.from, held.to);
  return out;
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
