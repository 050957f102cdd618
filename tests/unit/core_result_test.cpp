#include <expected>
#include <memory>

#include "sim/core/result.hpp"
#include "tests/unit/catch.hpp"

TEST_CASE("a Result is a std::expected") {
  const std::expected<int, sim::Error> good = sim::Result<int>(7);
  CHECK(good.value() == 7);
  const sim::Result<int> bad = sim::Error{.where = "/rate", .what = "negative"};
  CHECK(bad.value_or(3) == 3);
  CHECK(bad.transform([](int n) { return n + 1; }).error().where == "/rate");
  CHECK(**sim::Result<std::unique_ptr<int>>(std::make_unique<int>(5)) == 5);
}

TEST_CASE("what std::expected's functions return converts to a Result") {
  const sim::Result<int> bad = std::unexpected(sim::Error{.where = "/rate", .what = "negative"});
  const sim::Result<int> mapped = bad.transform([](int n) { return n + 1; });
  CHECK(mapped.error().where == "/rate");
}

TEST_CASE("a Result without a value succeeds or has an Error") {
  const auto validate = [](int rate) -> sim::Result<void> {
    if (rate < 0) return sim::Error{.where = "/rate", .what = "negative"};
    return {};
  };
  CHECK(validate(1).ok());
  REQUIRE_FALSE(validate(-1).ok());
  CHECK(validate(-1).error().what == "negative");
}
