// The race detector of windows and files, and the index of ranges, against plain lists on random input.
#include "tools/parallel/mpi/runtime/shadow.hpp"

#include <array>
#include <cstdio>
#include <random>
#include <set>

using namespace faultline::mpi;
using protocols::mpi::VectorClock;

namespace {

constexpr std::uint32_t kRanks = 3;

struct Dice {
  std::mt19937 engine;
  std::uint32_t below(std::uint32_t end) { return static_cast<std::uint32_t>(engine() % end); }
  Range range(std::uint32_t span, std::uint32_t longest) {
    const std::ptrdiff_t begin = below(span);
    return {begin, begin + 1 + below(longest)};
  }
};

/// Ranks access, flush and send until the first race. Returns the number of accesses before it, or -1 if the two disagree.
int accesses_without_race(Dice dice) {
  Shadow shadow;
  std::vector<std::pair<Range, Shadow::Known>> all;
  std::array<VectorClock, kRanks> clocks;
  for (std::uint32_t rank = 0; rank < kRanks; ++rank) clocks[rank].tick(rank);
  while (all.size() < 200) {
    const std::uint32_t rank = dice.below(kRanks);
    const std::uint32_t move = dice.below(16);
    VectorClock& clock = clocks[rank];
    if (move > 6) {
      clocks[dice.below(kRanks)].join(VectorClock(clock));
      clock.tick(rank);
    } else if (move > 1) {
      clock.tick(rank);
      for (auto& [range, access] : all) {
        if (access->rank == rank && !access->end) access->end = {.rank = rank, .tick = clock.at(rank)};
      }
    } else {
      const auto access = std::make_shared<Access>(Access{.rank = rank, .writes = dice.below(3) == 0, .element = dice.below(2)});
      if (access->element != 0 && access->writes) access->op = 1 + dice.below(2);
      const Range range = dice.range(30, 6);
      const bool races = std::any_of(all.begin(), all.end(), [&](const auto& it) {
        return it.first.overlaps(range) && !it.second->ended_before(clock) && it.second->conflicts_with(*access);
      });
      if (shadow.add(range, access, clock).has_value() != races) return -1;
      if (races) break;
      all.emplace_back(range, access);
    }
  }
  return static_cast<int>(all.size());
}

bool index_agrees(Dice dice) {
  Intervals<int> index;
  std::map<int, std::pair<Range, Intervals<int>::Handle>> all;
  for (int step = 0; step < 40; ++step) {
    const Range range = dice.range(300, 1U << dice.below(8));
    std::set<int> expected;
    std::set<int> found;
    for (const auto& [number, entry] : all) {
      if (entry.first.overlaps(range)) expected.insert(number);
    }
    index.each_overlapping(range, [&](const Range&, int number) { found.insert(number); });
    if (found != expected) return false;
    all.emplace(step, std::pair(range, index.add(range, step)));
    if (const auto gone = all.extract(static_cast<int>(dice.below(40)))) index.remove(gone.mapped().second);
  }
  return true;
}

}  // namespace

int main() {
  constexpr std::uint32_t kSeeds = 1000;
  long accesses = 0;
  for (std::uint32_t seed = 1; seed <= kSeeds; ++seed) {
    const int before_race = accesses_without_race({std::mt19937(seed)});
    if (before_race < 0 || !index_agrees({std::mt19937(seed)})) {
      std::printf("they disagree with seed %u\n", seed);
      return 1;
    }
    accesses += before_race;
  }
  std::printf("%ld accesses before a race\n", accesses / kSeeds);
}
