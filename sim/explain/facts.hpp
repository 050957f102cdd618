// Facts: how an entry relates to the other entries and to the violation. Relevance turns them into points.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "sim/explain/entries.hpp"
#include "sim/explain/field_words.hpp"
#include "sim/explain/scene.hpp"

namespace sim::story {

/// The calm is the time before the first fault. A run without faults has none.
struct Facts {
  /// The distance of what cannot have led to the violation.
  static constexpr int kUnrelated = 1'000;

  std::uint32_t text = 0;  ///< the same for entries that say the same
  std::uint32_t topic = 0;
  std::vector<std::uint32_t> clue_counts{};  ///< for each of its clues, the number of entries that have it
  int distance = kUnrelated;                 ///< the number of lines between it and the violation, along causes
  bool is_routine = false;                   ///< many entries say the same
  bool is_in_calm = false;
  bool is_said_in_calm = false;
  bool is_said_after_calm = false;
  bool is_news = false;         ///< a message that the calm does not have, or the one that it answers
  bool is_bare = false;         ///< a message without fields
  bool is_last_packet = false;  ///< one of the last few of a node that the violation names
  bool is_on_way = false;       ///< it carries a conflicting operation, or its answer
};

/// By entry. `decisive` has events that are known to matter. It shows each payload to `words`.
std::vector<Facts> facts_of(const Timeline& timeline, std::span<const Entry> entries, const Scene& scene,
                            const std::set<std::uint32_t>& decisive, FieldWords& words);

}  // namespace sim::story
