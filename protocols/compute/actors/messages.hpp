// Addresses of actors, what they get from the runtime, and what nodes say to each other.
#pragma once

#include <compare>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocols/compute/actors/behaviour.hpp"

namespace protocols::actors {

using sim::Duration;
using sim::NodeId;
using sim::Payload;
using sim::Time;
using namespace sim::literals;  // NOLINT(google-build-using-namespace)

inline constexpr std::uint32_t kNobody = ~std::uint32_t{0};

/// An address. It stays when its actor is restarted, and never reaches another actor.
struct Ref {
  // Values of `slot` that are no place in a node. `uid` is then the digest of a name, the number of an ask, or an entity's id.
  static constexpr std::uint32_t kNamed = kNobody - 1;
  static constexpr std::uint32_t kAsk = kNobody - 2;
  static constexpr std::uint32_t kEntity = 1U << 31U;  ///< the lower 30 bits tell the entity's type

  NodeId node{};
  std::uint32_t slot = kNobody;
  std::uint64_t uid = 0;
  SIM_DESCRIBE(Ref, node, slot, uid)
  friend constexpr auto operator<=>(const Ref&, const Ref&) = default;

  explicit operator bool() const { return slot != kNobody; }
  bool is_entity() const { return slot >> 30U == 2; }
};

// ---- from the runtime to actors -------------------------------------------------------------------------------------

enum class Why : std::uint8_t {
  normal,         ///< it stopped itself
  failed,         ///< it called fail(), or did not handle a Terminated
  shutdown,       ///< another actor stopped it, or it gave up as a supervisor
  no_actor,       ///< it was gone when the watch began
  no_connection,  ///< its node is unreachable or has restarted; it may still live
};
SIM_DESCRIBE_ENUM(Why, normal, failed, shutdown, no_actor, no_connection)

/// A watched actor has ended. A watcher that does not list this message fails.
struct Terminated {
  Ref who;
  Why why{};
  SIM_DESCRIBE(Terminated, who, why)
};

/// The ask of that number got no answer in time.
struct TimedOut {
  std::uint64_t ask = 0;
  SIM_DESCRIBE(TimedOut, ask)
};

enum class Dead : std::uint8_t {
  no_actor,
  mailbox_full,
  unhandled,
  too_late,
  unreachable,
  shard_moved,
  buffer_full,
  not_journaled
};
SIM_DESCRIBE_ENUM(Dead, no_actor, mailbox_full, unhandled, too_late, unreachable, shard_moved, buffer_full, not_journaled)

/// To the actor that listens: this message died on this node.
struct DeadLetter {
  Payload what;
  Ref from;
  Ref to;
  Dead why{};
  SIM_DESCRIBE(DeadLetter, what, from, to, why)
};

// ---- mail -----------------------------------------------------------------------------------------------------------

/// Answers and signals enter even a full mailbox: somebody waits for exactly one of them.
enum class Kind : std::uint8_t { plain, question, answer, signal };
SIM_DESCRIBE_ENUM(Kind, plain, question, answer, signal)

struct Letter {
  Payload what;
  Ref from{};
  std::uint64_t number = 0;  ///< rises with each letter of the sender's node
  std::uint64_t ask = 0;     ///< of a question, and of its answer
  Payload signature{};       ///< the sender's name, for the trace
  Kind kind{};
  bool routed = false;   ///< it was sent to an entity's id
  bool stashed = false;  ///< its receiver has seen it before
  SIM_DESCRIBE(Letter, what, from, number, ask, signature, kind, routed, stashed)
};

/// An empty mailbox takes no memory.
struct Letters : std::list<Letter> {
  friend void hash_into(sim::Digest& d, const Letters& it) { sim::detail::hash_range(d, it); }
  friend void json_into(std::string& out, const Letters& it) { sim::detail::json_range(out, it); }
};

struct Addressed {
  Ref to;
  Letter letter;
  SIM_DESCRIBE(Addressed, to, letter)
};

// ---- timers ---------------------------------------------------------------------------------------------------------

struct Turn {  ///< the next actors take a message
  SIM_DESCRIBE(Turn)
};
struct Tick {  ///< heartbeats, retries and passivation
  SIM_DESCRIBE(Tick)
};
struct Alarm {  ///< an actor's own timer. Without `what`: its pause ends
  Ref actor;
  std::uint32_t restarts = 0;
  std::uint64_t number = 0;
  Payload what;
  SIM_DESCRIBE(Alarm, actor, restarts, number, what)
};
struct Deadline {
  std::uint64_t ask = 0;
  SIM_DESCRIBE(Deadline, ask)
};

// ---- between nodes --------------------------------------------------------------------------------------------------

struct Remote {
  Ref to;
  Letter letter;
  std::uint64_t link = 0;   ///< the number of its connection
  std::uint64_t since = 0;  ///< for an entity: Home::since, as the sender knows it
  SIM_DESCRIBE(Remote, to, letter, link, since)
  std::string_view shown_as() const { return letter.what.name(); }
};

enum class Order : std::uint8_t { watch, unwatch, stop, ended };
SIM_DESCRIBE_ENUM(Order, watch, unwatch, stop, ended)

/// Between a watcher and the actor that it watches or stops, on one node or two.
struct Signal {
  Order order{};
  Ref actor;
  Ref watcher;
  Why why{};
  SIM_DESCRIBE(Signal, order, actor, watcher, why)
};

struct Home {
  NodeId node{};
  std::uint64_t epoch = 0;    ///< of that node's membership
  std::uint64_t since = 0;    ///< the version of the table that gave the shard to it
  std::uint64_t leaving = 0;  ///< the version that began its hand-off; 0: none
  SIM_DESCRIBE(Home, node, epoch, since, leaving)
};

/// Where the shards are. The journal has the newest one.
struct Table {
  std::uint64_t version = 0;
  std::map<std::uint32_t, Home> homes;
  SIM_DESCRIBE(Table, version, homes)
};

/// To the home of a shard that is leaving: no letter for it follows on this connection (Pekko's BeginHandOffAck).
struct Flushed {
  std::uint64_t version = 0;
  SIM_DESCRIBE(Flushed, version)
};

struct Beat {
  Time sent{};                 ///< by the sender's monotonic clock
  std::optional<Time> echo{};  ///< `sent` of the receiver's newest beat, unless the sender has downed it
  std::uint64_t session = 0;   ///< changes when the sender restarts, or loses its connection to the receiver
  std::uint64_t epoch = 0;
  bool active = false;                                ///< it may host shards
  std::map<NodeId, std::uint64_t> down{};             ///< the epochs that it has downed
  std::uint64_t version = 0;                          ///< of its table
  std::vector<std::uint32_t> wanted{};                ///< shards without a home, for which it has letters
  std::map<std::uint32_t, std::uint64_t> released{};  ///< shards that it has handed off, with Home::since
  SIM_DESCRIBE(Beat, sent, echo, session, epoch, active, down, version, wanted, released)
};

// ---- with the journal -----------------------------------------------------------------------------------------------

/// Replaces the table if this is its next version. The answer is the journal's Table.
struct Swap {
  Table table;
  SIM_DESCRIBE(Swap, table)
};

struct Recover {
  Ref entity;
  std::uint64_t ticket = 0;
  SIM_DESCRIBE(Recover, entity, ticket)
};
struct Recovered {
  Ref entity;
  std::uint64_t ticket = 0;
  std::uint64_t length = 0;  ///< events ever written
  Behaviour snapshot;
  std::vector<Payload> events;  ///< those after the snapshot
  SIM_DESCRIBE(Recovered, entity, ticket, length, snapshot, events)
};

/// Accepted only if the entity's history has this length.
struct Append {
  Ref entity;
  NodeId writer{};
  std::uint64_t ticket = 0;
  std::uint64_t length = 0;
  std::vector<Payload> events;
  Behaviour snapshot;  ///< the state after them, or none
  SIM_DESCRIBE(Append, entity, writer, ticket, length, events, snapshot)
};
struct Appended {
  Ref entity;
  std::uint64_t ticket = 0;
  bool accepted = false;
  SIM_DESCRIBE(Appended, entity, ticket, accepted)
};

// ---- told to claims -------------------------------------------------------------------------------------------------

/// An actor has taken a letter out of its mailbox. With `number` 0: it has ended.
struct Take {
  Ref from;
  Ref to;  ///< as the letter was addressed: an actor, or an entity's id
  std::uint64_t number = 0;
  SIM_DESCRIBE(Take, from, to, number)
};
struct Takes {
  std::vector<Take> all;
  SIM_DESCRIBE(Takes, all)
};

struct EntityStarted {
  Ref entity;
  std::string name;
  SIM_DESCRIBE(EntityStarted, entity, name)
};

/// A supervisor has restarted one child, or several at once.
struct Restarted {
  Ref supervisor;
  std::uint32_t life = 0;  ///< how often it was restarted itself
  std::uint32_t intensity = 0;
  Duration period{};
  SIM_DESCRIBE(Restarted, supervisor, life, intensity, period)
};

}  // namespace protocols::actors
