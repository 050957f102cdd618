// Promise: a claim that a scenario states itself, as a bound on a measure. For example: errors of the gateway below 0.1 %.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"

namespace sim {

/// A number with its unit. Only quantities of one unit compare.
struct Quantity {
  enum class Unit : std::uint8_t {
    number,
    share,  ///< `value` is in percent
    time,   ///< `value` is in nanoseconds
  };
  Unit unit{};
  double value = 0;

  static Quantity of(Duration time) { return {Unit::time, static_cast<double>(time.ns)}; }
  /// From a number, or a text such as "0.1%", "300ms" or "0.25".
  static std::optional<Quantity> from(const Value& value);
  /// Rounded to four digits, for people.
  std::string text() const;
};

struct Promise {
  /// What is bounded. All but `measure` and `messages` are about the requests to `subject`.
  enum class Figure : std::uint8_t { errors, failed_attempts, latency, outage, per_second, ok, messages, measure };
  enum class Relation : std::uint8_t { below, at_most, above, at_least };

  std::string name;     ///< the claim's full name: "promises.few-errors"
  std::string measure;  ///< as the scenario has it: "gateway.p99"
  Figure figure{};
  std::string subject{};             ///< a system, a Service or "clients"
  Ratio quantile{};                  ///< of a latency
  std::vector<std::string> parts{};  ///< of a protocol's measure: the full names of the measures that add up to it
  std::string member{};              ///< of such a measure that is a table: the path of the cell
  Relation relation{};
  Quantity bound{};
  std::optional<Duration> window{};  ///< empty: the whole span is one
  Time from{};
  Time until{};

  bool about_requests() const { return figure != Figure::messages && figure != Figure::measure; }
  bool is_upper_bound() const { return relation == Relation::below || relation == Relation::at_most; }
  bool kept_by(double value) const;
  /// "gateway.p99 below 300ms in each window of 10s".
  std::string text() const;
};

}  // namespace sim
