// Applier: the receiver of a log's committed commands. Normally Raft and Multi-Paxos apply them to the key-value store that each
// server has. If another node of the process has attached itself, that node applies them. It also decides whether the log may
// rest.
#pragma once

#include <optional>

#include "protocols/parts/log/messages.hpp"
#include "sim/node/node.hpp"

namespace protocols::log {

/// How lively a server of the log is.
enum class Pulse : std::uint8_t {
  steady,   ///< it never rests
  awake,    ///< it may rest when there is nothing to do
  drowsy,   ///< a leader whose last heartbeat said that everything is done
  resting,  ///< it has no timers, and waits for a message
  closed,   ///< it never leads again
};
SIM_DESCRIBE_ENUM(Pulse, steady, awake, drowsy, resting, closed)

struct Applier {
  std::optional<sim::NodeId> node;  ///< the attached node; empty: the log applies commands by itself
  Leadership told;                  ///< the last message about leadership to that node
  Pulse pulse = Pulse::steady;
  SIM_DESCRIBE(Applier, node, told, pulse)

  /// Whether the server has its timers. A log that may rest has them while it is in use.
  bool runs() const { return pulse != Pulse::resting && pulse != Pulse::closed; }

  explicit operator bool() const { return node.has_value(); }
  /// Tells the node the leader, if it has changed.
  void tell(sim::Ctx& ctx, const Leadership& now) {
    if (!node || told == now) return;
    told = now;
    ctx.send_at_once(*node, now);
  }
  /// Sends the node the next message: commands, a wish for a snapshot, or a snapshot.
  template <sim::Described M>
  void send(sim::Ctx& ctx, M message) const {
    ctx.send_at_once(*node, std::move(message));
  }
  /// Whether a leader goes to rest instead of sending the next heartbeat. `idle`: every server has every entry, and all are
  /// committed. The last heartbeat has told the others so.
  bool rests(bool idle) {
    if (pulse == Pulse::steady || pulse == Pulse::closed) return false;
    pulse = !idle ? Pulse::awake : pulse == Pulse::drowsy ? Pulse::resting : Pulse::drowsy;
    return pulse == Pulse::resting;
  }
  /// There is something to do. True if the server was resting, and needs its timers again.
  bool wake() {
    const bool rested = pulse == Pulse::resting;
    if (rested || pulse == Pulse::drowsy) pulse = Pulse::awake;
    return rested;
  }
  /// Replaces the state by a snapshot: the node's state, or `own`, the machine of a log that applies commands by itself.
  template <class Machine>
  void restore(sim::Ctx& ctx, const Snapshot& snapshot, Machine& own) const {
    if (node) {
      send(ctx, snapshot);
    } else if (const auto* state = snapshot.state.as<Machine>()) {
      own = *state;
    }
  }
};

}  // namespace protocols::log
