// A node that runs actors (Hewitt 1973; Erlang/OTP; Apache Pekko).
//
// The idea. An actor is a value with a mailbox. It handles one message at a time, and in it may send, spawn and become. All actors
// of a node are cells of one table, and the seed chooses which of those with mail goes next. A parent supervises its children.
// An entity is an actor that is known by an id. Its shard lives on one node, and its state comes from a journal.
//
// Why it is safe. Mailboxes are queues, and two nodes speak over one connection, so each pair of actors keeps its order. A shard
// gets a new home only after the old one has stopped its entities, or has lost its lease (membership.hpp). Before a hand-off, all
// nodes flush their connections to the old home and buffer. No letter is forwarded, so none can overtake another.
//
// Left out: links, back-off between restarts, priorities, routers, nodes that join, and entities that restart without a message.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/compute/actors/actor.hpp"
#include "protocols/compute/actors/bugs.hpp"
#include "protocols/compute/actors/membership.hpp"

namespace protocols::actors {

/// The place of one actor. Without a behaviour it is free.
struct Cell {
  Behaviour behaviour{};
  Letters mailbox{};
  Payload name{};  ///< a sim::Text, if it was given or the trace needs it
  std::uint64_t uid = 0;
  std::uint32_t parent = kNobody;
  std::uint32_t youngest = kNobody;  ///< of its children, which are linked by the next two
  std::uint32_t older = kNobody;
  std::uint32_t younger = kNobody;
  std::uint32_t capacity = 0;
  std::uint32_t restarts = 0;
  Restart restart{};
  bool started = false;
  bool paused = false;
  bool queued = false;  ///< the slot is in `ready`, perhaps for an earlier actor
  bool entity = false;
  bool journaling = false;  ///< it waits for the journal
  SIM_DESCRIBE(Cell, behaviour, mailbox, name, uid, parent, youngest, older, younger, capacity, restarts, restart, started, paused,
               queued, entity, journaling)

  bool can_take() const { return started && !paused && !journaling && !mailbox.empty(); }
};

/// What only few actors need.
struct Extra {
  Behaviour first{};  ///< the value that a restart goes back to
  Letters stash{};
  std::set<Ref> watching{};
  std::set<std::pair<Ref, Ref>> watchers{};  ///< each with the address by which it watches
  std::optional<Supervision> supervision{};
  std::vector<std::int64_t> restart_seconds{};  ///< of its children
  std::optional<std::uint64_t> name{};          ///< its key in Node::names
  Ref entity{};
  SIM_DESCRIBE(Extra, first, stash, watching, watchers, supervision, restart_seconds, name, entity)
};

struct Asker {
  Ref actor;
  std::uint32_t restarts = 0;
  SIM_DESCRIBE(Asker, actor, restarts)
};

/// What a node has with one other node.
struct Link {
  std::optional<sim::tcp::Connection> connection{};
  std::uint64_t newest = 0;   ///< of the other's connections
  std::uint32_t losses = 0;   ///< how often this node has given up its own
  std::uint64_t told = 0;     ///< the version of the table that went over it
  std::uint64_t flushed = 0;  ///< see Flushed
  SIM_DESCRIBE(Link, connection, newest, losses, told, flushed)
};

struct Entity {
  std::uint32_t slot = 0;
  std::uint64_t since = 0;   ///< of its shard's home
  std::uint64_t length = 0;  ///< of its history
  Time used{};
  bool passivating = false;
  std::uint64_t ticket = 0;
  Payload request{};              ///< to the journal, until it is answered
  std::vector<Addressed> held{};  ///< until then
  SIM_DESCRIBE(Entity, slot, since, length, used, passivating, ticket, request, held)
};
using EntityKey = std::pair<std::uint32_t, Ref>;  ///< its shard and its address

/// A node's part of the sharding.
struct Region {
  Table table;
  std::map<std::uint32_t, Behaviour> kinds;
  std::map<EntityKey, Entity> entities;
  std::map<std::uint32_t, std::vector<Addressed>> buffers;  ///< by shard
  std::uint32_t buffered = 0;
  std::map<std::uint32_t, Time> leaving;            ///< its shards in a hand-off, and since when
  std::map<std::uint32_t, std::uint64_t> released;  ///< as in Beat
  bool coordinator = false;
  bool swapping = false;
  Time rebalanced{};
  SIM_DESCRIBE(Region, table, kinds, entities, buffers, buffered, leaving, released, coordinator, swapping, rebalanced)
};

/// Since the node started.
struct Counts {
  std::uint64_t sent = 0;
  std::uint64_t arrived = 0;  ///< from other nodes
  std::uint64_t departed = 0;
  std::uint64_t processed = 0;
  std::array<std::uint64_t, 8> dead{};  ///< by Dead
  std::uint64_t spawned = 0;
  std::uint64_t restarts = 0;
  std::uint64_t deepest = 0;  ///< mailbox
  SIM_DESCRIBE(Counts, sent, arrived, departed, processed, dead, spawned, restarts, deepest)
};

struct Node {
  Config config;
  Mutant mutant{};
  Behaviour program;  ///< the first actor, until it is spawned
  std::vector<Cell> cells{};
  std::vector<std::uint32_t> vacant{};
  std::map<std::uint32_t, Extra> extras{};
  std::map<std::uint64_t, std::uint32_t> names{};
  std::map<std::uint64_t, Asker> asks{};
  std::vector<std::uint32_t> ready{};  ///< from `served` on: slots that may have mail
  std::uint32_t served = 0;
  std::vector<std::uint32_t> births{};  ///< slots that wait for their start(), the next one last
  bool turning = false;                 ///< Turn is set
  std::uint64_t life = 0;               ///< differs in each life of the node, and is the upper half of its numbers
  std::uint64_t numbers = 0;            ///< for actors, asks, alarms and tickets
  Ref listener{};
  Counts counts{};
  std::optional<std::int64_t> expected{};
  std::optional<std::int64_t> result{};
  Membership membership{};
  std::map<NodeId, Link> links{};
  Region region{};
  std::vector<Take> takes{};  ///< empty between events
  SIM_DESCRIBE(Node, config, mutant, program, cells, vacant, extras, names, asks, ready, served, births, turning, life, numbers,
               listener, counts, expected, result, membership, links, region, takes)
  using Inbox = sim::Accepts<Turn, Remote, Alarm, Deadline, Tick, Beat, Signal, Table, Flushed, Recovered, Appended,
                             sim::tcp::Connected, sim::tcp::Disconnected>;

  Node(Config its_config, Mutant its_mutant, Behaviour first)
      : config(std::move(its_config)), mutant(its_mutant), program(std::move(first)) {}

  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, const Turn&);
  void on(sim::Ctx& ctx, const Alarm& alarm);
  void on(sim::Ctx& ctx, const Deadline& deadline);
  void on(sim::Ctx& ctx, const Tick&);
  void on(sim::Ctx& ctx, NodeId from, const Remote& remote);
  void on(sim::Ctx& ctx, NodeId from, const Signal& signal);
  void on(sim::Ctx& ctx, NodeId from, const Beat& beat);
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Connected&);
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Disconnected& end);
  void on(sim::Ctx& ctx, NodeId from, const Table& table);
  void on(sim::Ctx& ctx, NodeId from, const Flushed& flushed);
  void on(sim::Ctx& ctx, NodeId from, const Recovered& recovered);
  void on(sim::Ctx& ctx, NodeId from, const Appended& appended);

  /// The slot of a living actor of this node; kNobody: there is none.
  std::uint32_t find(Ref actor) const;
  std::string name_of(std::uint32_t slot) const;
  EntityKey key_of(Ref id) const;

 private:
  friend class Self;

  /// Around each handler: no actor runs without the lease, and what the event has caused goes on.
  class Event {
   public:
    Event(Node& node, sim::Ctx& ctx) : node_(node), ctx_(ctx) { node.check_lease(ctx); }
    Event(const Event&) = delete;
    Event& operator=(const Event&) = delete;
    ~Event() { node_.settle(ctx_, steps); }
    std::uint32_t steps = 1;

   private:
    Node& node_;
    sim::Ctx& ctx_;
  };

  // node.cpp: turns and mail
  void settle(sim::Ctx& ctx, std::uint32_t steps);
  bool step(sim::Ctx& ctx);
  void begin(sim::Ctx& ctx, std::uint32_t slot);
  void take(sim::Ctx& ctx, std::uint32_t slot);
  void conclude(sim::Ctx& ctx, Self& self, std::size_t born);
  void schedule(std::uint32_t slot);
  void dispatch(sim::Ctx& ctx, Ref to, Letter&& letter);
  void deliver(sim::Ctx& ctx, Ref to, Letter&& letter);
  void enqueue(sim::Ctx& ctx, std::uint32_t slot, Letter&& letter);
  void notify(sim::Ctx& ctx, std::uint32_t slot, Payload what, Kind kind);
  void bury(sim::Ctx& ctx, Ref to, const Letter& letter, Dead why);
  std::uint32_t close_ask(std::uint64_t ask);
  void say(sim::Ctx& ctx, std::uint32_t slot, std::string_view what, std::string_view more = {}) const;
  Ref ref_of(const sim::Ctx& ctx, std::uint32_t slot) const { return {ctx.self(), slot, cells[slot].uid}; }
  std::uint64_t next_number() { return (life << 32U) + ++numbers; }

  // supervision.cpp
  std::uint32_t create(sim::Ctx& ctx, Behaviour actor, std::uint32_t parent, const Options& options);
  void exits(sim::Ctx& ctx, std::uint32_t slot, Why why);
  bool may_restart(sim::Ctx& ctx, std::uint32_t supervisor);
  void restart(sim::Ctx& ctx, std::uint32_t slot, Why why);
  void reset(sim::Ctx& ctx, std::uint32_t slot, Why why);
  void end(sim::Ctx& ctx, std::uint32_t slot, Why why);
  void end_children(sim::Ctx& ctx, std::uint32_t slot);
  void halt(sim::Ctx& ctx, std::uint32_t slot, Why why);
  void remove(sim::Ctx& ctx, std::uint32_t slot, Why why);
  Supervision supervision_of(std::uint32_t slot) const;
  void signal(sim::Ctx& ctx, const Signal& signal);

  // remote.cpp
  const sim::tcp::Connection& connection_to(sim::Ctx& ctx, NodeId node);
  void transmit(sim::Ctx& ctx, NodeId node, Remote remote);
  void lose(sim::Ctx& ctx, NodeId node);
  void send_beats(sim::Ctx& ctx);
  void check_lease(sim::Ctx& ctx);
  void rejoin(sim::Ctx& ctx);

  // region.cpp
  void route(sim::Ctx& ctx, Ref to, Letter&& letter);
  const Home* usable_home(const sim::Ctx& ctx, std::uint32_t shard) const;
  bool hosts(const sim::Ctx& ctx, std::uint32_t shard, std::uint64_t since) const;
  void send_home(sim::Ctx& ctx, const Home& home, Ref to, Letter&& letter);
  void host(sim::Ctx& ctx, Ref to, std::uint64_t since, Letter&& letter);
  void follow_table(sim::Ctx& ctx);
  void hand_off(sim::Ctx& ctx);
  void tend_entities(sim::Ctx& ctx);
  void passivate_if_idle(sim::Ctx& ctx, std::uint32_t slot);
  Entity& entity_in(std::uint32_t slot) { return region.entities.at(key_of(extras.at(slot).entity)); }
  Entity* awaiting(Ref id, std::uint64_t ticket);
  void recover(sim::Ctx& ctx, std::uint32_t slot);
  void append(sim::Ctx& ctx, std::uint32_t slot, std::vector<Payload> events);
  void to_journal(sim::Ctx& ctx, Payload request) const;

  // coordinator.cpp
  void coordinate(sim::Ctx& ctx);
  std::vector<std::uint32_t> wanted() const;
};

/// The shards that a rebalance takes from the regions: Pekko's LeastShardAllocationStrategy.
std::vector<std::uint32_t> shards_to_move(const std::map<NodeId, std::vector<std::uint32_t>>& regions, std::size_t limit);

}  // namespace protocols::actors
