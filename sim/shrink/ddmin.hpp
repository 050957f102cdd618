// Delta debugging (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002). It shortens a list as far
// as possible while a property of the list stays true.
#pragma once

#include <algorithm>
#include <cstddef>

namespace sim {

/// Leaves out parts of a list: first half of it, then smaller parts, at last single elements. It ends when no element can be left
/// out: the list is then 1-minimal. It goes from the end to the beginning. An omission can change only later elements, and those
/// have already been tried.
///
/// `count()` is how long the list is now. `without(begin, end)` tries to do without those elements: true if that worked and the
/// list is a new one, whose first `begin` elements are as they were. Parts of fewer than `least` elements are not tried.
template <class Count, class Without>
void ddmin(Count&& count, Without&& without, std::size_t least = 1) {
  for (std::size_t size = std::max<std::size_t>(1, (count() + 1) / 2);;) {
    bool shorter = false;
    for (std::size_t end = count(); end > 0;) {
      const std::size_t begin = end - std::min(end, size);
      shorter |= without(begin, end);
      end = std::min(begin, count());
    }
    if (size <= least && (least > 1 || !shorter)) return;
    size = std::max<std::size_t>(1, (size + 1) / 2);
  }
}

}  // namespace sim
