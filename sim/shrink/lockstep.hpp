// Lockstep: runs two runs side by side, event by event, until they differ.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/difference.hpp"
#include "sim/scenario/run.hpp"

namespace sim {

/// The kind of difference between two runs.
enum class Parting : std::uint8_t {
  events,  ///< they handled different events, or equal events at different times
  states,  ///< they handled the same event, and it left its node in different states
  end,     ///< one run ended and the other continued
};

/// The first event at which two runs differ.
struct Divergence {
  Parting how{};
  EventId event{};   ///< all earlier events were equal
  Time at{};         ///< time of `event`; if only one run has it, the time there
  std::string what;  ///< one sentence about the difference
};

/// The differences between the nodes of two runs before the first event, for example because of different settings. Later
/// comparisons ignore these differences.
class Beginnings {
 public:
  /// Both runs must be new, without any event handled.
  Beginnings(const Run& left, const Run& right);

  /// Whether both runs have a node with that number and the same name. This includes nodes that began during the runs, because
  /// the event that started them was equal.
  bool shared(NodeId node) const { return index(node) >= nodes_.size() || nodes_[index(node)].shared; }
  /// Whether a node exists in both runs and was equal at the beginning.
  bool equal(NodeId node) const { return index(node) >= nodes_.size() || (shared(node) && nodes_[index(node)].differed.empty()); }
  /// Whether all shared nodes were equal.
  bool all_equal() const;
  /// The differences in a shared node's state now, without those from the beginning.
  std::vector<Difference> beyond(NodeId node, const Run& left, const Run& right) const;
  /// A faster check of the same: whether a node that was different at the beginning has new differences.
  bool strayed(NodeId node, const Run& left, const Run& right) const {
    return shared(node) && !equal(node) && !beyond(node, left, right).empty();
  }

 private:
  struct Node {
    bool shared = false;
    std::vector<std::string> differed;  // the paths that were different
  };
  std::vector<Node> nodes_;
};

/// The first event before `parting` that both runs handled alike, but that left its node in different states. Differences from
/// the beginning of the runs do not count. Such a difference later makes their events differ. Returns 0 if there is none among
/// the last 12,800 events. Both runs must be new, without any event handled.
EventId first_other_state(const Run& left, const Run& right, EventId parting);

/// Runs two runs together, and compares every event. A state can grow with the run, so it is not compared as often: after each of
/// its node's first 128 events, then whenever their number has grown by 1/32, and at the end. If states differ, both runs are
/// repeated to find the event. The state of a node that was different before the first event is not compared: see
/// first_other_state().
class Lockstep {
 public:
  /// Both runs must outlive this object, and must be new. They may have the same scenario, as a test of determinism, or different
  /// ones.
  Lockstep(Run& left, Run& right);

  /// Takes one step in both runs. False: they differ now, or are over.
  bool step();
  /// The first difference, if there is one.
  const std::optional<Divergence>& divergence() const { return divergence_; }
  const Run& left() const { return *left_; }
  const Run& right() const { return *right_; }

 private:
  /// The events of a node, and when its state was compared.
  struct Looks {
    std::uint64_t events = 0;
    std::uint64_t last = 0;
  };
  bool time_to_look(NodeId node);
  std::vector<NodeId> overdue() const;
  std::optional<Divergence> other_states(const std::vector<NodeId>& nodes, std::uint64_t events) const;

  Run* left_;
  Run* right_;
  Beginnings beginnings_;
  Run left_anew_;  // both runs before their first event
  Run right_anew_;
  std::vector<Looks> looks_;  // by node
  std::optional<Divergence> divergence_;
};

}  // namespace sim
