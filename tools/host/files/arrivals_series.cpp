#include "tools/host/files/arrivals_series.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <map>
#include <utility>

#include "sim/core/random.hpp"

namespace sim::cli::cells {

namespace {

constexpr Nanos kOneRequest = 1'000'000'000;

Nanos offset_within(Rng& rng, Nanos length) {
  assert(length > 0);
  return rng.below(static_cast<std::uint64_t>(length));
}

/// The length of the interval that begins at each time. After a gap of the series, nothing is known until the next row.
std::map<Nanos, Nanos> interval_lengths(const std::vector<Request>& rows, Nanos step, std::vector<std::string>& notes) {
  std::map<Nanos, Nanos> out;
  std::size_t gaps = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Nanos to_next = i + 1 < rows.size() ? rows[i + 1].at - rows[i].at : step;
    if (to_next == 0) continue;
    const bool is_gap = to_next * 2 > step * 3;
    gaps += is_gap ? 1 : 0;
    out[rows[i].at] = is_gap ? step : to_next;
  }
  if (gaps > 0) notes.push_back(fmt::format("gaps without requests: {}", gaps));
  return out;
}

/// Turns readings of a counter into counts. A reading below the one before is a counter that began again at 0.
std::optional<Error> take_differences(std::vector<Request>& rows) {
  std::map<std::string, Request*> earlier;
  for (Request& row : rows) {
    Request* before = std::exchange(earlier[row.function], &row);
    if (before == nullptr) continue;
    if (before->at == row.at)
      return Error{fmt::format("line {}", row.line), R"(the counter has two readings at one time: choose a series with "where")"};
    before->amount = row.amount >= before->amount ? row.amount - before->amount : row.amount;
  }
  for (const auto& [function, last] : earlier) last->amount = 0;
  return {};
}

/// Replaces each amount by a whole number of requests. A fraction goes on to the function's next row.
void make_whole(std::vector<Request>& rows, const Series& series, const std::map<Nanos, Nanos>& lengths) {
  std::map<std::string, Nanos> carried;
  for (Request& row : rows) {
    const Nanos count = series.amount == Amount::rate ? row.amount * lengths.at(row.at) / series.per : row.amount;
    Nanos& rest = carried.try_emplace(row.function, kOneRequest / 2).first->second;
    row.amount = (rest + count) / kOneRequest;
    rest = (rest + count) % kOneRequest;
  }
}

Nanos sum_of_amounts(const std::vector<Request>& rows) {
  Nanos sum = 0;
  for (const Request& row : rows) sum += row.amount;
  return sum;
}

}  // namespace

Spacing spacing_of(const std::vector<Request>& rows) {
  std::vector<Nanos> gaps;
  for (std::size_t i = 1; i < rows.size(); ++i) {
    if (rows[i].at != rows[i - 1].at) gaps.push_back(rows[i].at - rows[i - 1].at);
  }
  Spacing out{.shared = gaps.size() + 1 < rows.size(), .times = gaps.size() + 1};
  if (gaps.empty()) return out;
  std::sort(gaps.begin(), gaps.end());
  out.usual = gaps[(gaps.size() - 1) / 2];
  // Scrapes are a few milliseconds late, and exports lack a row now and then.
  const auto is_usual = [&](Nanos gap) { return gap * 50 >= out.usual * 49 && gap * 50 <= out.usual * 51; };
  out.even = static_cast<std::size_t>(std::count_if(gaps.begin(), gaps.end(), is_usual)) * 5 >= gaps.size() * 4;
  // A series of rare requests lacks many rows. By chance, long gaps are not all multiples of one.
  const auto is_multiple = [&](Nanos gap) { return gap % gaps.front() == 0; };
  if (!out.even && gaps.front() >= Nanos{10} * kSecond && std::all_of(gaps.begin(), gaps.end(), is_multiple)) {
    out.usual = gaps.front();
    out.even = true;
  }
  return out;
}

Result<std::vector<Request>> requests_of_series(std::vector<Request> rows, const Series& series, std::vector<std::string>& notes) {
  assert(series.step > 0);
  std::vector<std::string> about_gaps;
  std::map<Nanos, Nanos> lengths = interval_lengths(rows, series.step, about_gaps);
  if (series.amount == Amount::counter) {
    if (auto wrong = take_differences(rows)) return *std::move(wrong);
    // A counter has counted through the gaps.
    for (auto at = lengths.begin(); std::next(at) != lengths.end(); ++at) at->second = std::next(at)->first - at->first;
  } else {
    notes.insert(notes.end(), about_gaps.begin(), about_gaps.end());
  }
  make_whole(rows, series, lengths);
  const Nanos all = sum_of_amounts(rows);
  if (all == 0) return Error{"", "the series has no requests"};
  if (all > kMostRequests) {
    std::erase_if(rows, [&](const Request& row) {
      return row.at + lengths.at(row.at) <= series.from || (series.until && row.at >= *series.until);
    });
    notes.push_back(fmt::format("rows outside the run are left out, with {} requests", all - sum_of_amounts(rows)));
  }
  if (const Nanos needed = sum_of_amounts(rows); needed > kMostRequests) {
    return Error{"", fmt::format(R"(the rows of the run have {} requests, and at most {} are replayed: shorten its "duration")",
                                 needed, kMostRequests)};
  }
  if (rows.empty() || sum_of_amounts(rows) == 0) return Error{"", R"(no request of the series falls into the run: change "skip")"};
  std::vector<Request> out;
  Rng rng(0, "series", 0);
  for (const Request& row : rows) {
    for (Nanos n = 0; n < row.amount; ++n)
      out.push_back({.at = row.at + offset_within(rng, lengths.at(row.at)), .takes = row.takes, .function = row.function});
  }
  return out;
}

void spread(std::vector<Request>& requests, Nanos step) {
  Rng rng(0, "spread", 0);
  for (Request& request : requests) request.at += offset_within(rng, step);
}

}  // namespace sim::cli::cells
