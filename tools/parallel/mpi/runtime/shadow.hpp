// The race detector for a window's memory or a file. It runs where the bytes are, and sees each access before that is complete. So
// a new access races with a conflicting one that is known, unless the end of that one has happened before its start.
#pragma once

#include <memory>
#include <optional>

#include "protocols/compute/mpi/vector_clock.hpp"
#include "tools/parallel/mpi/runtime/intervals.hpp"

namespace faultline::mpi {

struct Access {
  /// A tick of one rank's clock.
  struct Moment {
    std::uint32_t rank = 0;
    std::uint32_t tick = 0;
  };

  const char* function = "";  ///< or "a store"
  std::uint64_t site = 0;
  std::uint32_t rank = 0;
  bool writes = false;
  bool local = false;         ///< by the owner of the memory, and no one-sided call. Two of those are in program order
  std::uint64_t element = 0;  ///< of an atomic access: its type and alignment
  std::uintptr_t op = 0;      ///< of an atomic access: its operator; 0: it goes with any
  bool observed = false;      ///< its owner has polled since it came, and may have seen it
  std::optional<Moment> end{};

  bool ended_before(const protocols::mpi::VectorClock& clock) const { return end && clock.at(end->rank) >= end->tick; }
  bool conflicts_with(const Access& later) const {
    if ((!writes && !later.writes) || (local && later.local) || (observed && later.local)) return false;
    // MPI 3.1, 11.7.1, and the defaults of accumulate_ops and accumulate_ordering.
    return element == 0 || element != later.element || (rank != later.rank && op != 0 && later.op != 0 && op != later.op);
  }
  bool is_like(const Access& other) const {
    return rank == other.rank && writes == other.writes && local == other.local && element == other.element && op == other.op;
  }
};

class Shadow {
 public:
  using Known = std::shared_ptr<Access>;
  struct Race {
    Known earlier;
    Range range;
  };

  /// Remembers an access that starts at `clock`. Returns the first one that it races with.
  std::optional<Race> add(const Range& range, const Known& access, const protocols::mpi::VectorClock& clock) {
    std::optional<Race> race;
    split_at(range.end);
    auto it = split_at(range.begin);
    for (std::ptrdiff_t at = range.begin; at < range.end; at = (it++)->second.end) {
      if (it == cells_.end() || it->first > at)
        it = cells_.emplace_hint(it, at, Cell{.end = it == cells_.end() ? range.end : std::min(range.end, it->first)});
      std::vector<Known>& known = it->second.accesses;
      for (const Known& earlier : known) {
        if (!race && earlier != access && !earlier->ended_before(clock) && earlier->conflicts_with(*access))
          race = {earlier, {at, it->second.end}};
      }
      std::erase_if(known, [&](const Known& earlier) { return replaces(*access, *earlier, clock); });
      known.push_back(access);
    }
    return race;
  }

  /// Forgets what has ended before `clock`, which all that is to come will have seen.
  void forget(const Range& range, const protocols::mpi::VectorClock& clock) {
    split_at(range.end);
    for (auto it = split_at(range.begin); it != cells_.end() && it->first < range.end;) {
      std::erase_if(it->second.accesses, [&](const Known& known) { return known->ended_before(clock); });
      it = it->second.accesses.empty() ? cells_.erase(it) : std::next(it);
    }
  }

 private:
  struct Cell {
    std::ptrdiff_t end = 0;
    std::vector<Known> accesses{};
  };
  using Cells = std::map<std::ptrdiff_t, Cell>;

  /// Whether all that races with the earlier access from now on also races with the later one.
  static bool replaces(const Access& later, const Access& earlier, const protocols::mpi::VectorClock& clock) {
    if (!earlier.ended_before(clock)) return later.is_like(earlier) && !later.local && !later.end && !earlier.end;
    return later.is_like(earlier) || (later.writes && later.element == 0);
  }

  /// Returns the first cell that begins there or later.
  Cells::iterator split_at(std::ptrdiff_t at) {
    const auto next = cells_.lower_bound(at);
    if (next == cells_.begin() || std::prev(next)->second.end <= at) return next;
    Cell& cut = std::prev(next)->second;
    const auto rest = cells_.emplace_hint(next, at, cut);
    cut.end = at;
    return rest;
  }

  Cells cells_;
};

}  // namespace faultline::mpi
