#include "sim/scenario/promise.hpp"

#include <array>

#include "sim/core/parse_json.hpp"

namespace sim {

namespace {

std::optional<double> number_in(const Value& value) {
  if (value.integer() != nullptr) return static_cast<double>(*value.integer());
  if (value.real() != nullptr) return *value.real();
  return std::nullopt;
}

std::optional<double> number_in_text(std::string_view text) {
  const auto parsed = parse_json(text);
  return parsed ? number_in(*parsed) : std::nullopt;
}

/// With four significant digits, or all that it has before the point.
std::string rounded(double value) {
  constexpr double largest = 1e18;  // fits the integer
  if (value < 0) return "-" + rounded(-value);
  if (value >= largest) return Value(value).to_json();
  std::size_t decimals = 0;
  for (; value > 0 && value < 1000 && decimals < 18; ++decimals) value *= 10;
  std::string digits = std::to_string((static_cast<std::uint64_t>(2 * value) + 1) / 2);
  if (decimals == 0) return digits;
  if (digits.size() <= decimals) digits.insert(0, decimals + 1 - digits.size(), '0');
  digits.insert(digits.size() - decimals, ".");
  digits.erase(digits.find_last_not_of('0') + 1);
  if (digits.ends_with('.')) digits.pop_back();
  return digits;
}

}  // namespace

std::optional<Quantity> Quantity::from(const Value& value) {
  if (const auto number = number_in(value)) return Quantity{Unit::number, *number};
  if (value.text() == nullptr) return std::nullopt;
  const std::string_view text = *value.text();
  if (const auto time = parse_duration(text)) return of(*time);
  const bool share = text.ends_with('%');
  const auto number = number_in_text(share ? text.substr(0, text.size() - 1) : text);
  if (!number) return std::nullopt;
  return Quantity{share ? Unit::share : Unit::number, *number};
}

std::string Quantity::text() const {
  if (unit == Unit::number) return rounded(value);
  if (unit == Unit::share) return rounded(value) + "%";
  if (value >= 1e9 || value == 0) return rounded(value / 1e9) + "s";
  return rounded(value / 1e6) + "ms";
}

bool Promise::kept_by(double value) const {
  switch (relation) {
    case Relation::below: return value < bound.value;
    case Relation::at_most: return value <= bound.value;
    case Relation::above: return value > bound.value;
    case Relation::at_least: break;
  }
  return value >= bound.value;
}

std::string Promise::text() const {
  constexpr std::array<const char*, 4> relations{" below ", " at most ", " above ", " at least "};
  const std::string out = measure + relations[static_cast<std::size_t>(relation)] + bound.text();
  return window ? out + " in each window of " + to_text(*window) : out;
}

}  // namespace sim
