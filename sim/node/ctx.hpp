// Ctx: everything that a node can do to the outside world while it handles one event.
#pragma once

#include <cassert>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/payload.hpp"
#include "sim/core/random.hpp"
#include "sim/core/time.hpp"
#include "sim/disk/disk.hpp"
#include "sim/node/connection.hpp"
#include "sim/node/effect.hpp"
#include "sim/node/interception.hpp"
#include "sim/node/process.hpp"

namespace sim {

/// The names, groups and processes of all nodes. It changes when processes start or end.
struct Directory {
  /// A group of nodes that run one protocol together. Scenarios name most of them; others begin during the run.
  struct System {
    std::string name;
    std::vector<NodeId> members;  ///< current members; nodes that ended for good are not included
    std::uint32_t begun = 0;      ///< number of nodes that ever belonged to it
    /// The members with which it began: those of the scenario, or those that one handler spawned or declared. They stay in this
    /// list. Empty for a group that nodes join.
    std::vector<NodeId> founders{};
    std::vector<NodeId> seats{};  ///< by their numbers, also retired ones
    friend bool operator==(const System&, const System&) = default;
  };
  static constexpr std::uint32_t kNone = ~std::uint32_t{0};

  std::vector<System> systems;
  std::vector<std::string> node_names;                        ///< by node
  std::vector<std::uint32_t> system_of;                       ///< by node: index into systems
  std::vector<NodeId> process_of;                             ///< by node: the first node of its process
  std::map<std::string, std::uint32_t, std::less<>> by_name;  ///< by name: index into `systems`
  std::vector<std::optional<NodeId>> sidecars{};              ///< by the first node of a process; those beyond the end have none

  /// The index of the system of that name, or kNone.
  std::uint32_t find(std::string_view system) const;
  /// The same, but adds a system if there is none of that name.
  std::uint32_t find_or_add(std::string_view system);
  /// The members of the system of that name. Empty if there is none.
  std::span<const NodeId> members(std::string_view system) const {
    const std::uint32_t at = find(system);
    return at == kNone ? std::span<const NodeId>() : systems[at].members;
  }
  /// The node that gets every message from and to the process of this one.
  std::optional<NodeId> sidecar_of(NodeId id) const {
    const std::uint32_t process = index(process_of[index(id)]);
    return process < sidecars.size() ? sidecars[process] : std::nullopt;
  }
};

/// The random streams of one node. Each purpose has its own stream, so a new kind of random choice does not change the others.
class Streams {
 public:
  Streams() = default;
  Streams(std::uint64_t seed, NodeId node) : seed_(seed), node_(index(node)) {}

  /// The stream for that purpose.
  Rng& of(Purpose purpose) {
    if (first_name_ == purpose.digest) return first_;  // most nodes have only one stream
    return find(purpose.digest);
  }
  /// A fresh stream that is the same at every node.
  Rng common(Purpose purpose) const { return Rng(Rng::derive(seed_, purpose.digest, ~std::uint64_t{0})); }

 private:
  Rng& find(std::uint64_t name) {
    if (first_name_ == 0) {
      first_name_ = name;
      return first_ = Rng(Rng::derive(seed_, name, node_));
    }
    for (auto& [known, rng] : more_) {
      if (known == name) return rng;
    }
    return more_.emplace_back(name, Rng(Rng::derive(seed_, name, node_))).second;
  }

  std::uint64_t first_name_ = 0;  // digest of the first purpose; 0: there is none yet
  Rng first_;
  std::uint64_t seed_ = 0;
  std::uint64_t node_ = 0;
  std::vector<std::pair<std::uint64_t, Rng>> more_;
};

/// The places in protocol code that make a rare path common: `if (ctx.maybe("short-batch")) ...`. There are two levels (after
/// FoundationDB's BUGGIFY). For each seed, a place is on or off. If it is on, it fires at random.
class Rarities {
 public:
  struct Site {
    std::string name;
    std::uint64_t digest = 0;
    bool on = false;
    std::uint64_t asked = 0;
    std::uint64_t fired = 0;
  };
  Rarities() = default;  // no place ever fires
  Rarities(std::uint64_t seed, Ratio on, Ratio fires) : seed_(seed), on_(on), fires_(fires) {}

  /// Whether the place fires now. `streams` belong to the node that asks.
  bool fires(Purpose name, Streams& streams);
  bool possible() const { return on_.billionths > 0; }
  /// The places that were reached, ordered by their first use.
  const std::vector<Site>& sites() const { return sites_; }

 private:
  std::uint64_t seed_ = 0;
  Ratio on_{};
  Ratio fires_{};
  std::vector<Site> sites_;
};

namespace search {
/// Makes the choices of a node in place of its streams, so that each outcome can be tried, or one can be repeated.
class Chooser {
 public:
  Chooser() = default;
  virtual ~Chooser() = default;
  virtual std::uint64_t choose(Purpose what, std::uint64_t options) = 0;
  /// The node draws from a stream, which is no choice among few.
  virtual void draws(Purpose) {}

 protected:
  Chooser(const Chooser&) = default;
  Chooser& operator=(const Chooser&) = default;
};
}  // namespace search

/// The permissions, secrets and switches of one scenario's real programs. The engine only hands it on to their nodes.
struct ProgramContext;  // tools/host/os/program_context.hpp

/// The parts of the engine that a handler may use during one event.
struct Environment {
  NodeId self{};
  NodeId process{};  ///< the first node of its process
  Time now{};        ///< by the host's clock
  Time steady{};     ///< by the same clock, as if nobody had set it
  std::span<const NodeId> peers;
  const Directory* directory = nullptr;
  Pool* pool = nullptr;
  Disk* disk = nullptr;
  Streams* streams = nullptr;
  std::vector<Effect>* effects = nullptr;
  Rarities* rarities = nullptr;  ///< nullptr: no place fires
  Starter* starter = nullptr;
  bool works = false;                  ///< whether the handler has asked for a core
  std::uint64_t connections = 0;       ///< how many were opened in this run
  search::Chooser* chooser = nullptr;  ///< nullptr: choices are random
  bool read_clock = false;             ///< whether a handler has asked for the time
  std::shared_ptr<ProgramContext> program_context{};
};

/// The only way from a node to the outside world. Each call records an effect. The effects happen after the handler returns.
class Ctx {
 public:
  explicit Ctx(Environment& environment) : env_(&environment) {}

  NodeId self() const { return env_->self; }
  /// The clock of this node's host. It may be wrong, drift or jump.
  Time now() const {
    env_->read_clock = true;
    return env_->now;
  }
  /// The time since the run began, by the same clock. It drifts too, but nobody can set it, as with CLOCK_MONOTONIC. Measure
  /// durations with it: patience, silence, the age of what only this node remembers. It means nothing to other nodes.
  Time steady_now() const {
    env_->read_clock = true;
    return env_->steady;
  }
  /// The current members of this node's group, including itself, in the order in which they joined.
  std::span<const NodeId> peers() const { return env_->peers; }
  /// The members with which this node's group began. A protocol that agrees on its members starts from these, and takes peers() as
  /// the operator's wish. Empty in a group that nodes join().
  std::span<const NodeId> founders() const {
    return env_->directory->systems[env_->directory->system_of[index(env_->self)]].founders;
  }
  /// The smallest number of peers that is more than half.
  std::size_t majority() const { return env_->peers.size() / 2 + 1; }
  /// The members of another group, such as a system of the scenario. Empty if there is no group of that name.
  std::span<const NodeId> members(std::string_view group) const { return env_->directory->members(group); }
  /// This node's name, as in reports and scenarios.
  const std::string& name() const { return env_->directory->node_names[index(env_->self)]; }
  /// The name of this node's group.
  const std::string& group() const { return env_->directory->systems[env_->directory->system_of[index(env_->self)]].name; }
  /// The same two for any node.
  const std::string& name_of(NodeId id) const { return env_->directory->node_names[index(id)]; }
  const std::string& group_of(NodeId id) const { return env_->directory->systems[env_->directory->system_of[index(id)]].name; }

  /// The scenario's names of the zone and the region of a node's host. Empty if it has none.
  std::string_view zone_of(NodeId id) const { return env_->starter->zone_of(id); }
  std::string_view region_of(NodeId id) const { return env_->starter->region_of(id); }

  /// For a node that runs a real program. nullptr: its scenario has none.
  const std::shared_ptr<ProgramContext>& program_context() const { return env_->program_context; }

  /// Sends a message when everything that this node has written is durable ("persist before you promise"). This includes all
  /// writes of this handler, also those after this call. A message to itself crosses no network and cannot be lost.
  template <class M>
  void send(NodeId to, M message) {
    push(EffectKind::send, to, {}, Payload::of(*env_->pool, std::move(message)));
  }
  /// Sends without waiting for the disk. Use it only for a message that does not depend on anything that was written.
  template <class M>
  void send_at_once(NodeId to, M message) {
    push(EffectKind::send_at_once, to, {}, Payload::of(*env_->pool, std::move(message)));
  }
  /// Wraps a value once. It can then be sent to several nodes, or kept in messages, logs and saved states, without copies.
  template <Described T>
  Payload share(T value) {
    return Payload::of(*env_->pool, std::move(value));
  }
  /// The same for a message that share() has wrapped.
  void send(NodeId to, Payload message) { push(EffectKind::send, to, {}, std::move(message)); }
  void send_at_once(NodeId to, Payload message) { push(EffectKind::send_at_once, to, {}, std::move(message)); }
  /// Sends a message to every peer except this node, as send() does. All peers share one copy.
  template <class M>
  void broadcast(M message) {
    const Payload payload = Payload::of(*env_->pool, std::move(message));
    for (const NodeId peer : env_->peers) {
      if (peer != env_->self) push(EffectKind::send, peer, {}, Payload(payload));
    }
  }

  /// Passes a message on in the name of its sender, as send() does (interception.hpp). The receiver sees `from`.
  void forward(NodeId from, NodeId to, Payload what) { forward({.from = from, .to = to, .what = std::move(what)}); }
  void forward(const Intercepted& message) { forward(message, message.to); }
  /// The same to another receiver, or to the other end of a connection.
  void forward(const Intercepted& message, NodeId to);
  void forward(const Intercepted& message, const tcp::Connection& on);
  /// The node that gets every message from and to the process of `id`. Empty: it has none.
  std::optional<NodeId> sidecar_of(NodeId id) const { return env_->directory->sidecar_of(id); }
  /// The processes whose sidecar this node is. It looks at all processes.
  std::vector<NodeId> sidecar_for() const;
  /// Gives a process that runs another sidecar, as Launch::through does at its start. It counts when the handler has returned.
  void replace_sidecar(NodeId process, NodeId sidecar) { env_->starter->replace_sidecar(process, sidecar); }

  /// Opens a connection to another node (connection.hpp). tcp::Connected or tcp::Disconnected follows.
  tcp::Connection connect(NodeId to);
  /// Sends a message to the other end, as send() does, but once and in order. It waits until the connection is open.
  template <class M>
  void send_on(const tcp::Connection& on, M message) {
    send_on(on, Payload::of(*env_->pool, std::move(message)));
  }
  void send_on(const tcp::Connection& on, Payload message);
  /// Ends a connection after what was sent on it. If it is not yet open, nothing is sent. Nothing more arrives on it.
  void close(const tcp::Connection& connection);

  /// Sets a timer, which is a typed value. It fires once, `after` this time by the node's clock. If an equal timer is already
  /// set, this moves it.
  template <class T>
  void set_timer(T timer, Duration after) {
    assert(after >= Duration{});
    push(EffectKind::set_timer, env_->self, after, Payload::of(*env_->pool, std::move(timer)));
  }
  /// Cancels the timer that equals this one. No effect if there is none.
  template <class T>
  void cancel_timer(T timer) {
    push(EffectKind::cancel_timer, env_->self, {}, Payload::of(*env_->pool, std::move(timer)));
  }

  /// A log of records on this node's disk. Use it for data that grows: the cost of a write depends only on the new records.
  /// All messages of the handler that writes, and later ones, wait until the records are durable.
  template <Hashable T>
  DurableLog<T> log(std::string_view name) {
    return env_->disk->log<T>(name);
  }
  /// Saves a D in place of the last one. There is one saved value per type. All messages of this handler, and later ones, wait
  /// until it is durable. Each call writes the whole value, so keep it small: a term, a vote, a counter.
  template <class D>
  void save(D durable) {
    static_assert(Described<D>, "what is saved needs SIM_DESCRIBE(Type, field, ...)");
    env_->disk->save(Payload::unhashed(*env_->pool, std::move(durable)));
  }
  /// The D that was saved last, or a default D if there is none. Read it in start() to continue after a crash.
  template <Described D>
  D saved() const {
    const Payload held = env_->disk->saved(kPayloadType<D>);
    const D* value = held.as<D>();
    return value == nullptr ? D{} : *value;
  }
  /// Raw files, for protocols with their own format. Messages wait for the writes, as with save().
  Disk& disk() { return *env_->disk; }

  /// A number from 0 to `options` - 1; `options` is at least 1. It is random in a run. `simulate explore` tries each number.
  std::uint64_t choose(Purpose what, std::uint64_t options) {
    if (env_->chooser != nullptr) [[unlikely]]
      return env_->chooser->choose(what, options);
    return env_->streams->of(what).below(options);
  }
  /// The same, but each call in one run gives the same number, at every node.
  std::uint64_t choose_for_run(Purpose what, std::uint64_t options) const {
    if (env_->chooser != nullptr && options > 1) [[unlikely]]
      env_->chooser->draws(what);
    return env_->streams->common(what).below(options);
  }
  /// A random duration from `low` to `high`, both included.
  Duration jitter(Duration low, Duration high) {
    assert(low <= high);
    return {low.ns + static_cast<std::int64_t>(choose("jitter", static_cast<std::uint64_t>(high.ns - low.ns) + 1))};
  }
  /// Sometimes true, if the scenario says so (`maybe`); otherwise always false. Use it to make a rare but correct path common in
  /// sweeps, such as a short batch or an early snapshot.
  bool maybe(Purpose name) {
    if (env_->rarities == nullptr || !env_->rarities->possible()) return false;
    if (env_->chooser != nullptr) return env_->chooser->choose(name, 2) == 1;
    return env_->rarities->fires(name, *env_->streams);
  }
  /// This node's random stream for a purpose, for use with the samplers.
  Rng& stream(Purpose purpose) {
    if (env_->chooser != nullptr) [[unlikely]]
      env_->chooser->draws(purpose);
    return env_->streams->of(purpose);
  }

  /// Reports an event of a client for the history: an operation begins or ends.
  template <class O>
  void observe(O observation) {
    push(EffectKind::observe, env_->self, {}, Payload::unhashed(*env_->pool, std::move(observation)));
  }
  /// Writes a line into the trace.
  void note(std::string text);
  /// Reports that a rare place was reached. A sweep can demand it, and a `sometimes` claim of a Spec can name it.
  void mark(std::string_view name);

  /// A conformance check: the code obeys a setting, here. If `holds` is false, the claim of that name is violated and the run ends.
  /// Spec::conformance() declares the name. A check that holds leaves no trace.
  void expect(std::string_view name, bool holds) {
    if (!holds) [[unlikely]]
      unmet(name, {});
  }
  /// The same with the values that break it. `detail` returns a sentence, and is called only if the check fails.
  template <class Detail>
  void expect(std::string_view name, bool holds, const Detail& detail) {
    if (!holds) [[unlikely]]
      unmet(name, detail());
  }

  /// Reports a fact that only claims and reports need. They can read it after this event. It is not part of any node's state.
  template <class T>
  void tell(T what) {
    push(EffectKind::tell, env_->self, {}, Payload::unhashed(*env_->pool, std::move(what)));
  }

  /// Uses a core of this node's host for this long (core time at speed 1). Messages that the handler sends after this call leave
  /// when the work is done. Meanwhile the node handles other events, like a server with threads. To learn when the work is done,
  /// send a message to yourself.
  void work(Duration core_time) {
    assert(core_time >= Duration{});
    if (core_time == Duration{}) return;
    env_->works = true;
    push(EffectKind::work, env_->self, core_time, {});
  }
  /// Sets how much memory this process uses from now on. A process above its limit is killed. If the host runs out of memory, its
  /// largest process is killed.
  void use_memory(std::uint64_t bytes);

  /// The core time that a running process has used, and what the host of a node has used. Both count up to the last time that work
  /// began or ended there.
  CpuUse cpu_use(NodeId process) const { return env_->starter->cpu_use(process); }
  host::Usage usage(NodeId id) const { return env_->starter->usage(id); }
  /// Slows the host of that node down from now on. The default Throttle ends this.
  void throttle(NodeId id, const host::Throttle& to) { env_->starter->throttle(id, to); }

  /// Starts a process that runs this node. Returns its address, which no other process ever gets, unless it is a seat. If it runs
  /// on the same host, this node gets an Exited message when it ends.
  template <class N>
  NodeId spawn(N node, Launch how = {});
  /// The same for a protocol of the catalogue, by name. `settings` is JSON; empty means the defaults.
  NodeId spawn(std::string_view protocol, std::string_view settings, Launch how = {}) {
    return env_->starter->spawn(protocol, settings, std::move(how));
  }
  /// The same, and it can have a mutant.
  NodeId spawn(const Launch::Program& program, Launch how = {}) { return env_->starter->run(program, std::move(how)); }
  /// The first `count` seats of a group, which are named GROUP-0, GROUP-1 and so on. Missing ones are added, and retired ones come
  /// back. A seat is an address that outlives its processes (Launch::seat). It is a peer also while it is empty: then it is down,
  /// and claims see its last state and disk. All its processes must run the same protocol. Empty if there is no such program.
  std::vector<NodeId> declare(std::string_view group, std::size_t count, const Launch::Program& program) {
    return env_->starter->declare(group, count, program, nullptr);
  }
  /// The same for seats whose processes run a node of this type.
  template <class N>
  std::vector<NodeId> declare(std::string_view group, std::size_t count, N node);
  /// A member is no peer any more. Its process runs on until it is stopped.
  void retire(NodeId member) { env_->starter->retire(member); }
  /// Joins a group with a second node in this process. The peers are the nodes that `processes` have joined with, or will join
  /// with. Returns the new node's address. After a restart of the process, join again: the node then has the same address and the
  /// same disk.
  template <class N>
  NodeId join(std::string_view group, std::span<const NodeId> processes, N node);
  /// The same for a protocol of the catalogue, by name. `settings` is JSON; empty means the defaults.
  NodeId join(std::string_view group, std::span<const NodeId> processes, std::string_view protocol, std::string_view settings) {
    return env_->starter->join(group, processes, protocol, settings);
  }
  /// The first node of this process. It is this node itself, unless this node was created by join().
  NodeId process() const { return env_->process; }
  /// The first node of the process of `id`.
  NodeId process_of(NodeId id) const { return env_->directory->process_of[index(id)]; }
  /// Asks a process to end, and kills it after `grace`. A node that was created by join() leaves its group. Nothing happens
  /// if a partition or a clog lies between the two hosts.
  void stop(NodeId who, Duration grace = {}) { push(EffectKind::stop, who, grace, {}); }
  /// Ends this process, after all its writes are durable and all its work is done.
  void exit(std::int32_t code = 0);

 private:
  void push(EffectKind kind, NodeId to, Duration after, Payload&& what);
  void unmet(std::string_view name, std::string detail);
  Environment* env_;
};

}  // namespace sim
