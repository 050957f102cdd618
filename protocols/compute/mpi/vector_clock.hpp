// The happens-before order between ranks, which decides whether two accesses to a window or a file race. Messages carry these
// clocks. They stay empty, and cost nothing, until some rank opens a window or a file.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/core/rc.hpp"

namespace protocols::mpi {

class VectorClock {
 public:
  VectorClock() = default;
  explicit VectorClock(std::vector<std::uint32_t> ticks) : ticks_(Ticks::make(std::move(ticks))) {}

  std::span<const std::uint32_t> ticks() const { return ticks_ ? std::span(*ticks_) : std::span<const std::uint32_t>(); }
  bool empty() const { return ticks().empty(); }
  std::uint32_t at(std::uint32_t rank) const { return rank < ticks().size() ? ticks()[rank] : 0; }

  void tick(std::uint32_t rank) { ++own(rank + 1)[rank]; }
  void join(const VectorClock& other) {
    if (other.empty()) return;
    std::vector<std::uint32_t>& mine = own(other.ticks().size());
    for (std::size_t rank = 0; rank < other.ticks().size(); ++rank) mine[rank] = std::max(mine[rank], other.ticks()[rank]);
  }

 private:
  using Ticks = sim::Rc<std::vector<std::uint32_t>>;

  std::vector<std::uint32_t>& own(std::size_t ranks) {
    if (!ticks_) ticks_ = Ticks::make();
    std::vector<std::uint32_t>& ticks = ticks_.write();
    ticks.resize(std::max(ticks.size(), ranks));
    return ticks;
  }

  Ticks ticks_;
};

}  // namespace protocols::mpi
