// Quantities, percentages and durations. The grammar of a quantity is that of k8s.io/apimachinery/pkg/api/resource.
#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "protocols/parts/admission/admission.hpp"
#include "sim/core/tree.hpp"

namespace protocols::admission {

namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr std::int64_t kSaturated = std::int64_t{1} << 60;

/// digits * 10^exponent
struct Decimal {
  std::int64_t digits = 0;
  std::int64_t exponent = 0;
};

std::optional<std::int64_t> whole_number(std::string_view text) {
  std::int32_t n = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), n);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size()) return std::nullopt;
  return n;
}

/// Removes a number such as "1.5", ".5" or "5." from the beginning of a text.
std::optional<Decimal> take_decimal(std::string_view& text) {
  const std::string_view number = text.substr(0, text.find_first_not_of(".0123456789"));
  if (number.find_first_of(kDigits) == std::string_view::npos || std::count(number.begin(), number.end(), '.') > 1)
    return std::nullopt;
  text.remove_prefix(number.size());
  Decimal out;
  bool fraction = false;
  for (const char c : number) {
    if (c == '.') {
      fraction = true;
    } else if (out.digits < kSaturated / 10) {
      out.digits = out.digits * 10 + (c - '0');
      out.exponent -= fraction ? 1 : 0;
    } else {
      out.exponent += fraction ? 0 : 1;
    }
  }
  return out;
}

/// number * factor, rounded up.
std::int64_t scaled_up(Decimal number, std::int64_t factor) {
  __extension__ using Wide = __int128;
  Wide value = Wide{number.digits} * factor;
  for (; number.exponent > 0 && value != 0 && value < kSaturated; --number.exponent) value *= 10;
  for (; number.exponent < 0 && value > 1; ++number.exponent) value = (value + 9) / 10;
  return value > kSaturated ? kSaturated : static_cast<std::int64_t>(value);
}

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\n"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\n") + 1);
}

}  // namespace

std::optional<std::int64_t> milli(const sim::Value& quantity) {
  if (quantity.text() == nullptr && quantity.integer() == nullptr && quantity.real() == nullptr) return std::nullopt;
  const std::string written = quantity.text() != nullptr ? *quantity.text() : quantity.to_json();
  std::string_view rest = trimmed(written);
  const std::int64_t sign = rest.starts_with('-') ? -1 : 1;
  if (rest.starts_with('-') || rest.starts_with('+')) rest.remove_prefix(1);
  auto number = take_decimal(rest);
  if (!number) return std::nullopt;
  number->exponent += 3;
  if (rest.empty()) return sign * scaled_up(*number, 1);
  if (const std::size_t power = std::string_view("KMGTPE").find(rest[0]); power < 6 && rest.substr(1) == "i")
    return sign * scaled_up(*number, std::int64_t{1} << (10 * (power + 1)));
  if (const std::size_t power = std::string_view("num-kMGTPE").find(rest[0]); power < 10 && power != 3 && rest.size() == 1)
    return sign * scaled_up({number->digits, number->exponent + 3 * (static_cast<std::int64_t>(power) - 3)}, 1);
  if (rest[0] != 'e' && rest[0] != 'E') return std::nullopt;
  const auto exponent = whole_number(rest.substr(rest.substr(1).starts_with('+') ? 2 : 1));
  if (!exponent) return std::nullopt;
  return sign * scaled_up({number->digits, number->exponent + *exponent}, 1);
}

std::optional<std::int64_t> units(const sim::Value& quantity) {
  const auto thousandths = milli(quantity);
  if (!thousandths) return std::nullopt;
  return (*thousandths + (*thousandths < 0 ? -999 : 999)) / 1000;
}

std::optional<std::int64_t> percent(const sim::Value& amount) {
  const std::string text = sim::tree::text(amount, "");
  if (!text.ends_with('%') || text.starts_with('-')) return std::nullopt;
  return whole_number(std::string_view(text).substr(0, text.size() - 1));
}

std::optional<std::int64_t> nanoseconds(std::string_view duration) {
  constexpr std::array<std::pair<std::string_view, std::int64_t>, 7> kUnits{{{"ns", 1},
                                                                             {"us", 1'000},
                                                                             {"\xC2\xB5s", 1'000},
                                                                             {"ms", 1'000'000},
                                                                             {"s", 1'000'000'000},
                                                                             {"m", 60'000'000'000},
                                                                             {"h", 3'600'000'000'000}}};
  if (duration == "0") return 0;
  std::int64_t sum = 0;
  do {
    const auto number = take_decimal(duration);
    const auto unit = std::find_if(kUnits.begin(), kUnits.end(), [&](const auto& it) { return duration.starts_with(it.first); });
    if (!number || unit == kUnits.end()) return std::nullopt;
    duration.remove_prefix(unit->first.size());
    sum = std::min(sum + scaled_up(*number, unit->second), kSaturated);
  } while (!duration.empty());
  return sum;
}

std::optional<std::int64_t> sleep_of(const sim::Value& hook) {
  if (sim::tree::has(hook, "sleep")) return sim::tree::integer(hook, "sleep/seconds");
  std::string command;
  for (const sim::Value& word : sim::tree::items(hook, "exec/command")) command += sim::tree::text(word, "") + " ";
  std::optional<std::int64_t> sum;
  for (std::size_t at = command.find("sleep "); at != std::string::npos; at = command.find("sleep ", at + 1)) {
    std::string_view rest = std::string_view(command).substr(at + 5);
    rest.remove_prefix(std::min(rest.find_first_not_of(" \"'"), rest.size()));
    const auto number = take_decimal(rest);
    if (!number || (at > 0 && command[at - 1] >= 'a' && command[at - 1] <= 'z')) continue;
    const std::int64_t unit = rest.starts_with('m') ? 60 : rest.starts_with('h') ? 3'600 : 1;
    sum = std::min(sum.value_or(0) + scaled_up(*number, unit), kSaturated);
  }
  return sum;
}

}  // namespace protocols::admission
