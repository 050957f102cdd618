// Certainty: the number of clean seeds that shows that a rare failure is gone.
#include "catch.hpp"
#include "sim/core/random.hpp"
#include "sim/shrink/certainty.hpp"

using sim::explore::chance_of_luck;
using sim::explore::clean_seeds_for;
using sim::explore::Frequency;

TEST_CASE("the chance is that of drawing all failures from the earlier seeds", "[certainty]") {
  CHECK(chance_of_luck({100, 1}, 0) == 1);
  CHECK(chance_of_luck({100, 1}, 100) == 0.5);
  // 2 of 4 in the first 4 of 8: C(4,2) / C(8,2) = 6 / 28.
  CHECK(chance_of_luck({4, 2}, 4) > 6.0 / 28 - 1e-12);
  CHECK(chance_of_luck({4, 2}, 4) < 6.0 / 28 + 1e-12);
}

TEST_CASE("as many clean seeds as needed and not one more", "[certainty]") {
  CHECK(clean_seeds_for({100, 1}, 0.05) == 1900);
  CHECK(clean_seeds_for({100, 1}, 0.01) == 9900);
  CHECK(clean_seeds_for({1, 1}, 0.01) == 99);
  for (const Frequency before : {Frequency{1000, 1}, Frequency{1000, 18}, Frequency{500, 499}, Frequency{7, 7}}) {
    for (const double chance : {0.05, 0.01}) {
      const std::uint64_t needed = clean_seeds_for(before, chance);
      CHECK(chance_of_luck(before, needed) <= chance);
      CHECK(chance_of_luck(before, needed - 1) > chance);
    }
  }
  // For a frequent failure this is the rule of three: 3 / rate for 95 %.
  const std::uint64_t often = clean_seeds_for({1'000'000, 10'000}, 0.05);
  CHECK(often > 295);
  CHECK(often < 305);
}

// The promise itself: after that number of clean seeds, one in twenty conclusions that a failure is gone is wrong. Nobody knows
// beforehand how rare a failure is, so each order of magnitude is equally likely.
TEST_CASE("a failure that stayed is taken for gone once in twenty times", "[certainty]") {
  sim::Rng rng(7, "test", 0);
  std::uint64_t asked = 0;
  std::uint64_t wrong = 0;
  for (int i = 0; i < 40'000; ++i) {
    const std::uint64_t one_in = std::uint64_t{1} << rng.below(17);
    Frequency before{100, 0};
    for (int seed = 0; seed < 100; ++seed) before.failed += rng.below(one_in) == 0 ? 1 : 0;
    if (before.failed == 0) continue;  // nothing was found
    ++asked;
    bool clean = true;
    for (std::uint64_t seed = clean_seeds_for(before, 0.05); clean && seed > 0; --seed) clean = rng.below(one_in) != 0;
    wrong += clean ? 1 : 0;
  }
  INFO(wrong << " of " << asked);
  CHECK(20 * wrong <= asked + asked / 10);
  CHECK(40 * wrong >= asked);  // the number of seeds is also not much higher than needed
}

TEST_CASE("clean seeds exclude the rates at which they would seldom all pass", "[certainty]") {
  using sim::explore::excluded_rate;
  const auto near = [](double a, double b) { return a > b * (1 - 1e-4) && a < b * (1 + 1e-4); };
  // 1 - 0.05^(1/N)
  CHECK(excluded_rate(0, 0.05) == 1);
  CHECK(near(excluded_rate(1, 0.05), 0.95));
  CHECK(near(excluded_rate(10, 0.05), 0.258866));
  CHECK(near(excluded_rate(1'000'000'000, 0.05), 2.995732e-9));
  CHECK(excluded_rate(298, 0.05) > 0.01);
  CHECK(excluded_rate(299, 0.05) < 0.01);
}
