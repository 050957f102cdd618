// Stage: the data that all parts of the engine use: the time, the pending events, the topology and the observers.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/pool.hpp"
#include "sim/engine/edits.hpp"
#include "sim/engine/event_queue.hpp"
#include "sim/engine/hold_log.hpp"
#include "sim/engine/observers.hpp"
#include "sim/engine/sockets.hpp"
#include "sim/engine/topology.hpp"

namespace sim {

class Director;  // director.hpp

/// The counters of a run.
struct Counters {
  std::uint64_t events = 0;     ///< handled
  std::uint64_t sent = 0;       ///< messages that nodes sent to other nodes
  std::uint64_t delivered = 0;  ///< with duplicates and `within`
  std::uint64_t within = 0;     ///< delivered without the network: from the same process, or from the host
  std::uint64_t duplicated = 0;
  std::uint64_t lost = 0;       ///< by a link's loss
  std::uint64_t cut = 0;        ///< by a partition
  std::uint64_t clogged = 0;    ///< held by a clogged link for a time
  std::uint64_t corrupt = 0;    ///< arrived with a flipped bit; receivers with checksums drop them
  std::uint64_t omitted = 0;    ///< left out by an edit
  std::uint64_t to_down = 0;    ///< arrived at a node that was down
  std::uint64_t timers = 0;     ///< fired
  std::uint64_t syncs = 0;      ///< disk syncs that took virtual time
  std::uint64_t unhandled = 0;  ///< arrived at a node without a handler for them
  SIM_DESCRIBE(Counters, events, sent, delivered, within, duplicated, lost, cut, clogged, corrupt, omitted, to_down, timers, syncs,
               unhandled)
};

/// The event that step() handled last.
struct Step {
  EventKind kind{};
  EventId event{};
  NodeId node{};  ///< the node whose state it may have changed; none for a fault, because restarts are separate events
  NodeId from{};  ///< of a message that a proxy has forwarded: in whose name
  std::uint64_t fault = 0;
  bool fault_ends = false;
  bool fault_strikes = false;  ///< a crash that waited for a save happens
  EventId cause{};             ///< of a fault none
  bool proxied = false;
  const PayloadType* what = nullptr;  ///< the type of its message or timer
};

/// A value, like the world. The other parts of the engine (Births, Transport, FaultInjector) have their own state, and get this
/// with each call.
struct Stage {
  explicit Stage(std::uint64_t seed) : topology(seed) {}

  Time now{};
  Step last{};  ///< the current event, or the last one
  EventQueue queue{};
  Counters counters{};
  Topology topology;
  Observers observers{};
  Edits edits{};
  tcp::Sockets sockets{};
  PoolRef pool{};
  HoldLog holds{};
  std::shared_ptr<Director> director{};   ///< null in most runs. Copies share it, so change it through Director::of()
  std::vector<HoldLog> holds_by_group{};  ///< a group beyond the end has had none

  /// A message between two nodes, or an fsync of one, begins now and takes longer than kPrompt.
  void note_hold(NodeId from, NodeId to, Duration takes);
  void record(RecordKind kind, NodeId node, NodeId peer, const Payload* what, std::string_view text = {}, EventId cause = {},
              Time sent = {}, std::uint64_t number = 0) {
    if (observers.watched()) write_record(kind, node, peer, what, text, cause, sent, number);
  }
  /// A message that crosses no network and cannot be lost: it comes from the same process or from the host. It is deleted if the
  /// process dies.
  void deliver_within(NodeId to, NodeId from, Payload what, EventId cause);
  /// Ends a process after a time, unless it has ended before.
  void end_later(NodeId process, Ending how, std::int32_t code, Duration after = {});
  /// Plans the event at which the next work on a host is done. Call it after work was added, finished, halted or dropped.
  void await_cores(HostId id);

 private:
  void write_record(RecordKind kind, NodeId node, NodeId peer, const Payload* what, std::string_view text, EventId cause, Time sent,
                    std::uint64_t number);
};

}  // namespace sim
