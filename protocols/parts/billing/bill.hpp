// Prices and bills. A bill holds exact quantities, and is priced only when it is read, so no rounding adds up.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/config.hpp"

namespace protocols::billing {

/// An amount of any one currency.
struct Money {
  std::uint64_t billionths = 0;
  SIM_DESCRIBE(Money, billionths)
  friend constexpr auto operator<=>(const Money&, const Money&) = default;
};
/// With six decimals, rounded to the nearest: "0.096000".
std::string to_text(Money money);

/// What is charged. Each comment names the unit of its quantity, and then what its price is for. A month has 730 hours.
enum class Item : std::uint8_t {
  instance,          ///< seconds; an hour. The price has the name of the instance type
  spot,              ///< the same, times the price "spot", which is a share
  surplus_credits,   ///< core-milliseconds; a vCPU-hour
  volume,            ///< GiB-seconds; a GiB-month
  objects,           ///< KiB-seconds; a GiB-month
  object_writes,     ///< requests; a million
  object_reads,      ///< requests; a million
  zone_traffic,      ///< bytes; a GiB
  region_traffic,    ///< bytes; a GiB
  invocations,       ///< requests; a million
  function_time,     ///< MiB-milliseconds; a GiB-hour
  provisioned,       ///< MiB-seconds of provisioned concurrency; a GiB-hour
  provisioned_time,  ///< MiB-milliseconds of invocations that run on it; a GiB-hour
  pod_cpu,           ///< millicore-seconds; a vCPU-hour
  pod_memory,        ///< MiB-seconds; a GiB-hour
};
SIM_DESCRIBE_ENUM(Item, instance, spot, surplus_credits, volume, objects, object_writes, object_reads, zone_traffic, region_traffic,
                  invocations, function_time, provisioned, provisioned_time, pod_cpu, pod_memory)

/// The setting `prices`: {"m5.large": 0.1, "zone-traffic": 0.02}. What it does not state has an example price.
struct Prices {
  std::map<std::string, Money> stated;
  SIM_DESCRIBE(Prices, stated)

  /// The price of an item, or of an instance type. Empty: it has none.
  std::optional<Money> of(std::string_view name) const;
  /// The first name that is neither an item nor an instance type, in a sentence; or "". `types`: those of the scenario.
  std::string wrong(const std::vector<std::string>& types = {}) const;
};

struct Bill {
  std::map<std::pair<Item, std::string>, std::uint64_t> quantities;  ///< by item and instance type
  SIM_DESCRIBE(Bill, quantities)

  void add(Item item, std::uint64_t quantity, const std::string& type = {});
  void add(const Bill& other);
  /// Over all instance types.
  std::uint64_t quantity(Item item) const;
  Money total(const Prices& prices) const;

  /// For the measure `cost`, which `sweep --vary` adds up over all systems.
  sim::Value cost(const Prices& prices) const { return to_text(total(prices)); }
  /// For the measure `bill`: a line for each item. Example prices are marked.
  sim::Value lines(const Prices& prices) const;
};

/// A second that has begun counts whole.
constexpr std::uint64_t started_seconds(sim::Duration time) {
  return time.ns <= 0 ? 0 : (static_cast<std::uint64_t>(time.ns) + 999'999'999) / 1'000'000'000;
}

std::string read_prices(void* into, const sim::Value& from);
void prices_json(std::string& out, const void* prices);

}  // namespace protocols::billing

template <>
inline constexpr sim::check::detail::SettingType sim::check::detail::kSettingType<protocols::billing::Prices>{
    [] { return std::string("object"); }, protocols::billing::read_prices, protocols::billing::prices_json};
