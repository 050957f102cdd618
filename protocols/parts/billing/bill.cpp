#include "protocols/parts/billing/bill.hpp"

#include <algorithm>
#include <array>
#include <limits>

namespace protocols::billing {

namespace {

__extension__ using Wide = unsigned __int128;

constexpr std::uint64_t kOne = 1'000'000'000;
constexpr std::uint64_t kHour = 3600;
constexpr std::uint64_t kMonth = 730 * kHour;
constexpr std::uint64_t kKibi = 1024;
constexpr std::uint64_t kDearest = 1'000'000 * kOne;

struct Tariff {
  std::uint64_t per;  // so much of the quantity costs one price
  std::string_view unit;
  std::uint64_t example;
};

// By Item. The examples are of the size of AWS's list prices in dollars, and are nobody's offer.
constexpr std::array<Tariff, 15> kTariffs{{{kHour, "h", 0},
                                           {kHour, "h", 300'000'000},
                                           {kHour * 1000, "vCPU-h", 50'000'000},
                                           {kMonth, "GiB-months", 100'000'000},
                                           {kMonth * kKibi * kKibi, "GiB-months", 23'000'000},
                                           {1'000'000, "million", 5 * kOne},
                                           {1'000'000, "million", 400'000'000},
                                           {kKibi * kKibi * kKibi, "GiB", 20'000'000},
                                           {kKibi * kKibi * kKibi, "GiB", 20'000'000},
                                           {1'000'000, "million", 200'000'000},
                                           {kHour * 1000 * kKibi, "GiB-h", 60'000'000},
                                           {kHour * kKibi, "GiB-h", 15'000'000},
                                           {kHour * 1000 * kKibi, "GiB-h", 35'000'000},
                                           {kHour * 1000, "vCPU-h", 40'000'000},
                                           {kHour * kKibi, "GiB-h", 4'500'000}}};

constexpr std::array<std::pair<std::string_view, std::uint64_t>, 9> kExampleTypes{{{"t2.micro", 11'600'000},
                                                                                   {"t3.nano", 5'200'000},
                                                                                   {"t3.micro", 10'400'000},
                                                                                   {"t3.medium", 41'600'000},
                                                                                   {"c5.large", 85'000'000},
                                                                                   {"m5.large", 96'000'000},
                                                                                   {"m5.xlarge", 192'000'000},
                                                                                   {"m5.2xlarge", 384'000'000},
                                                                                   {"m5.4xlarge", 768'000'000}}};

const Tariff& tariff_of(Item item) { return kTariffs.at(static_cast<std::size_t>(item)); }

Money capped(Wide billionths) {
  return {static_cast<std::uint64_t>(std::min<Wide>(billionths, std::numeric_limits<std::uint64_t>::max() / 2))};
}

/// Without trailing zeros.
std::string exact_text(Money money) {
  std::string out = std::to_string(money.billionths / kOne) + "." + std::to_string(kOne + money.billionths % kOne).substr(1);
  out.erase(out.find_last_not_of('0') + 1);
  if (out.back() == '.') out.pop_back();
  return out;
}

struct Rate {
  Money price;
  bool example = false;
};

Rate rate_of(const Prices& prices, Item item, const std::string& type) {
  const std::string name = type.empty() ? sim::enum_name(item) : type;
  Rate out{prices.of(name).value_or(Money{}), !prices.stated.contains(name)};
  if (item != Item::spot) return out;
  return {capped(Wide{out.price.billionths} * prices.of("spot")->billionths / kOne),
          out.example || !prices.stated.contains("spot")};
}

Money amount_of(Item item, std::uint64_t quantity, Money price) {
  return capped(Wide{quantity} * price.billionths / tariff_of(item).per);
}

}  // namespace

std::string to_text(Money money) {
  const std::uint64_t millionths = (money.billionths + 500) / 1000;
  return std::to_string(millionths / 1'000'000) + "." + std::to_string(1'000'000 + millionths % 1'000'000).substr(1);
}

std::optional<Money> Prices::of(std::string_view name) const {
  if (const auto own = stated.find(std::string(name)); own != stated.end()) return own->second;
  for (const auto& [type, price] : kExampleTypes) {
    if (type == name) return Money{price};
  }
  for (std::size_t i = 1; i < kTariffs.size(); ++i) {
    if (sim::enum_name(static_cast<Item>(i)) == name) return Money{kTariffs.at(i).example};
  }
  return std::nullopt;
}

std::string Prices::wrong(const std::vector<std::string>& types) const {
  std::vector<std::string> known = sim::enum_names<Item>();
  known.erase(known.begin());  // an instance has the price of its type
  for (const auto& [type, price] : kExampleTypes) known.emplace_back(type);
  for (const std::string& type : types) {
    if (!of(type)) return "\"prices\" needs the price of an hour of " + sim::to_json(type);
    if (std::find(known.begin(), known.end(), type) == known.end()) known.push_back(type);
  }
  for (const auto& [name, price] : stated) {
    if (std::find(known.begin(), known.end(), name) == known.end())
      return "\"prices\" names " + sim::to_json(name) + ", " + sim::expected_one_of(name, known);
  }
  return {};
}

void Bill::add(Item item, std::uint64_t quantity, const std::string& type) {
  if (quantity > 0) quantities[{item, type}] += quantity;
}

void Bill::add(const Bill& other) {
  for (const auto& [what, quantity] : other.quantities) quantities[what] += quantity;
}

std::uint64_t Bill::quantity(Item item) const {
  std::uint64_t sum = 0;
  for (const auto& [what, quantity] : quantities) sum += what.first == item ? quantity : 0;
  return sum;
}

Money Bill::total(const Prices& prices) const {
  Wide sum = 0;
  for (const auto& [what, quantity] : quantities)
    sum += amount_of(what.first, quantity, rate_of(prices, what.first, what.second).price).billionths;
  return capped(sum);
}

sim::Value Bill::lines(const Prices& prices) const {
  sim::Value::List out;
  for (const auto& [what, quantity] : quantities) {
    const auto& [item, type] = what;
    const Rate rate = rate_of(prices, item, type);
    std::string line = to_text(amount_of(item, quantity, rate.price)) + "  " + sim::enum_name(item);
    if (!type.empty()) line.append(" ").append(type);
    line.append(": ").append(to_text(amount_of(item, quantity, Money{kOne}))).append(" ").append(tariff_of(item).unit);
    line.append(" at ").append(exact_text(rate.price)).append(rate.example ? " (example price)" : "");
    out.emplace_back(std::move(line));
  }
  return out.empty() ? sim::Value() : sim::Value(std::move(out));
}

std::string read_prices(void* into, const sim::Value& from) {
  if (from.map() == nullptr) return "found " + from.to_json() + R"(, expected prices by name, as in {"m5.large": 0.096})";
  for (const auto& [name, value] : *from.map()) {
    sim::Ratio price;
    if (!sim::check::detail::read(price, value).empty() || price.billionths > kDearest)
      return name + ": found " + value.to_json() + ", expected a number from 0 to 1000000 with at most nine decimals";
    static_cast<Prices*>(into)->stated[name] = {price.billionths};
  }
  return {};
}

void prices_json(std::string& out, const void* prices) {
  std::string members;
  for (const auto& [name, price] : static_cast<const Prices*>(prices)->stated)
    members.append(members.empty() ? "" : ",").append(sim::to_json(name)).append(":").append(exact_text(price));
  out.append("{").append(members).append("}");
}

}  // namespace protocols::billing
