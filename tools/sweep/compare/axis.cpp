#include "tools/sweep/compare/axis.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "sim/core/time.hpp"

namespace sim::cli {

namespace {

constexpr std::uint64_t kMostValues = 1000;  // of one axis
constexpr int kMostDecimals = 9;

/// A number as it was written: 2.50% has the digits 250, two of them after the point.
struct Number {
  std::int64_t digits = 0;
  int decimals = 0;
  std::string unit;
};

std::optional<Number> number_in(std::string_view text) {
  Number out;
  const bool negative = text.starts_with('-');
  if (negative) text.remove_prefix(1);
  std::size_t i = 0;
  bool point = false;
  for (; i < text.size() && ((text[i] >= '0' && text[i] <= '9') || (text[i] == '.' && !point && i > 0)); ++i) {
    if (text[i] == '.') {
      point = true;
      continue;
    }
    if (out.digits > INT64_MAX / 100 || out.decimals == kMostDecimals) return std::nullopt;
    out.digits = out.digits * 10 + (text[i] - '0');
    out.decimals += point ? 1 : 0;
  }
  if (i == 0 || text[i - 1] == '.') return std::nullopt;
  if (negative) out.digits = -out.digits;
  out.unit = text.substr(i);
  return out;
}

/// The value of the last written digit of a duration: 1 ms for "20ms", 100 us for "0.5ms".
std::int64_t last_digit_of(std::string_view text) {
  const std::optional<Number> number = number_in(text);
  const auto one = parse_duration("1" + (number ? number->unit : "ns"));
  std::int64_t out = one ? one->ns : 1;
  for (int i = 0; number && i < number->decimals; ++i) out /= 10;
  return std::max<std::int64_t>(out, 1);
}

std::optional<std::int64_t> time_in(std::string_view text) {
  const bool negative = text.starts_with('-');
  const auto time = parse_duration(negative ? text.substr(1) : text);
  if (!time) return std::nullopt;
  return negative ? -time->ns : time->ns;
}

/// The last decimal place that a setting with this unit can have: a billionth, of which 1 % has ten million.
int last_place(const Number& low, const Number& high) {
  if (low.unit == "%") return 7;
  if (low.unit == "ppm") return 3;
  return low.decimals + high.decimals > 0 ? kMostDecimals : 0;
}

Result<Range> range_of(const std::array<std::string_view, 3>& parts) {
  const auto& [low, high, step] = parts;
  const bool exact = step == "exact";
  const auto from = time_in(low);
  const auto to = time_in(high);
  const auto by = exact          ? std::optional<std::int64_t>(1)
                  : step.empty() ? std::min(last_digit_of(low), last_digit_of(high))
                                 : time_in(step);
  if (from && to && by) return Range{*from, *to, *by, true};
  const auto a = number_in(low);
  const auto b = number_in(high);
  std::optional<Number> c = number_in(step);
  if (a && b && step.empty()) c = Number{1, std::max(a->decimals, b->decimals), a->unit};
  if (a && b && exact) c = Number{1, last_place(*a, *b), a->unit};
  if (!a || !b || !c || a->unit != b->unit || a->unit != c->unit)
    return Error{"", "the numbers need one unit, as in 0ms..100ms/10ms or 1%..5%/1%"};
  const int decimals = std::max({a->decimals, b->decimals, c->decimals});
  const auto scaled = [&](const Number& n) {
    std::int64_t out = n.digits;
    for (int i = n.decimals; i < decimals && out < INT64_MAX / 10 && out > INT64_MIN / 10; ++i) out *= 10;
    return out;
  };
  return Range{scaled(*a), scaled(*b), scaled(*c), false, decimals, a->unit};
}

/// The end of the first value: the position of a comma outside of brackets and quotes, or the end of the text.
std::size_t end_of_value(std::string_view text) {
  int depth = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (quoted && text[i] == '\\') {
      ++i;
    } else if (text[i] == '"') {
      quoted = !quoted;
    } else if (!quoted) {
      depth += text[i] == '[' || text[i] == '{' ? 1 : text[i] == ']' || text[i] == '}' ? -1 : 0;
      if (text[i] == ',' && depth <= 0) return i;
    }
  }
  return text.size();
}

/// Adds one value, or all values of a range. Returns the error, or an empty text.
std::string add_values(std::vector<std::string>& values, std::string_view text) {
  const bool range = text.find("..") != std::string_view::npos && text.find_first_of("\"[{") == std::string_view::npos;
  if (!range) {
    values.emplace_back(text);
    return {};
  }
  const auto parsed = parse_range(text);
  if (!parsed) return parsed.error().what;
  if (text.find('/') == std::string_view::npos)
    return fmt::format("found \"{}\", expected a step behind it, as in {}..{}/{}", text, parsed->text(parsed->low),
                       parsed->text(parsed->high), parsed->text(std::max<std::int64_t>(1, (parsed->high - parsed->low) / 10)));
  const auto count = static_cast<std::uint64_t>((parsed->high - parsed->low) / parsed->step) + 1;
  if (count > kMostValues) return fmt::format("\"{}\" has {} values, more than {}", text, count, kMostValues);
  for (std::uint64_t i = 0; i < count; ++i)
    values.push_back(parsed->text(parsed->low + static_cast<std::int64_t>(i) * parsed->step));
  return {};
}

}  // namespace

std::string Range::text(std::int64_t number) const {
  if (time) return to_text(Duration{number});
  std::string digits = std::to_string(number < 0 ? -number : number);
  if (decimals > 0) {
    const auto places = static_cast<std::size_t>(decimals);
    if (digits.size() <= places) digits.insert(0, places + 1 - digits.size(), '0');
    digits.insert(digits.size() - places, ".");
    digits.erase(digits.find_last_not_of('0') + 1);
    if (digits.back() == '.') digits.pop_back();
  }
  return (number < 0 ? "-" : "") + digits + unit;
}

Result<Range> parse_range(std::string_view text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string_view::npos) return Error{"", fmt::format("found \"{}\", expected LOW..HIGH, as in 0ms..100ms", text)};
  const std::string_view behind = text.substr(dots + 2);
  const std::size_t slash = std::min(behind.find('/'), behind.size());
  auto out = range_of({text.substr(0, dots), behind.substr(0, slash), slash == behind.size() ? "" : behind.substr(slash + 1)});
  if (!out) return Error{"", fmt::format("found \"{}\": {}", text, out.error().what)};
  if (out->low >= out->high) return Error{"", fmt::format("found \"{}\", expected the smaller number first", text)};
  if (out->step <= 0) return Error{"", fmt::format("found \"{}\", expected a step above 0", text)};
  return out;
}

Result<std::pair<std::string, std::string>> split_assignment(std::string_view text, std::string_view example) {
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos || equals == 0 || equals + 1 == text.size())
    return Error{"", fmt::format("found \"{}\", expected {}", text, example)};
  return std::pair(std::string(text.substr(0, equals)), std::string(text.substr(equals + 1)));
}

void apply_values(const std::vector<Axis>& axes, const std::vector<std::string>& values, std::string& scenario,
                  std::vector<std::string>& sets) {
  for (std::size_t i = 0; i < axes.size(); ++i) {
    if (axes[i].path == kScenarioAxis) {
      scenario = values[i];
    } else {
      sets.push_back(axes[i].path + "=" + values[i]);
    }
  }
}

Result<Axis> parse_axis(std::string_view text) {
  const auto parts = split_assignment(text, "PATH=A,B,C, as in systems.0.nodes=3,5,7");
  if (!parts) return parts.error();
  Axis out{parts->first, {}};
  for (std::string_view rest = parts->second;;) {
    const std::size_t end = end_of_value(rest);
    if (end == 0) return Error{"", fmt::format("found \"{}\", expected a value before and behind each comma", text)};
    if (out.path == kScenarioAxis) {
      out.values.emplace_back(rest.substr(0, end));  // ".." is a folder here
    } else if (std::string why = add_values(out.values, rest.substr(0, end)); !why.empty()) {
      return Error{"", std::move(why)};
    }
    if (end == rest.size()) break;
    rest.remove_prefix(end + 1);
  }
  for (auto it = out.values.begin(); it != out.values.end(); ++it) {
    if (std::find(out.values.begin(), it, *it) != it) return Error{"", fmt::format("the value {} stands there twice", *it)};
  }
  return out;
}

}  // namespace sim::cli
