// StoppedRun: a run that is made once, and only up to a moment.
//
// Only the next event shows that an event was the last before a time, or the last of a node. So the run keeps checkpoints, and goes
// back to them. A real program cannot go back: its run has a checkpoint after each event, and it is halted in the event too many.
#pragma once

#include <memory>
#include <optional>

#include "sim/shrink/look.hpp"
#include "tools/replay/stored_events.hpp"

namespace sim::cli {

class StoppedRun final : private Sink {
 public:
  /// `stored` gets the events to compare.
  StoppedRun(const OpenedBundle& opened, StopAt stop, StoredEvents& stored);
  StoppedRun(const StoppedRun&) = delete;
  StoppedRun& operator=(const StoppedRun&) = delete;

  EventId event() const { return stop_.event; }
  /// When the run has ended. Nothing: it has more events.
  std::optional<Time> end() const { return end_; }
  /// The run that has ended, with its claims. Only before run() and look_at_last_event().
  const Run& whole() const { return first_; }
  /// Of the nodes that have begun.
  const std::vector<std::string>& node_names() const { return node_names_; }
  /// Just after event(), until the next call of look_at_last_event().
  const Run& run() { return seek(stop_.after, index(stop_.event)); }

  /// The last event that has touched a node, or 0.
  EventId last_event(NodeId node) const { return last_[index(node)].event; }
  /// For nodes that have the same last event. It is cheapest in the order of the events.
  Look look_at_last_event(std::span<const NodeId> nodes);

 private:
  using Checkpoint = std::shared_ptr<const World>;  // nullptr: the beginning
  enum class Checkpoints : std::uint8_t { each_event, spaced, none };
  /// An event, with the newest checkpoints just before and just after it.
  struct Place {
    EventId event{};
    Checkpoint before{};
    Checkpoint after{};
  };

  static Checkpoints checkpoints_for(const OpenedBundle& opened);
  void write(const Record& record) override;
  void note_event();
  Run& seek(const Checkpoint& checkpoint, std::uint64_t events);

  const OpenedBundle& opened_;
  std::shared_ptr<ProgramContext> programs_;
  StoredEvents& stored_;
  StopAt limit_;
  Checkpoints checkpoints_;
  Run first_;
  std::optional<Run> second_;  // from the beginning, for what no checkpoint precedes
  bool has_gone_back_ = false;
  Place stop_;
  std::vector<Place> last_;  // by node
  std::vector<std::string> node_names_;
  std::optional<Time> end_;
};

}  // namespace sim::cli
