#include "protocols/parts/billing/bill.hpp"
#include "tests/unit/catch.hpp"

namespace {

using protocols::billing::Bill;
using protocols::billing::Item;
using protocols::billing::Prices;
using sim::Value;

Prices prices_of(const Value::Map& stated) {
  Prices prices;
  REQUIRE(protocols::billing::read_prices(&prices, Value(stated)).empty());
  return prices;
}

std::string cost_of(Item item, std::uint64_t quantity, const std::string& type = {}) {
  Bill bill;
  bill.add(item, quantity, type);
  return *bill.cost(prices_of({{type.empty() ? sim::enum_name(item) : type, Value("2")}})).text();
}

}  // namespace

TEST_CASE("billing: one unit of each item costs its price") {
  constexpr std::uint64_t hour = 3600;
  CHECK(cost_of(Item::instance, hour, "big") == "2.000000");
  CHECK(cost_of(Item::spot, hour, "big") == "0.600000");
  CHECK(cost_of(Item::surplus_credits, hour * 1000) == "2.000000");
  CHECK(cost_of(Item::volume, 730 * hour) == "2.000000");
  CHECK(cost_of(Item::objects, 730 * hour << 20U) == "2.000000");
  CHECK(cost_of(Item::object_reads, 1'000'000) == "2.000000");
  CHECK(cost_of(Item::region_traffic, 1U << 30U) == "2.000000");
  CHECK(cost_of(Item::function_time, hour * 1000 * 1024) == "2.000000");
  CHECK(cost_of(Item::pod_memory, hour * 1024) == "2.000000");
}

TEST_CASE("billing: small quantities add up without rounding") {
  Bill bill;
  for (int i = 0; i < 3600; ++i) bill.add(Item::instance, 1, "t3.nano");
  CHECK(bill.total({}).billionths == 5'200'000);
}

TEST_CASE("billing: only prices that the scenario does not state are marked as examples") {
  Bill bill;
  bill.add(Item::instance, 1800, "m5.large");
  bill.add(Item::invocations, 500'000);
  CHECK(bill.lines(prices_of({{"m5.large", Value("0.5")}})).to_json() ==
        R"(["0.250000  instance m5.large: 0.500000 h at 0.5",)"
        R"-("0.100000  invocations: 0.500000 million at 0.2 (example price)"])-");
}

TEST_CASE("billing: a wrong price is refused") {
  CHECK(prices_of({{"volumes", Value("1")}}).wrong().find("\"volume\"") != std::string::npos);
  CHECK_FALSE(Prices{}.wrong({"own.type"}).empty());
  CHECK(prices_of({{"own.type", Value("1")}}).wrong({"own.type"}).empty());
  Prices prices;
  CHECK_FALSE(protocols::billing::read_prices(&prices, Value(Value::Map{{"volume", Value("-1")}})).empty());
}
