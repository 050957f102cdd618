// Scene: whom a violation is about, when its trouble began, and which faults are the likely causes.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/explain/clues.hpp"
#include "sim/explain/entries.hpp"

namespace sim::story {

struct Scene {
  static constexpr std::size_t kMaxSuspects = 3;

  /// nullptr: no claim is violated, and the scene is the end of the run.
  const Timeline::Claim* violation = nullptr;
  std::uint32_t last_event = 0;  ///< later ones cannot have led to it
  bool is_stall = false;         ///< something has failed to happen
  std::vector<bool> is_named;    ///< by node
  Clues clues;
  /// Indices into Timeline::operations, by the order of Claim::conflicts.
  std::vector<std::uint32_t> conflicts;
  /// Indices into Timeline::faults of all that have begun by then, the most likely cause first.
  std::vector<std::uint32_t> faults;
  /// When things went wrong: the ends of the operations that conflict, the beginning of a stall, and the violation itself.
  std::vector<Time> moments;

  std::span<const std::uint32_t> suspects() const { return std::span(faults).first(std::min(faults.size(), kMaxSuspects)); }
};

/// Also if the timeline lacks its event. nullptr: no claim is violated.
const Timeline::Claim* first_violated(const Timeline& timeline);

Scene scene_of(const Timeline& timeline, std::span<const Entry> entries);

std::vector<const Timeline::Operation*> operations_in_conflict(const Timeline& timeline, const Scene& scene);

/// Whether it is at a node that the violation names, or is a message of one.
bool involves_named_node(const Timeline& timeline, const Scene& scene, const Entry& entry);

}  // namespace sim::story
