// The cells of a table of arrivals: rows of CSV text, numbers, and dates as programs and spreadsheets write them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"

namespace sim::cli::cells {

/// Nanoseconds. Dates and absurd numbers do not fit into 64 bits.
__extension__ using Nanos = __int128;
inline constexpr std::int64_t kSecond = 1'000'000'000;
inline constexpr std::int64_t kDay = 86'400 * kSecond;

struct Row {
  std::size_t line = 0;
  std::vector<std::string> cells;  ///< trimmed; the last one is not empty

  std::string_view operator[](std::size_t column) const { return column < cells.size() ? cells[column] : std::string_view(); }
};
struct Table {
  char separator = ',';
  std::vector<Row> rows;  ///< without empty rows and comments
};

/// Splits text in UTF-8 at its separator, which it finds itself.
Result<Table> table_of(std::string_view text);
/// The words of a text, in lower case: "startTime (ms)" gives start, time and ms.
std::vector<std::string> words_of(std::string_view text);
/// The length of "ms", "seconds" and so on. 0: it is no unit.
std::int64_t unit_named(std::string_view word);

/// What one cell says about a choice between two readings.
enum class Reading : std::uint8_t {
  any,     ///< both give the same
  first,   ///< a decimal point; the day before the month
  second,  ///< a decimal comma; the month before the day
  open,    ///< both are possible, and differ
};

/// "1.234,5", "1e-3", "150 ms".
struct Number {
  std::string digits;  ///< with points and commas
  bool negative = false;
  int exponent = 0;
  std::int64_t unit = 0;  ///< 0: it has none

  static std::optional<Number> of(std::string_view text);
  Reading mark() const;
  /// Empty: the marks do not fit that reading, or the number is too large.
  std::optional<Nanos> value(Reading decimal, std::int64_t usual_unit) const;
};

/// "2023-11-16T18:17:03.98Z", "16.11.2023 18:17", "Nov 16, 2023 6:17:03 PM", "18:17:03,9".
struct Moment {
  std::int64_t year = 0;  ///< 0: it has no date
  std::int64_t day = 0;
  std::int64_t month = 0;
  bool swappable = false;  ///< the text does not say which is the day: `day` is the first of the two
  Nanos clock = 0;         ///< since midnight, less the zone's offset

  static std::optional<Moment> of(std::string_view text);
  Reading order() const;
  /// Since 1970, or since midnight. Empty: there is no such date.
  std::optional<Nanos> value(Reading dates) const;
};

}  // namespace sim::cli::cells
