// Vector clocks: how many events of each node an event has in its past (Fidge 1988, Mattern 1989).
//
// They say exactly what caused what: a happened before b if and only if no count of a is above that of b, and the two differ. The
// price is a count for each node of the group in every message.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocols/parts/clocks/mutant.hpp"
#include "sim/core/describe.hpp"

namespace protocols::clocks {

struct VectorClock {
  std::vector<std::uint64_t> counts;  ///< one for each node of the group, by its place there
  SIM_DESCRIBE(VectorClock, counts)

  /// An event of the node at `own`, such as sending a message.
  void tick(std::size_t own) { ++counts[own]; }
  /// A message with that clock has arrived at the node at `own`.
  void receive(std::size_t own, const VectorClock& sent, Mutant mutant = Mutant::none) {
    if (counts.size() < sent.counts.size()) counts.resize(sent.counts.size());  // the group has grown
    for (std::size_t i = 0; i < sent.counts.size(); ++i) counts[i] = std::max(counts[i], sent.counts[i]);
    SIM_UNLESS_BUG(merged_not_ticked) tick(own);
  }
};

/// Whether no count of `a` is above that of `b`.
inline bool covered(const VectorClock& a, const VectorClock& b) {
  for (std::size_t i = 0; i < a.counts.size(); ++i) {
    if (a.counts[i] > (i < b.counts.size() ? b.counts[i] : 0)) return false;
  }
  return true;
}
/// Whether the event with clock `a` happened before that with clock `b`. If neither did, they are concurrent.
inline bool happened_before(const VectorClock& a, const VectorClock& b) { return covered(a, b) && !covered(b, a); }

}  // namespace protocols::clocks
