// Aim against the list of a program's distinct places.
#include "tools/programs/linux/trap.hpp"

#include <algorithm>
#include <vector>

#include "sim/core/random.hpp"
#include "tests/unit/catch.hpp"

namespace {

using sim::kernel::Aim;
using sim::kernel::PlaceId;

/// The index of the visit at which the trap strikes. A visit takes one unit of time.
std::size_t strike_in(const std::vector<PlaceId>& visits, std::uint64_t turn, std::int64_t until) {
  Aim aim({.turn = turn, .until = until}, 0, 0);
  std::size_t i = 0;
  while (i < visits.size() && !aim.takes(visits[i], static_cast<std::int64_t>(i))) ++i;
  return i;
}

}  // namespace

TEST_CASE("the turns of a trap take the first visit of each distinct place, in order") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    sim::Rng rng(seed, "places", 0);
    std::vector<PlaceId> visits;
    std::vector<std::size_t> first_visits;
    while (visits.size() < 200) {
      const PlaceId place{rng.below(1 + rng.below(40))};
      if (std::ranges::count(visits, place) == 0) first_visits.push_back(visits.size());
      visits.push_back(place);
    }
    for (std::size_t turn = 0; turn < first_visits.size(); ++turn) REQUIRE(strike_in(visits, turn, 1000) == first_visits[turn]);
  }
}

TEST_CASE("turns beyond the last place reach each call of a loop") {
  constexpr std::size_t kLoop = 8;  // seven equal writes and a sync
  std::vector<PlaceId> visits(4000);
  for (std::size_t i = 0; i < visits.size(); i += kLoop) visits[i] = PlaceId{1};
  std::set<std::size_t> hit;
  for (std::uint64_t turn = 2; turn < 256; ++turn) {
    const std::size_t visit = strike_in(visits, turn, std::ssize(visits));
    REQUIRE(visit < visits.size());
    hit.insert(visit % kLoop);
  }
  CHECK(hit.size() == kLoop);
}
