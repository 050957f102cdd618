#include "tools/host/files/arrivals_amounts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "sim/core/time.hpp"

namespace sim::cli::cells {

namespace {

// Titles, as Heading has them: without units and without what stands between words.
constexpr std::string_view kCountTitles = " count requestcount requestscount invocationcount numrequests numberofrequests ";
constexpr std::string_view kPerSecondTitles = " rps qps tps ";
/// With a unit of time these are rates: "requests/s", "requests per minute". Without one, they may be anything.
constexpr std::string_view kRequestTitles =
    " requests requestsper reqs reqsper req reqper invocations invocationsper calls callsper hits hitsper queries queriesper "
    "requestrate requestrateper throughput ";
/// With one of these, the option "time" says that each row is one request.
constexpr std::string_view kOverriddenTitles = " count requests invocations calls hits ";
/// Words that a series may have in its title, and a table of requests too.
constexpr std::string_view kVagueWords = " value rate irate increase sum total count requests throughput load rpm rps qps ";

constexpr std::array<std::pair<std::string_view, Amount>, 3> kAmountOptions{
    {{"count", Amount::count}, {"rate", Amount::rate}, {"counter", Amount::counter}}};

bool is_listed(const std::string& word, std::string_view list) { return list.find(" " + word + " ") != std::string_view::npos; }

bool names_amount(const Sheet& sheet) {
  return std::any_of(kAmountOptions.begin(), kAmountOptions.end(), [&](const auto& it) { return sheet.given(it.first); });
}

/// The columns that are not read otherwise, and have plain numbers.
std::vector<std::size_t> columns_of_numbers(const Sheet& sheet) {
  std::vector<std::size_t> out = sheet.unused();
  constexpr std::size_t kSampleRows = 1000;
  const auto end = sheet.rows.begin() + static_cast<std::ptrdiff_t>(std::min(sheet.rows.size(), kSampleRows));
  std::erase_if(out, [&](std::size_t column) {
    // A dashboard may write "12 req/s".
    const auto has_number = [&](const Row& row) { return Number::of(row[column].substr(0, row[column].find(' '))).has_value(); };
    return std::none_of(sheet.rows.begin(), end, has_number);
  });
  return out;
}

Error question(const Sheet& sheet, const std::vector<std::size_t>& candidates) {
  const std::string column = sheet.header[candidates.front()].empty() || sheet.header[candidates.front()].size() > 30
                                 ? std::to_string(candidates.front() + 1)
                                 : sheet.title(candidates.front());
  return at_row(sheet.header.cells.empty() ? sheet.rows.front() : sheet.header,
                fmt::format(R"({0} seems to count requests. Add to "arrivals": "count": {1} if it has those of each interval, )"
                            R"("rate": {1} if those of a second, "counter": {1} if it adds them up, )"
                            R"(or "count": "" if each row is one request)",
                            (candidates.size() > 1 ? "one of " : "") + sheet.titles(candidates), column));
}

std::optional<Error> take_named_amount(Sheet& sheet) {
  for (const auto& [key, amount] : kAmountOptions) {
    if (sheet.option(key).empty()) continue;
    if (sheet.amount) return Error{"", R"("count", "rate" and "counter" exclude each other)"};
    const Result<std::size_t> column = sheet.column_of(key);
    if (!column) return column.error();
    sheet.amount = *column;
    sheet.series.amount = amount;
  }
  sheet.of_requests = !sheet.amount;
  return {};
}

std::optional<Error> take_titled_amount(Sheet& sheet) {
  std::vector<std::size_t> found;
  bool certain = false;
  for (const std::size_t column : sheet.unused()) {
    const Heading heading(sheet.header[column]);
    if (sheet.given("time") && heading.unit == 0 && is_listed(heading.name, kOverriddenTitles)) {
      sheet.of_requests = true;
      sheet.notes.push_back(fmt::format(R"(each row is one request, unless "count" names {})", sheet.title(column)));
      return {};
    }
    const bool of_requests = is_listed(heading.name, kRequestTitles);
    const bool counts = is_listed(heading.name, kCountTitles);
    const bool is_rate = is_listed(heading.name, kPerSecondTitles) || ((of_requests || counts) && heading.unit != 0);
    if (!of_requests && !counts && !is_rate) continue;
    found.push_back(column);
    certain = counts || is_rate;
    sheet.series.amount = is_rate ? Amount::rate : Amount::count;
  }
  if (found.empty()) return {};
  if (found.size() > 1 || !certain) return question(sheet, found);
  sheet.amount = found.front();
  return {};
}

}  // namespace

std::optional<Error> find_amount(Sheet& sheet) {
  if (names_amount(sheet)) {
    if (auto wrong = take_named_amount(sheet)) return wrong;
  } else if (!sheet.of_requests) {
    if (auto wrong = take_titled_amount(sheet)) return wrong;
  }
  const bool is_rate = sheet.amount && sheet.series.amount == Amount::rate;
  if (sheet.given("per") && !is_rate) return Error{"", R"("per" goes with "rate")"};
  if (!sheet.amount) return {};
  if (!sheet.time) return Error{"", R"(a series needs the column in which its intervals begin: name it with "time")"};
  const std::size_t column = *sheet.amount;
  const std::vector<std::string> words = words_of(sheet.header[column]);
  // The unit in a query, as in rate(requests[5 min]), is that of its window.
  const bool is_query = sheet.header[column].find("rate(") != std::string_view::npos;
  const bool is_rpm = std::find(words.begin(), words.end(), "rpm") != words.end();
  const std::int64_t titled = is_query ? 0 : is_rpm ? 60 * kSecond : Heading(sheet.header[column]).unit;
  sheet.series.per = sheet.given("per") ? unit_named(sheet.option("per")) : titled != 0 ? titled : kSecond;
  for (Row& row : sheet.rows) {
    for (const std::string_view suffix : {" req/s", " rps", " ops/s"}) {
      if (is_rate && sheet.series.per == kSecond && row[column].ends_with(suffix))
        row.cells[column].resize(row[column].size() - suffix.size());
    }
    // In a cell, a unit of time would scale the number.
    if (const auto number = Number::of(row[column]); number && number->unit != 0)
      return at_row(row, fmt::format("{} has {}, expected a number of requests", sheet.title(column), in_quotes(row[column])));
  }
  const auto is_total = [](const Row& row) {
    return std::any_of(row.cells.begin(), row.cells.end(),
                       [](const std::string& cell) { return cell == "Aggregated" || cell == "Total"; });
  };
  if (!std::all_of(sheet.rows.begin(), sheet.rows.end(), is_total)) {
    if (const std::size_t totals = std::erase_if(sheet.rows, is_total))
      sheet.notes.push_back(fmt::format("rows that are totals: {}", totals));
  }
  const std::size_t empty = std::erase_if(sheet.rows, [&](const Row& row) { return is_missing(row[column]); });
  if (sheet.rows.empty()) return Error{"", sheet.title(column) + " has no numbers"};
  if (empty > 0) sheet.notes.push_back(fmt::format("rows without a number: {}", empty));
  return {};
}

std::optional<Error> ask_about_series(const Sheet& sheet, const Spacing& spacing, bool dated) {
  constexpr Nanos kBusyLogStep = Nanos{10} * kSecond;  // below this, the rows of a busy log share evenly spaced times too
  if (sheet.of_requests || !spacing.even || spacing.usual < kSecond) return {};
  const std::vector<std::size_t> numbers = columns_of_numbers(sheet);
  std::vector<std::size_t> titled = numbers;
  std::erase_if(titled, [&](std::size_t column) {
    const std::vector<std::string> words = words_of(sheet.header[column]);
    return std::none_of(words.begin(), words.end(), [](const std::string& word) { return is_listed(word, kVagueWords); });
  });
  if (!titled.empty()) return question(sheet, titled);
  const bool like_a_series = dated && spacing.times >= 3 && (!spacing.shared || spacing.usual >= kBusyLogStep);
  if (like_a_series && !numbers.empty()) return question(sheet, numbers);
  return {};
}

std::optional<Error> ask_about_title(const Sheet& sheet, const std::vector<Request>& rows) {
  constexpr std::size_t kLeastReadings = 3;
  if (names_amount(sheet)) return {};
  const Spacing spacing = spacing_of(rows);
  const bool like_a_log = (spacing.times > 1 && !spacing.even) || (spacing.shared && !sheet.function);
  const auto by_amount = [](const Request& a, const Request& b) { return a.amount < b.amount; };
  const bool grows = std::is_sorted(rows.begin(), rows.end(), by_amount) && rows.front().amount < rows.back().amount;
  const bool like_a_counter = sheet.series.amount == Amount::count && rows.size() >= kLeastReadings && grows && !spacing.shared;
  if (like_a_log || like_a_counter) return question(sheet, {*sheet.amount});
  return {};
}

std::string amount_text(const Sheet& sheet) {
  const std::string title = sheet.title(*sheet.amount);
  switch (sheet.series.amount) {
    case Amount::count: return "counts in " + title;
    case Amount::counter: return "a counter in " + title;
    case Amount::rate: break;
  }
  return fmt::format("requests per {} in {}", to_text(Duration{static_cast<std::int64_t>(sheet.series.per)}), title);
}

}  // namespace sim::cli::cells
