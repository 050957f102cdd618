// World: a whole run as one copyable value: nodes, hosts, network, pending events.
//
// step() takes the next event by (time, order of scheduling) and passes it to its node. Then it applies the effects that the
// handler recorded. Nothing else changes the world. A copy of a world continues exactly as the original does.
//
// Nodes, processes and hosts can fail separately:
// - a node is written by a protocol's author, and has an address;
// - a process is one node, or several if the first node has joined groups. They crash, pause and restart together;
// - a host runs processes. It has cores, memory, a disk, a clock and a network card.
//
// Each task has its own part of the engine, which can be read alone:
//
// - Stage: the time, the pending events, the topology and the observers. All parts use it.
// - Topology: nodes, processes, groups, hosts and the network
// - Observers: records, observations and marks, for the outside
// - Births: nodes that a handler starts
// - life_cycle: nodes and processes go down, pause, restart and end
// - Transport: messages on their way, and messages that a clogged link holds
// - Sockets: the ends of connections
// - FaultBook: the faults of the run, and the nodes that each affects
// - FaultInjector: the effect of a fault when it begins, and its repair when it ends
// - Director: faults that wait for a cue, or hit only some messages
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/digest.hpp"
#include "sim/engine/births.hpp"
#include "sim/engine/fault_book.hpp"
#include "sim/engine/fault_text.hpp"
#include "sim/engine/move.hpp"
#include "sim/engine/stage.hpp"
#include "sim/engine/transport.hpp"
#include "sim/node/view.hpp"

namespace sim {

/// Options for a new node.
struct NodeOptions {
  std::string_view system;  ///< the system it belongs to; all nodes of one system are peers
  std::string_view name;
  Latency fsync{};  ///< time that its disk needs to make writes durable; zero: none. Only without `host`
  Duration cost{};  ///< time that each event keeps the node busy; other events wait in line
  Clock clock{};    ///< only without `host`
  RoleOf role = nullptr;
  std::optional<HostId> host{};  ///< the host to run on; empty: a new host of its own
  Limits limits{};
  bool client = false;  ///< it may wait as long as it likes. So each of its timers can be left out (see Omission)
};

class World final : public View, private Starter {
 public:
  /// An empty world. The seed decides all random choices.
  explicit World(std::uint64_t seed);
  SIM_DECLARE_COPIES(World)  // NOLINT(modernize-use-override)

  // ---- before the start ----
  /// Adds a host; ids count from 0.
  HostId add_host(const HostOptions& options) { return stage_.topology.add_host(options); }
  /// Adds a system whose nodes begin during the run.
  void add_group(std::string_view group) { stage_.topology.add_group(group); }
  /// The names of zones and regions, by their numbers in a Place, from 1.
  void name_places(std::vector<std::string> zones, std::vector<std::string> regions) {
    stage_.topology.name_places(std::move(zones), std::move(regions));
  }
  /// Adds a node; ids count from 0.
  NodeId add(NodeBox node, const NodeOptions& options);
  /// Every message from and to that process goes to `sidecar`, as an Intercepted.
  void set_sidecar(NodeId process, NodeId sidecar) { stage_.topology.set_sidecar(process, sidecar); }
  /// Messages between that process and the system `called` go to a node of the system `proxies`. Both must have nodes.
  void set_front(NodeId process, std::string_view called, std::string_view proxies) {
    stage_.topology.set_front(process, called, proxies);
  }
  /// Creates the network between all hosts. Schedules the start of all nodes at time 0, in the order of their ids.
  void start(const Link& standard);
  /// Sets the source of processes that are started by protocol name. It must outlive the world and its copies.
  void set_images(const Images* images) { births_.set_images(images); }
  /// What Ctx::program_context() returns. It is no part of the state, and copies of the world share it.
  void set_program_context(std::shared_ptr<ProgramContext> context) { environment_.program_context = std::move(context); }
  /// Switches on the places that call ctx.maybe(). Each is on with probability `on`, and then fires with probability `fires`.
  void set_rarities(Ratio on, Ratio fires) { rarities_ = Rarities(seed_, on, fires); }
  /// From now on, a random choice depends on the time when it is made, and not on the number of earlier ones. So later choices stay
  /// the same if an event is left out.
  void draw_by_time() { stage_.topology.draw_by_time(); }
  /// Whether receivers drop corrupt messages. Default: true.
  void set_checksums(bool on) { transport_.set_checksums(on); }
  /// Leaves out these messages and timers. A timer stays if its handler changes more than timers: see Omission.
  void omit(const std::vector<Omission>& omissions) { stage_.edits.omit(omissions); }
  /// The time of the latest omission. Empty: there was none.
  std::optional<Time> omitted_at() const { return stage_.edits.omitted_at(); }
  /// Makes these messages take longer.
  void delay(const std::vector<Delay>& delays) { stage_.edits.delay(delays); }

  /// The run has these events and no others, whatever its network and its faults. It ends early at a move that is not possible.
  /// Call it after start().
  void follow(std::vector<search::Move> moves);
  /// The waiting messages or the timers that a move could mean now. Types with one name share their digests, so these may differ.
  std::vector<Payload> meant_by(const search::Move& move) const;
  /// If the moves have come to their loop: the last event before it.
  std::optional<EventId> loop_begins_after() const;
  /// Whether all moves have happened, and their loop can be repeated for ever under weak fairness. It has led back to its first
  /// state, and has left no message, timer or restart waiting throughout. An empty loop needs a state in which none waits.
  bool loops_fairly() const;

  // ---- running ----
  /// Handles the next event that is due at or before `limit`. False: there is none. The time is then `limit`, if that is finite.
  bool step(Time limit = Time::max());
  /// The event that the last successful step() handled.
  const Step& last() const { return stage_.last; }
  /// Plans a fault and returns its number. `at` must not be before now(). An upgrade needs a version.
  std::uint32_t schedule(Time at, Fault fault, Rc<Version> version = {});
  /// Plans the end of a fault, which undoes its effects.
  void schedule_end(Time at, std::uint32_t fault);
  /// Ends an active fault at once, without an event.
  void end_fault(std::uint32_t fault);
  /// From now on, the traffic is watched, so that a fault can aim at Target::kBusiest. schedule() calls it for such a fault.
  void infer_busiest();
  /// From now on, no planned fault begins or ends.
  void freeze_faults() { frozen_ = true; }
  /// The hosts, places, clocks and links of the nodes that faults will add.
  void place_added(Rc<Placements> placements) { faults_.place_added(std::move(placements)); }
  /// From now on, all random choices come from another seed.
  void reseed(std::uint64_t seed) { stage_.topology.reseed(seed); }
  Network& network() { return stage_.topology.network(); }
  const Network& network() const { return stage_.topology.network(); }
  /// Sets the receiver of this run's records; nullptr: none. A copy of the world has none.
  void watch(Sink* sink);
  bool watched() const { return stage_.observers.watched(); }
  /// What the handler of the last event asked for. Only kept while a sink watches. Empty after a sync or a fault.
  std::span<const Effect> effects() const {
    return watched_event_ == last().event ? std::span<const Effect>(watched_effects_) : std::span<const Effect>();
  }
  /// Reports to the sink that a node's role or epoch changed at the last event.
  void tell_role(NodeId node, std::string_view role, std::uint64_t epoch) {
    stage_.record(RecordKind::role, node, node, nullptr, role, {}, {}, epoch);
  }
  /// Sets the object that decides about further omissions; nullptr: none. A copy of the world has none.
  void set_censor(Censor* censor) { stage_.edits.set_censor(censor); }

  // ---- reading ----
  Time now() const override { return stage_.now; }
  const AnyNode& node(NodeId id) const override { return *slot(id).node; }
  template <class N>
  const N* node_as(NodeId id) const {
    return node(id).as<N>();
  }
  const Disk& disk(NodeId id) const override { return slot(id).disk; }
  bool up(NodeId id) const override { return slot(id).up && !slot(id).starting; }
  Time since(NodeId id) const override { return slot(id).since; }
  bool in_touch(NodeId a, NodeId b) const override;
  bool connected(NodeId a, NodeId b) const override;
  HeldBack held_back_in(std::uint32_t group, Time from, Time until) const override;
  Passage passage(NodeId from, NodeId to) const override;
  Duration queueing_delay(NodeId id) const override;
  HeldBack held_back(Time from, Time until) const override { return stage_.holds.between(from, until); }
  std::uint32_t incarnation(NodeId id) const override { return slot(id).incarnation; }
  /// The last five values for one node, in one call.
  Sight sight(NodeId id) const {
    const NodeSlot& at = slot(id);
    return {id, &*at.node, &at.disk, at.incarnation, at.up && !at.starting};
  }
  bool paused(NodeId id) const { return slot(id).paused(); }
  const Directory& directory() const override { return stage_.topology.directory(); }
  bool gone(NodeId id) const override { return slot(id).gone; }
  CpuUse cpu_use(NodeId id) const override;
  host::Usage usage(NodeId id) const override;
  std::string_view zone_of(NodeId id) const override { return stage_.topology.zone_of(id); }
  std::string_view region_of(NodeId id) const override { return stage_.topology.region_of(id); }
  /// The name of a node's host; of an empty seat, that of its last one.
  const std::string& host_name(NodeId id) const { return stage_.topology.host_of(id).name; }
  /// The Launch::version of a node's last process.
  std::string_view version(NodeId id) const { return slot(id).launch ? slot(id).launch->version : std::string_view(); }
  std::span<const Payload> told() const override { return stage_.observers.told(); }
  Happening happening() const override { return {last().event, last().cause, last().from, last().proxied}; }
  Time clock(NodeId id) const override { return slot(id).clock.local(now()); }
  Time steady_clock(NodeId id) const override { return slot(id).clock.steady(now()); }
  /// Whether the node is a twin, or has had one. Claims do not judge it.
  bool lies(NodeId id) const { return stage_.topology.lies(id); }
  /// The other members of a group.
  std::span<const NodeId> honest_members(std::uint32_t group) const { return stage_.topology.honest_members(group); }
  /// The first node of its process.
  NodeId process_of(NodeId id) const { return directory().process_of[index(id)]; }
  /// How many nodes there have been in all.
  std::size_t size() const { return stage_.topology.size(); }
  std::uint64_t seed() const { return seed_; }
  const Counters& counters() const { return stage_.counters; }
  const CowLog<Observation>& observations() const { return stage_.observers.observations(); }
  std::span<const Mark> marks() const { return stage_.observers.marks(); }
  const std::vector<Rarities::Site>& rarities() const { return rarities_.sites(); }
  /// A planned fault. Its targets are resolved when it begins.
  const Fault& fault(std::uint32_t number) const { return faults_[number].fault; }
  std::span<const NodeId> fault_hit(std::uint32_t number) const { return faults_[number].hit; }
  /// Whether the trap of that fault has struck.
  bool fault_has_struck(std::uint32_t number) const { return faults_[number].struck_in.has_value(); }
  std::size_t faults() const { return faults_.size(); }
  /// The nodes that a fault still affects. Empty if it has not begun, has ended, was repaired by another, or has only an
  /// immediate effect.
  std::vector<NodeId> ailed_by(std::uint32_t number) const { return faults_.ailed_by(number, stage_.topology); }
  /// What a fault event did. Empty if it had no effect.
  friend std::string fault_text(const World& world, const Step& step) {
    return fault_text(world.faults_[static_cast<std::uint32_t>(step.fault)], world.directory(), step);
  }
  /// Whether a node has ever lost its disk.
  bool wiped(NodeId id) const { return slot(id).wiped; }
  std::size_t pending() const { return stage_.queue.size(); }
  /// The sender and the receiver of each message that is on its way over the network, or waits at its receiver or in a clog.
  std::vector<std::pair<NodeId, NodeId>> in_flight() const;
  /// The messages that are on their way or wait at their receivers, without those in a clog. Valid until the next step.
  std::vector<const Event*> pending_messages() const;
  /// The pending events.
  const EventQueue& queue() const { return stage_.queue; }
  /// The counters of a node that Omission refers to.
  std::uint64_t messages_sent(NodeId id) const { return slot(id).sent; }
  std::uint64_t timers_fired(NodeId id) const { return slot(id).fired; }
  /// Calls f(const Payload& what, Time due) for each active timer of a node, in an arbitrary order. `due` is in true time.
  template <class F>
  void for_each_timer(NodeId id, F&& f) const {
    for (const Timer& timer : slot(id).timers) {
      if (timer.armed) f(timer.what, timer.due);
    }
  }

  /// Running digest of all handled events. If two runs have equal digests, the same events happened in both.
  std::uint64_t trace_digest() const { return trace_.value(); }
  /// Digest of the state alone: nodes, disks, messages in flight, timers. Computed at each call.
  std::uint64_t state_digest() const;
  /// The part of state_digest() that belongs to one node.
  std::uint64_t node_digest(NodeId id) const;

 private:
  const NodeSlot& slot(NodeId id) const { return stage_.topology[id]; }
  NodeSlot& change(NodeId id) { return stage_.topology.change(id); }

  // world_step.cpp: events. The rare parts are in world.cpp.
  static constexpr std::size_t kMany = 512;
  void fetch_ahead(bool refilled) const;
  bool handle(Event& event);
  bool on_start(Event& event);
  bool on_message(Event& event);
  bool on_wrapped(Event& event);
  bool deliver(Event& event, NodeId from, const Payload& what, EventId cause);
  void note_names(const Event& event, NodeId from, const Payload& what);
  template <bool (World::*Test)(NodeId, NodeId) const>
  bool on_each_hop(NodeId a, NodeId b) const;
  bool faultless(NodeId a, NodeId b) const;
  bool linked(NodeId a, NodeId b) const;
  bool passable(NodeId a, NodeId b) const;
  bool on_timer(Event& event);
  bool fires_unseen(NodeId id, const Timer& timer);
  bool on_sync(Event& event);
  bool on_cores(const Event& event);
  bool on_fault(const Event& event);
  bool on_wake(const Event& wake);
  bool wait_in_line(Event& event) { return slot(event.to).line && stand_in_line(event); }
  bool stand_in_line(Event& event);
  void keep_effects();
  void refused(NodeId id, const Payload& what);
  void begin_event(EventKind kind, NodeId node, NodeId from, EventId cause, std::uint64_t digest);
  void prepare(NodeId id, NodeSlot& s);
  template <class Handler>
  void call(NodeId id, Handler&& handler);

  // world_moves.cpp: a run whose order is given.
  struct Following {
    std::vector<search::Move> moves;
    std::size_t next = 0;
    std::vector<Event> pending{};  // starts and messages, in the order of their making
    bool has_failed = false;       // a move was not possible
    std::optional<EventId> loop_begins_after{};
    std::uint64_t state_at_loop = 0;
    std::vector<search::Move> loop{};  // its moves so far
  };
  std::uint64_t timeless_digest() const;
  bool step_as_told();
  bool make_move(const search::Move& move);
  bool make_fault(const search::Move& move);
  std::vector<std::size_t> places_of(const search::Move& move) const;
  bool handle_move(const search::Move& move, Event event);
  void gather_pending();

  // world_directed.cpp: a run with a Director.
  bool step_directed(Time limit);
  bool handle_directed(Event& event);

  // world_effects.cpp: requests of handlers. Messages and timers are in world_step.cpp.
  NodeId spawn(NodeBox node, Launch how) override { return births_.spawn(stage_, std::move(node), std::move(how)); }
  NodeId spawn(std::string_view protocol, std::string_view settings, Launch how) override {
    return run({.protocol = std::string(protocol), .settings = std::string(settings)}, std::move(how));
  }
  NodeId run(const Launch::Program& program, Launch how) override { return births_.spawn(stage_, program, std::move(how)); }
  std::vector<NodeId> declare(std::string_view group, std::size_t count, const Launch::Program& program,
                              const NodeBox* node) override {
    return births_.declare(stage_, group, count, program, node);
  }
  void retire(NodeId member) override { births_.retire(member); }
  void replace_sidecar(NodeId process, NodeId sidecar) override { births_.replace_sidecar(process, sidecar); }
  void throttle(NodeId id, const host::Throttle& to) override;
  NodeId join(std::string_view group, std::span<const NodeId> processes, NodeBox node) override {
    return births_.join(stage_, group, processes, std::move(node));
  }
  NodeId join(std::string_view group, std::span<const NodeId> processes, std::string_view protocol,
              std::string_view settings) override {
    return births_.join(stage_, group, processes, protocol, settings);
  }
  void apply_effects(NodeId id, NodeSlot& s);
  void apply_rare(NodeId id, const Effect& effect);
  void set_timer(NodeId id, NodeSlot& s, const Payload& what, Duration after, EventId cause);
  void put_off_messages(NodeId id);
  void go_on(NodeId id, Shift shift);
  void persist(NodeId id);
  bool persist_ailing(NodeId id);
  void begin_sync(NodeId id, Duration takes);
  Duration sync_time(NodeId id);
  void count_sync(NodeId id);

  std::uint64_t seed_;
  Stage stage_;
  Transport transport_;
  Births births_;
  FaultBook faults_;
  Rc<Following> following_;  // empty: events come by their times
  Digest trace_;
  Rarities rarities_;
  Environment environment_;              // of the current handler; a member, because creating a new one for each event takes 10 ns
  std::vector<Effect> effects_;          // effects of the current handler; empty between events
  std::vector<Effect> watched_effects_;  // of the last handler that a sink watched...
  EventId watched_event_{};              // ...in this event
  std::uint64_t works_ = 0;              // number of pieces of work so far
  bool serving_ = false;                 // the current event has already waited in line
  bool steered_ = false;                 // it follows moves, or has a Director
  bool frozen_ = false;                  // see freeze_faults()
};

}  // namespace sim
