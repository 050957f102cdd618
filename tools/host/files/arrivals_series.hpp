// Series: rows that each stand for the requests of an interval, as dashboards export them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/host/files/arrivals_cells.hpp"

namespace sim::cli::cells {

/// The most requests that a series may give. A few rows can stand for billions.
inline constexpr std::int64_t kMostRequests = 2'000'000;

/// A row of the file: one request, or an interval of a series.
struct Request {
  Nanos at = 0;
  std::optional<Nanos> takes;
  std::string function;
  Nanos amount = 0;  ///< only in a series: its number, in billionths
  std::size_t line = 0;
};

enum class Amount : std::uint8_t {
  count,    ///< requests in the interval
  rate,     ///< requests in a unit of time
  counter,  ///< requests since some start
};

struct Series {
  Amount amount = Amount::count;
  Nanos per = kSecond;  ///< the unit of a rate
  Nanos step = 0;       ///< the usual length of an interval
  /// If there are too many requests, only those from `from` until `until` are made.
  Nanos from = 0;
  std::optional<Nanos> until{};
};

/// The gaps between the distinct times of sorted rows.
struct Spacing {
  Nanos usual = 0;      ///< 0: all rows have one time
  bool even = false;    ///< nearly all gaps are the usual one, or all are multiples of it
  bool shared = false;  ///< several rows have one time
  std::size_t times = 0;
};
Spacing spacing_of(const std::vector<Request>& rows);

/// The requests of sorted rows, each at a random time of its interval. The times depend on the rows alone.
Result<std::vector<Request>> requests_of_series(std::vector<Request> rows, const Series& series, std::vector<std::string>& notes);

/// Moves each of the sorted requests to a random time within `step` after its own.
void spread(std::vector<Request>& requests, Nanos step);

}  // namespace sim::cli::cells
