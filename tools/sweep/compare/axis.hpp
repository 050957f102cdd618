// Axis: one setting and the values that a comparison gives it, from `--vary` and `--find`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"

namespace sim::cli {

/// A setting and its values, as texts for `--set`.
struct Axis {
  std::string path;
  std::vector<std::string> values;  ///< at least one, each different
};

/// The path of an axis whose values are whole scenarios. No scenario has such a field.
inline constexpr std::string_view kScenarioAxis = "scenario";

/// Makes a call's scenario and its `--set`s those of one combination of values.
void apply_values(const std::vector<Axis>& axes, const std::vector<std::string>& values, std::string& scenario,
                  std::vector<std::string>& sets);

/// Numbers with one unit, at equal distances. They are exact.
struct Range {
  std::int64_t low = 0;
  std::int64_t high = 0;
  std::int64_t step = 1;
  bool time = false;   ///< the numbers are nanoseconds
  int decimals = 0;    ///< if it is no time: how many digits of the numbers stand after the point
  std::string unit{};  ///< if it is no time: "%", "ppm" or nothing

  /// A number of this range as text: "5ms", "2.5%".
  std::string text(std::int64_t number) const;
};

/// Reads "LOW..HIGH/STEP", for example "0ms..100ms/10ms", "1..9/2" or "-5%..5%/1%". Without STEP, it is one unit of the last digit
/// of LOW or HIGH, whichever is finer. With "exact" as STEP, it is the smallest unit that the setting can have: a nanosecond, or a
/// billionth of a share. Error: what is wrong.
Result<Range> parse_range(std::string_view text);

/// Reads "PATH=A,B,C". A value can be a range with its step. Commas within brackets or quotes do not separate values.
Result<Axis> parse_axis(std::string_view text);

/// Splits "PATH=VALUE" at the first "=". Error: there is no path or no value.
Result<std::pair<std::string, std::string>> split_assignment(std::string_view text, std::string_view example);

}  // namespace sim::cli
