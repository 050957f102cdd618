// Settings to compare, and the search for a threshold.
#include <cmath>
#include <string>
#include <vector>

#include "tests/unit/catch.hpp"
#include "tools/sweep/compare/axis.hpp"
#include "tools/sweep/compare/grid.hpp"
#include "tools/sweep/compare/threshold.hpp"

using sim::cli::parse_axis;
using sim::cli::parse_range;

TEST_CASE("compare: an axis has values, ranges, or both") {
  const auto values = [](const char* text) {
    const auto axis = parse_axis(text);
    INFO(text << (axis ? "" : ": " + axis.error().what));
    REQUIRE(axis.ok());
    return axis->values;
  };
  using Values = std::vector<std::string>;
  CHECK(values("systems.0.nodes=3,5,7") == Values{"3", "5", "7"});
  CHECK(values("a=1..9/4") == Values{"1", "5", "9"});
  CHECK(values("a=0ms..1s/400ms") == Values{"0s", "400ms", "800ms"});
  CHECK(values("a=1%,2%..3%/0.5%") == Values{"1%", "2%", "2.5%", "3%"});
  CHECK(values("a=-1%..1%/1%") == Values{"-1%", "0%", "1%"});
  CHECK(values("a=0..0.3/0.1") == Values{"0", "0.1", "0.2", "0.3"});
  CHECK(values(R"(a=["x","y"],{"uniform":["1ms","2ms"]})") == Values{R"(["x","y"])", R"({"uniform":["1ms","2ms"]})"});
}

TEST_CASE("compare: a wrong axis says what is wrong") {
  const auto why = [](const char* text) {
    const auto axis = parse_axis(text);
    REQUIRE_FALSE(axis.ok());
    return axis.error().what;
  };
  CHECK(why("nodes") == R"(found "nodes", expected PATH=A,B,C, as in systems.0.nodes=3,5,7)");
  CHECK(why("a=1,,2").find("a value before and behind each comma") != std::string::npos);
  CHECK(why("a=1,2,1") == "the value 1 stands there twice");
  CHECK(why("a=0ms..100ms").find("expected a step behind it, as in 0s..100ms/10ms") != std::string::npos);
  CHECK(why("a=5..1/1").find("the smaller number first") != std::string::npos);
  CHECK(why("a=1ms..5%/1ms").find("one unit") != std::string::npos);
  CHECK(why("a=0..1000000/1").find("more than 1000") != std::string::npos);
}

TEST_CASE("compare: without a step, a range counts in its last digit") {
  CHECK(parse_range("0ms..100ms")->step == 1'000'000);
  CHECK(parse_range("0ms..0.5ms")->step == 100'000);
  CHECK(parse_range("0s..5ms")->step == 1'000'000);
  const auto percent = *parse_range("0%..2.50%");
  CHECK(percent.text(percent.low + percent.step) == "0.01%");
}

TEST_CASE("compare: an exact range counts in the smallest unit that a setting can have") {
  const auto second = [](const char* text) {
    const auto range = *parse_range(text);
    return range.text(range.low + range.step);
  };
  CHECK(second("0ms..100ms/exact") == "1ns");
  CHECK(second("0%..40%/exact") == "0.0000001%");
  CHECK(second("100ppm..200ppm/exact") == "100.001ppm");
  CHECK(second("0.0..0.4/exact") == "0.000000001");
  CHECK(second("1..5/exact") == "2");
}

TEST_CASE("compare: mean and deviation of a sample") {
  sim::cli::Spread spread;
  for (const double n : {2.0, 4.0, 4.0, 4.0, 5.0, 5.0, 7.0, 9.0}) spread.add(n);
  CHECK(std::abs(spread.mean() - 5) < 1e-9);
  CHECK(std::abs(spread.deviation() - 2.13809) < 1e-5);
  CHECK(spread.least() == 2);
  CHECK(spread.greatest() == 9);
}

TEST_CASE("compare: bisection finds two neighbouring values with different results, in either direction") {
  const auto range = *parse_range("0..1000");
  const auto make = [](const std::string& value) { return std::optional(std::stoi(value)); };
  for (const int border : {1, 2, 500, 999, 1000}) {
    for (const bool fails_above : {true, false}) {
      const auto run = [&](int value) {
        return std::optional(sim::cli::Tried{0, (value >= border) == fails_above ? "claim" : "", 1});
      };
      const auto found = sim::cli::find_threshold(range, make, run);
      REQUIRE(found);
      CHECK(found->found());
      CHECK(found->above.number == border);
      CHECK(found->below.number == border - 1);
      CHECK(found->values <= 12);
    }
  }
  const auto never = sim::cli::find_threshold(range, make, [](int) { return std::optional(sim::cli::Tried{}); });
  REQUIRE(never);
  CHECK_FALSE(never->found());
}
