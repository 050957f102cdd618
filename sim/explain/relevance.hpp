// Relevance: how much each entry of a run bears on its violation.
//
// No rule can know the cause of a bug. But these signs point at it: an entry is a near cause of the violation, it has a value that
// the violation names, it lies near a suspect fault, or a run without faults would not have it.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/explain/entries.hpp"
#include "sim/explain/field_words.hpp"
#include "sim/explain/scene.hpp"

namespace sim::story {

/// One entry, or several that say the same between two turning points of the run.
struct Passage {
  /// With fewer points it has no bearing.
  static constexpr int kMinPoints = 45;
  /// It is shown whatever else is, if there is room.
  static constexpr int kEssential = 100;

  std::uint32_t first = 0;  ///< an index into the entries
  std::uint32_t count = 1;
  Time until{};             ///< of its last entry
  std::uint32_t topic = 0;  ///< the same for passages of one kind between the same nodes, of which a few are enough
  std::uint32_t text = 0;   ///< the same for those that say the same
  int points = 0;
};

/// Of the entries up to the scene's last event. `decisive` has events that are known to matter. It shows each payload to `words`.
std::vector<Passage> passages_of(const Timeline& timeline, std::span<const Entry> entries, const Scene& scene,
                                 std::span<const std::uint32_t> decisive, FieldWords& words);

}  // namespace sim::story
