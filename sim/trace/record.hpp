// Record: one thing that happened in a run, with its cause.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/payload.hpp"

namespace sim {

/// The kinds of records. The first five are events: they have a number and can cause others. Each of the others belongs to an
/// event.
enum class RecordKind : std::uint8_t {
  start,
  deliver,
  timer,
  sync,
  fault,
  drop,
  duplicate,
  hold,
  observe,
  note,
  mark,
  role,
  spawn,  ///< a node begins during the run
  exit,   ///< a node has ended for good
};
SIM_DESCRIBE_ENUM(RecordKind, start, deliver, timer, sync, fault, drop, duplicate, hold, observe, note, mark, role, spawn, exit)

/// Whether a record of that kind is about a message on its way between two nodes.
constexpr bool travels(RecordKind kind) {
  return kind == RecordKind::deliver || kind == RecordKind::drop || kind == RecordKind::duplicate || kind == RecordKind::hold;
}

/// The change of a fault in its event.
enum class FaultPhase : std::uint8_t {
  begins,
  ends,
  strikes,  ///< a crash that waited for a save happens
};
SIM_DESCRIBE_ENUM(FaultPhase, begins, ends, strikes)

/// A fault event in detail.
struct FaultRecord {
  /// The nodes that a fault affects from now on. Empty: the fault is over.
  struct Ailing {
    std::uint32_t fault = 0;
    std::vector<NodeId> nodes;
  };
  std::uint32_t number = 0;  ///< the fault's number in its run, from 0
  FaultPhase phase{};
  std::string_view kind;              ///< "crash", "partition", ...
  std::span<const NodeId> nodes;      ///< the affected nodes; for a fault of links, one side
  std::span<const NodeId> others;     ///< for a fault of links: the other side
  bool both_ways = true;              ///< for a fault of links
  std::span<const Ailing> changes{};  ///< every fault whose set of affected nodes changes in this event
  /// For a fault that picks out messages or a timer: what it does to them, without the place. "lose 1 Release". Otherwise empty.
  std::string_view action{};
  bool missed = false;  ///< it found no target, and there is nothing else to tell of it
};

/// A node that begins during the run.
struct SpawnRecord {
  std::string_view name;
  std::string_view system;
  std::string_view host;
};

/// One record. Its pointers and views are valid only during the call that passes it on.
struct Record {
  RecordKind kind{};
  EventId event{};  ///< the event's own number, or the number of the event in which it happened
  EventId cause{};  ///< the event that sent the message or set the timer; 0: the scenario itself
  Time at{};
  NodeId node{};             ///< the node where it happened; for drop, duplicate and hold: the receiver
  NodeId peer{};             ///< for deliver, drop, duplicate and hold: the sender; for spawn: the node that started it
  Time sent{};               ///< for deliver, and for a drop at the receiver: the time of sending
  std::uint64_t number = 0;  ///< for those four: the message's index among the sender's messages to others. Timer: its index
                             ///< among the node's fired timers. Role: the node's epoch (a term, a ballot)
  const Payload* what = nullptr;
  std::string_view text{};  ///< for a fault, note, mark or role; for a drop or an exit, the reason: "loss", "cut", "down", ...
  const FaultRecord* fault = nullptr;  ///< for a fault
  const SpawnRecord* spawn = nullptr;  ///< for a spawn
};

/// Receives the records of a run.
class Sink {
 public:
  Sink() = default;
  virtual ~Sink() = default;
  virtual void write(const Record& record) = 0;

 protected:
  Sink(const Sink&) = default;
  Sink& operator=(const Sink&) = default;
};

}  // namespace sim
