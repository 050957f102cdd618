// Dependence: the events that a violation depends on, for programs that explain a run themselves.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/engine/world.hpp"
#include "sim/shrink/causality.hpp"

namespace sim::cli {

/// What an event has to do with some later ones.
enum class Bearing : std::uint8_t {
  none,    ///< it did not happen before them, in Lamport's sense
  idle,    ///< it did, but it left no trace in them. It may still be the mistake: a message that was ignored
  needed,  ///< it changed a node that they depend on, or sent the message or set the timer of such an event
};

class Dependence {
 public:
  /// Call it after each event, from the first one on.
  void see(const World& world);

  /// By event number. The roots are `events`, and the states of `nodes` after the event `last`.
  std::vector<Bearing> bearings(const Causality& causality, const std::vector<EventId>& events, const std::vector<NodeId>& nodes,
                                EventId last) const;

 private:
  bool changed(std::uint64_t event) const { return event > changed_.size() || changed_[event - 1]; }

  std::vector<std::uint64_t> digests_;  // by node: of its state and its disk
  std::vector<bool> changed_;           // by event
};

}  // namespace sim::cli
