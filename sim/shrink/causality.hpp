// Causality: the cause of each event in a run, in a few bytes per event.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "sim/engine/world.hpp"

namespace sim {

/// Records a run (World::watch): for each event its time, its node and its cause. An event has at most one cause: the event that
/// sent the message, set the timer, began the sync or restarted the node.
class Causality final : public Sink {
 public:
  /// One event, in 24 bytes: a run of ten million events takes 240 MB.
  struct Entry {
    EventId cause{};  ///< 0: the scenario itself
    Time at{};
    NodeId node{};  ///< none for a fault: see touched()
    RecordKind kind{};
  };
  /// The causal past of an event.
  struct Past {
    std::vector<EventId> events;  ///< each is the cause of the next one, oldest first; the last is the event itself
    std::uint64_t earlier = 0;    ///< number of earlier causes that were omitted
  };

  /// `world` is the world to watch, before its first event. It must outlive this object and must not move.
  explicit Causality(const World& world) : world_(&world) {}
  void write(const Record& record) override;

  /// The number of events. They are numbered from 1.
  std::uint64_t size() const { return entries_.size(); }
  /// `event` is in [1, size()].
  const Entry& at(EventId event) const { return entries_[index(event) - 1]; }
  /// The nodes whose state the event may have changed. For a fault, the nodes that it hit.
  std::vector<NodeId> touched(EventId event) const;
  /// The newest event at or before `time`, or 0.
  EventId last_until(Time time) const;
  /// The newest event up to `until` that touched `node`, or 0.
  EventId last_at(NodeId node, EventId until) const;
  /// The chain of causes of `event`: at most `most` events, including the event itself.
  Past past(EventId event, std::uint64_t most) const;

 private:
  const World* world_;
  std::vector<Entry> entries_;
  std::vector<std::pair<EventId, std::vector<NodeId>>> hits_;  // for faults, in their order
};

}  // namespace sim
