#include "tools/host/files/arrivals_sheet.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <tuple>
#include <utility>

#include "sim/core/time.hpp"
#include "sim/core/utf8.hpp"
#include "sim/core/words.hpp"
#include "tools/host/files/arrivals_amounts.hpp"

namespace sim::cli::cells {

namespace {

// The names by which columns are found, without units and without what stands between words. Earlier names win.
constexpr std::string_view kStartNames =
    " start starttime starttimestamp startedat started begin arrival arrivals arrivaltime arrivedat arrived requesttimestamp "
    "timestamp timestamps datetime time times ts t at offset createdat epoch unix unixtime date timelocal timeiso8601 ";
constexpr std::string_view kEndNames = " end endtime endtimestamp endedat ended finish finishtime finishedat completedat ";
constexpr std::string_view kDurationNames =
    " duration durations servicetime executiontime exectime runtime takes latency responsetime elapsed requesttime ";
constexpr std::string_view kFunctionNames = " function functionname functionid func fn hashfunction ";
constexpr std::string_view kAppNames = " app application hashapp ";
// Load generators have several of these, which end at different points of a response.
constexpr std::string_view kResponseNames = " latency responsetime elapsed requesttime ";
constexpr std::string_view kMetricNames = " metricname metric ";
// In a log of an application, only the lines about requests have these.
constexpr std::string_view kRequestNames = " status statuscode responsecode method path uri url request ";

bool is_time(const std::string& cell) { return Number::of(cell) || Moment::of(cell); }
bool is_among(std::string_view title, std::string_view names) {
  return names.find(" " + Heading(title).name + " ") != std::string_view::npos;
}

/// A row below the header, with the units of its columns.
bool is_units(const Row& row) {
  const auto has_unit = [](const std::string& cell) { return Heading(cell).unit != 0; };
  const auto filled = [](const std::string& cell) { return !is_missing(cell); };
  return std::none_of(row.cells.begin(), row.cells.end(), is_time) &&
         (std::any_of(row.cells.begin(), row.cells.end(), has_unit) || std::none_of(row.cells.begin(), row.cells.end(), filled));
}

Column named(const Row& row, std::string_view names) {
  Column best;
  std::size_t best_rank = std::string_view::npos;
  for (std::size_t column = 0; column < row.cells.size(); ++column) {
    const std::size_t rank = names.find(" " + Heading(row[column]).name + " ");
    if (rank < best_rank) std::tie(best, best_rank) = std::pair(column, rank);
  }
  return best;
}

std::vector<std::size_t> all_columns(const Sheet& sheet) {
  std::vector<std::size_t> out(sheet.width);
  std::iota(out.begin(), out.end(), std::size_t{0});
  return out;
}

/// The column with this title or number, which the option `key` names.
Result<std::size_t> column_called(const Sheet& sheet, std::string_view key, const std::string& wanted) {
  for (const std::size_t column : all_columns(sheet)) {
    if (words_of(sheet.header[column]) == words_of(wanted) || wanted == std::to_string(column + 1)) return column;
  }
  return Error{"", fmt::format("\"{}\" names the column {}, but there are only {}", key, in_quotes(wanted),
                               sheet.titles(all_columns(sheet)))};
}

/// The column that the option names, or else the one with one of these names.
std::optional<Error> find_column(const Sheet& sheet, std::string_view key, std::string_view names, Column& into) {
  if (!sheet.given(key)) into = named(sheet.header, names);
  if (sheet.option(key).empty()) return {};
  const Result<std::size_t> column = column_called(sheet, key, sheet.option(key));
  if (!column) return column.error();
  into = *column;
  return {};
}

std::optional<Error> check_options(Sheet& sheet) {
  const std::vector<std::string> units{"ns", "us", "ms", "s", "min", "h", "d"};
  const std::map<std::string, std::vector<std::string>> choices{{"unit", units},
                                                                {"duration_unit", units},
                                                                {"per", units},
                                                                {"decimal", {"point", "comma"}},
                                                                {"dates", {"day-first", "month-first"}}};
  for (const auto& [key, words] : choices) {
    if (sheet.given(key) && std::find(words.begin(), words.end(), sheet.option(key)) == words.end())
      return Error{"",
                   fmt::format("\"{}\" is {}, {}", key, in_quotes(sheet.option(key)), expected_one_of(sheet.option(key), words))};
  }
  if (sheet.given("step")) {
    const Result<Duration> step = parse_duration(sheet.option("step"));
    if (!step || *step > Duration{kDay} * 366)
      return Error{
          "", fmt::format(R"("step" is {}, expected a duration such as "1min", up to a year)", in_quotes(sheet.option("step")))};
    sheet.series.step = step->ns;
  }
  return {};
}

// ---- the header -----------------------------------------------------------------------------------------------------

/// The first of the columns 1, 2, 3 and so on that end the row. Such a table has a row for each function, and a count in each cell.
Column first_numbered(const Row& header) {
  constexpr std::size_t kLeastNumbered = 10;
  const auto first = static_cast<std::size_t>(std::find(header.cells.begin(), header.cells.end(), "1") - header.cells.begin());
  if (first == 0 || header.cells.size() < first + kLeastNumbered || is_time(header.cells.front())) return std::nullopt;
  for (std::size_t column = first; column < header.cells.size(); ++column) {
    if (header[column] != std::to_string(column - first + 1)) return std::nullopt;
  }
  return first;
}

/// Rewrites a table with a column for each interval as one with a row for each cell that is not 0.
std::optional<Error> unpivot(Sheet& sheet, std::size_t first) {
  constexpr std::size_t kMinutesOfDay = 1440;
  const std::vector<Row> wide = std::exchange(sheet.rows, {});
  const std::size_t intervals = wide.front().cells.size() - first;
  if (sheet.series.step == 0 && intervals == kMinutesOfDay) sheet.series.step = Nanos{60} * kSecond;
  if (sheet.series.step == 0)
    return at_row(wide.front(),
                  fmt::format(R"(the columns 1 to {} seem to be intervals: add their length, as in "step": "1min")", intervals));
  const auto labels = [&](const Row& row) {
    Row out{.line = row.line, .cells = {}};
    for (std::size_t column = 0; column < first; ++column) out.cells.emplace_back(row[column]);
    return out;
  };
  sheet.header = labels(wide.front());
  sheet.header.cells.insert(sheet.header.cells.end(), {"start (ns)", "count"});
  sheet.width = first + 2;
  for (auto row = wide.begin() + 1; row != wide.end(); ++row) {
    for (std::size_t n = 0; n < intervals; ++n) {
      const std::string count((*row)[first + n]);
      if (count == "0" || count.empty()) continue;
      if (sheet.rows.size() >= static_cast<std::size_t>(kMostRequests))
        return at_row(*row, fmt::format("more than {} cells have requests: keep fewer rows", kMostRequests));
      std::vector<std::string>& cells = sheet.rows.emplace_back(labels(*row)).cells;
      cells.insert(cells.end(), {fmt::format("{}", sheet.series.step * static_cast<Nanos>(n)), count});
    }
  }
  return {};
}

// A file with one column has no separator, so its commas belong to its numbers or dates.
std::optional<Error> mend_widths(Sheet& sheet) {
  const bool one_column = sheet.header.cells.size() == 1 && sheet.separator == ',' &&
                          (named(sheet.header, kStartNames) || sheet.option("decimal") == "comma");
  for (Row& row : sheet.rows) {
    if (one_column || (sheet.header.cells.empty() && sheet.separator == ',' && sheet.option("decimal") == "comma"))
      row.cells = {fmt::format("{}", fmt::join(row.cells, ","))};
    if (sheet.header.cells.size() > 1 && row.cells.size() > sheet.header.cells.size()) {
      return at_row(row, fmt::format("it has {} cells, and the header {}: a cell with '{}' in it needs quotation marks",
                                     row.cells.size(), sheet.header.cells.size(), sheet.separator));
    }
    sheet.width = std::max({sheet.width, row.cells.size(), sheet.header.cells.size()});
  }
  if (sheet.header.cells.size() == 1 && sheet.width > 1) sheet.header = {};  // a title
  return {};
}

// Titles may stand above the header, and have dates in them. So a row that names a column of times wins over the row before the
// first number.
std::optional<Error> find_csv_header(Sheet& sheet) {
  const auto has_times = [](const Row& row) { return std::any_of(row.cells.begin(), row.cells.end(), is_time); };
  const auto is_header = [&](const Row& row) {
    const auto given = [&](const std::string& cell) {
      return !cell.empty() && (cell == sheet.option("time") || cell == sheet.option("end"));
    };
    return !has_times(row) &&
           (named(row, kStartNames) || named(row, kEndNames) || std::any_of(row.cells.begin(), row.cells.end(), given));
  };
  const auto near = sheet.rows.begin() + static_cast<std::ptrdiff_t>(std::min<std::size_t>(sheet.rows.size(), 50));
  auto header = std::find_if(sheet.rows.begin(), near, is_header);
  // The titles of a dashboard's columns may be numbers, such as status codes.
  const Column titled = sheet.rows.size() > 1 ? named(sheet.rows[0], kStartNames) : std::nullopt;
  if (header == near && titled && is_time(std::string(sheet.rows[1][*titled]))) header = sheet.rows.begin();
  const auto is_title = [&](auto row) {  // such as "Arrivals"
    return row + 1 < near && row->cells.size() == 1 && !has_times(row[1]) && (row[1].cells.size() > 1 || is_header(row[1]));
  };
  while (header != near && is_title(header) && !is_units(header[1])) ++header;
  const auto first = header != near ? header + 1 : std::find_if(sheet.rows.begin(), sheet.rows.end(), has_times);
  if (first == sheet.rows.end()) return Error{"", "found no row with a time: expected a number or a date for each request"};
  if (first != sheet.rows.begin()) sheet.header = *(first - 1);
  sheet.rows.erase(sheet.rows.begin(), first);
  std::erase_if(sheet.rows, [&](const Row& row) { return row.cells == sheet.header.cells; });  // files that were joined
  if (!sheet.rows.empty() && is_units(sheet.rows.front())) {
    for (std::size_t column = 0; column < sheet.header.cells.size(); ++column) {
      if (!is_missing(sheet.rows.front()[column])) sheet.header.cells[column] += fmt::format(" {}", sheet.rows.front()[column]);
    }
    sheet.rows.erase(sheet.rows.begin());
  }
  if (sheet.rows.empty()) return Error{"", "it has a header, but no requests"};
  const std::vector<std::string> last = words_of(sheet.rows.back()[0]);
  if (sheet.rows.size() > 1 && !last.empty() && (last[0] == "total" || last[0] == "totals" || last[0] == "sum")) {
    sheet.notes.push_back(fmt::format("line {} is a total", sheet.rows.back().line));
    sheet.rows.pop_back();
  }
  return mend_widths(sheet);
}

std::optional<Error> find_header(Sheet& sheet) {
  if (sheet.format != Format::csv) {
    sheet.header = std::move(sheet.rows.front());
    sheet.rows.erase(sheet.rows.begin());
    sheet.width = sheet.header.cells.size();
  } else if (const Column first = sheet.rows.empty() ? std::nullopt : first_numbered(sheet.rows.front())) {
    if (auto wrong = unpivot(sheet, *first)) return wrong;
  } else {
    return find_csv_header(sheet);
  }
  if (sheet.rows.empty() || sheet.width == 0) return Error{"", "it has no requests"};
  return {};
}

// ---- the rows that are requests -------------------------------------------------------------------------------------

/// `wanted` may be "*", for any value.
std::optional<Error> keep_rows(Sheet& sheet, std::size_t column, const std::string& wanted) {
  const auto differs = [&](const Row& row) { return wanted == "*" ? row[column].empty() : row[column] != wanted; };
  const std::size_t others = std::erase_if(sheet.rows, differs);
  const std::string condition = sheet.title(column) + (wanted == "*" ? "" : " = " + in_quotes(wanted));
  if (sheet.rows.empty()) return Error{"", "no row has " + condition};
  if (others > 0) sheet.notes.push_back(fmt::format("rows without {} are left out: {}", condition, others));
  return {};
}

std::optional<Error> choose_rows(Sheet& sheet) {
  const auto any_row = [&](auto fits) { return std::any_of(sheet.rows.begin(), sheet.rows.end(), fits); };
  if (sheet.given("where")) {
    const std::string where = sheet.option("where");
    if (where.empty()) return {};
    const std::size_t equals = where.find('=');
    if (equals == std::string::npos) return Error{"", fmt::format(R"("where" is {}, expected COLUMN=VALUE)", in_quotes(where))};
    const Result<std::size_t> column = column_called(sheet, "where", where.substr(0, equals));
    if (!column) return column.error();
    sheet.of_requests =
        sheet.of_requests || (is_among(sheet.header[*column], kMetricNames) && where.substr(equals + 1).starts_with("http_req"));
    return keep_rows(sheet, *column, where.substr(equals + 1));
  }
  if (const Column metric = named(sheet.header, kMetricNames)) {
    // k6 writes a row for each metric of a request. One of them counts it.
    sheet.of_requests = any_row([&](const Row& row) { return row[*metric] == "http_reqs"; });
    if (sheet.of_requests) return keep_rows(sheet, *metric, "http_reqs");
    if (any_row([&](const Row& row) { return row[*metric] != sheet.rows.front()[*metric]; })) {
      return at_row(sheet.header,
                    fmt::format(R"(the rows belong to several metrics: choose one, as in "where": {}, or all with "where": "")",
                                in_quotes(fmt::format("{}={}", sheet.header[*metric], sheet.rows.front()[*metric]))));
    }
  }
  const Column sign = sheet.format == Format::json ? named(sheet.header, kRequestNames) : std::nullopt;
  if (sign && any_row([&](const Row& row) { return row[*sign].empty(); })) {
    return Error{"", fmt::format(R"(only some lines have {}: if only these are requests, add "where": {}; if all are, "where": "")",
                                 sheet.title(*sign), in_quotes(fmt::format("{}=*", sheet.header[*sign])))};
  }
  return {};
}

// ---- the columns ----------------------------------------------------------------------------------------------------

Column only_column_of_times(const Sheet& sheet) {
  if (sheet.width == 1) return 0;
  std::vector<std::size_t> dated;
  for (std::size_t column = 0; column < sheet.width; ++column) {
    if (Moment::of(sheet.rows.front()[column])) dated.push_back(column);
  }
  return dated.size() == 1 ? Column(dated.front()) : std::nullopt;
}

std::optional<Error> find_columns(Sheet& sheet) {
  for (const auto& [key, names, into] : {std::tuple{"time", kStartNames, &sheet.time},
                                         {"end", kEndNames, &sheet.end},
                                         {"duration", kDurationNames, &sheet.duration},
                                         {"function", kFunctionNames, &sheet.function}}) {
    if (auto wrong = find_column(sheet, key, names, *into)) return wrong;
  }
  if (!sheet.given("time") && (!sheet.option("end").empty() || sheet.time == sheet.duration)) sheet.time.reset();
  if (sheet.function && !sheet.given("function")) sheet.app = named(sheet.header, kAppNames);
  if (sheet.time && (sheet.duration || sheet.given("duration"))) sheet.end.reset();
  if (!sheet.time && !sheet.end) sheet.time = only_column_of_times(sheet);
  if (!sheet.time && !sheet.end) {
    const bool may_be_numbers = sheet.header.cells.empty() && sheet.separator == ',';
    return Error{
        "", fmt::format(R"(it is not clear which of {} has the times: name it, as in "arrivals": {{"file": ..., "time": 1}}{})",
                        sheet.titles(all_columns(sheet)), may_be_numbers ? R"(; or "decimal": "comma" if these are numbers)" : "")};
  }
  if (!sheet.given("duration") && sheet.time == sheet.duration) sheet.duration.reset();
  const std::size_t timed = sheet.time ? *sheet.time : *sheet.end;
  if (sheet.format == Format::json) {
    if (auto wrong = keep_rows(sheet, timed, "*")) return wrong;
  }
  const auto clock = sheet.time ? Moment::of(sheet.rows.front()[timed]) : std::nullopt;
  if (clock && clock->year == 0) sheet.date = named(sheet.header, " date ");
  return {};
}

std::optional<Error> ask_about_durations(Sheet& sheet) {
  if (!sheet.duration) return {};
  if (sheet.format == Format::access_log && !sheet.given("time") && !sheet.given("end")) {
    return Error{"", fmt::format(R"({} has durations, and nginx logs the end of a request, Apache its start: )"
                                 R"(add "end": "time" or "time": "time", or "duration": "" to leave them out)",
                                 sheet.title(*sheet.duration))};
  }
  if (sheet.given("duration") || !is_among(sheet.header[*sheet.duration], kResponseNames)) return {};
  std::vector<std::size_t> rivals = all_columns(sheet);
  std::erase_if(rivals,
                [&](std::size_t column) { return column == sheet.time || !is_among(sheet.header[column], kResponseNames); });
  if (rivals.size() < 2) return {};
  return at_row(sheet.header,
                fmt::format(R"(it is not clear which of {} is the time that a request took: name it, as in "duration": {})",
                            sheet.titles(rivals), sheet.title(rivals.front())));
}

}  // namespace

Error at_row(const Row& row, std::string what) { return {fmt::format("line {}", row.line), std::move(what)}; }

std::string in_quotes(std::string_view cell) { return Value(exports::valid(cell.substr(0, 60))).to_json(); }

bool is_missing(std::string_view cell) {
  const std::vector<std::string> words = words_of(cell);
  const std::string word = words.size() == 2 ? words[0] + words[1] : words.size() == 1 ? words[0] : "?";
  return words.empty() || word == "na" || word == "nan" || word == "null" || word == "none";
}

Heading::Heading(std::string_view cell) {
  for (const std::string& word : words_of(cell)) {
    if (unit_named(word) != 0) unit = unit_named(word);
    if (unit_named(word) == 0 && word != "utc" && word != "in") name += word;
  }
  if (name.empty() && unit != 0) name = "time";
}

Result<Sheet> Sheet::of(Records records, const Value& options) {
  Sheet sheet{.options = &options,
              .format = records.format,
              .separator = records.table.separator,
              .rows = std::move(records.table.rows),
              .of_requests = records.format == Format::access_log,
              .notes = std::move(records.notes)};
  for (const auto step : {check_options, find_header, choose_rows, find_columns, ask_about_durations, find_amount}) {
    if (std::optional<Error> wrong = step(sheet)) return *std::move(wrong);
  }
  return sheet;
}

std::string Sheet::option(std::string_view key) const {
  const Value* value = options->find(key);
  return value == nullptr ? "" : value->text() != nullptr ? *value->text() : value->to_json();
}

std::string Sheet::title(std::size_t column) const {
  return header[column].empty() ? fmt::format("column {}", column + 1) : in_quotes(header[column]);
}

std::string Sheet::titles(const std::vector<std::size_t>& columns) const {
  constexpr std::size_t kMostShown = 16;
  std::vector<std::string> out;
  for (std::size_t i = 0; i < std::min(columns.size(), kMostShown); ++i) out.push_back(title(columns[i]));
  if (columns.size() > kMostShown) out.push_back(fmt::format("and {} more", columns.size() - kMostShown));
  return fmt::format("{}", fmt::join(out, ", "));
}

std::vector<std::size_t> Sheet::unused() const {
  std::vector<std::size_t> out = all_columns(*this);
  for (const Column& used : {time, end, date, duration, function, app, amount}) std::erase(out, used);
  return out;
}

Result<std::size_t> Sheet::column_of(std::string_view key) const { return column_called(*this, key, option(key)); }

}  // namespace sim::cli::cells
