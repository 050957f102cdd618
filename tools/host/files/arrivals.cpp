#include "tools/host/files/arrivals.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "sim/core/time.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "sim/core/words.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "tools/host/files/arrivals_cells.hpp"

namespace sim::cli {

namespace cells {
namespace {

using Column = std::optional<std::size_t>;

// The names by which columns are found, without units and without what stands between words. Earlier names win.
constexpr std::string_view kStartNames =
    " start starttime starttimestamp startedat started begin arrival arrivals arrivaltime arrivedat arrived requesttimestamp "
    "timestamp timestamps datetime time times ts t at offset createdat epoch unix unixtime date ";
constexpr std::string_view kEndNames = " end endtime endtimestamp endedat ended finish finishtime finishedat completedat ";
constexpr std::string_view kDurationNames =
    " duration durations servicetime executiontime exectime runtime takes latency responsetime elapsed ";
constexpr std::string_view kFunctionNames = " function functionname functionid func fn hashfunction ";
constexpr std::string_view kAppNames = " app application hashapp ";
constexpr std::string_view kCountNames = " count requests invocations calls hits ";

Error at_row(const Row& row, std::string what) { return {fmt::format("line {}", row.line), std::move(what)}; }
std::string in_quotes(std::string_view cell) { return Value(exports::valid(cell.substr(0, 60))).to_json(); }
bool is_time(const std::string& cell) { return Number::of(cell) || Moment::of(cell); }
bool is_missing(std::string_view cell) {
  const std::vector<std::string> words = words_of(cell);
  const std::string word = words.size() == 2 ? words[0] + words[1] : words.size() == 1 ? words[0] : "?";
  return words.empty() || word == "na" || word == "nan" || word == "null" || word == "none";
}

/// The title of a column.
struct Heading {
  std::string name;
  std::int64_t unit = 0;

  explicit Heading(std::string_view cell) {
    for (const std::string& word : words_of(cell)) {
      if (unit_named(word) != 0) unit = unit_named(word);
      if (unit_named(word) == 0 && word != "utc" && word != "in") name += word;
    }
    if (name.empty() && unit != 0) name = "time";
  }
};

/// A row below the header, with the units of its columns.
bool is_units(const Row& row) {
  const auto has_unit = [](const std::string& cell) { return Heading(cell).unit != 0; };
  const auto filled = [](const std::string& cell) { return !is_missing(cell); };
  return std::none_of(row.cells.begin(), row.cells.end(), is_time) &&
         (std::any_of(row.cells.begin(), row.cells.end(), has_unit) || std::none_of(row.cells.begin(), row.cells.end(), filled));
}

struct Request {
  Nanos at = 0;
  std::optional<Nanos> takes;
  std::string function;
};

class Reader {
 public:
  Reader(Table table, const Value& options) : options_(&options), separator_(table.separator), rows_(std::move(table.rows)) {}

  Result<Value> read() {
    for (const auto step : {&Reader::check_options, &Reader::find_header, &Reader::find_columns, &Reader::read_rows}) {
      if (std::optional<Error> wrong = (this->*step)()) return *std::move(wrong);
    }
    return document();
  }

 private:
  std::string option(std::string_view key) const {
    const Value* value = options_->find(key);
    return value == nullptr ? "" : value->text() != nullptr ? *value->text() : value->to_json();
  }
  std::string title(std::size_t column) const {
    return header_[column].empty() ? fmt::format("column {}", column + 1) : in_quotes(header_[column]);
  }

  std::optional<Error> check_options() {
    const std::vector<std::string> units{"ns", "us", "ms", "s", "min", "h", "d"};
    const std::map<std::string, std::vector<std::string>> choices{
        {"unit", units}, {"duration_unit", units}, {"decimal", {"point", "comma"}}, {"dates", {"day-first", "month-first"}}};
    for (const auto& [key, words] : choices) {
      if (options_->find(key) != nullptr && std::find(words.begin(), words.end(), option(key)) == words.end())
        return Error{"", fmt::format("\"{}\" is {}, {}", key, in_quotes(option(key)), expected_one_of(option(key), words))};
    }
    return {};
  }

  static Column named(const Row& row, std::string_view names) {
    Column best;
    std::size_t best_rank = std::string_view::npos;
    for (std::size_t column = 0; column < row.cells.size(); ++column) {
      const std::size_t rank = names.find(" " + Heading(row[column]).name + " ");
      if (rank < best_rank) std::tie(best, best_rank) = std::pair(column, rank);
    }
    return best;
  }

  // Titles may stand above the header, and have dates in them. So a row that names a column of times wins over the row before the
  // first number.
  std::optional<Error> find_header() {
    const auto has_times = [](const Row& row) { return std::any_of(row.cells.begin(), row.cells.end(), is_time); };
    const auto is_header = [&](const Row& row) {
      const auto given = [&](const std::string& cell) {
        return !cell.empty() && (cell == option("time") || cell == option("end"));
      };
      return !has_times(row) &&
             (named(row, kStartNames) || named(row, kEndNames) || std::any_of(row.cells.begin(), row.cells.end(), given));
    };
    const auto near = rows_.begin() + static_cast<std::ptrdiff_t>(std::min<std::size_t>(rows_.size(), 50));
    auto header = std::find_if(rows_.begin(), near, is_header);
    const auto is_title = [&](auto row) {  // such as "Arrivals"
      return row + 1 < near && row->cells.size() == 1 && !has_times(row[1]) && (row[1].cells.size() > 1 || is_header(row[1]));
    };
    while (header != near && is_title(header) && !is_units(header[1])) ++header;
    const auto first = header != near ? header + 1 : std::find_if(rows_.begin(), rows_.end(), has_times);
    if (first == rows_.end()) return Error{"", "found no row with a time: expected a number or a date for each request"};
    if (first != rows_.begin()) header_ = *(first - 1);
    rows_.erase(rows_.begin(), first);
    std::erase_if(rows_, [&](const Row& row) { return row.cells == header_.cells; });  // files that were joined
    if (!rows_.empty() && is_units(rows_.front())) {
      for (std::size_t column = 0; column < header_.cells.size(); ++column) {
        if (!is_missing(rows_.front()[column])) header_.cells[column] += fmt::format(" {}", rows_.front()[column]);
      }
      rows_.erase(rows_.begin());
    }
    if (rows_.empty()) return Error{"", "it has a header, but no requests"};
    const std::vector<std::string> last = words_of(rows_.back()[0]);
    if (rows_.size() > 1 && !last.empty() && (last[0] == "total" || last[0] == "totals" || last[0] == "sum")) {
      notes_.push_back(fmt::format("line {} is a total", rows_.back().line));
      rows_.pop_back();
    }
    return mend_widths();
  }

  // A file with one column has no separator, so its commas belong to its numbers or dates.
  std::optional<Error> mend_widths() {
    const bool one_column =
        header_.cells.size() == 1 && separator_ == ',' && (named(header_, kStartNames) || option("decimal") == "comma");
    for (Row& row : rows_) {
      if (one_column || (header_.cells.empty() && separator_ == ',' && option("decimal") == "comma"))
        row.cells = {fmt::format("{}", fmt::join(row.cells, ","))};
      if (header_.cells.size() > 1 && row.cells.size() > header_.cells.size()) {
        return at_row(row, fmt::format("it has {} cells, and the header {}: a cell with '{}' in it needs quotation marks",
                                       row.cells.size(), header_.cells.size(), separator_));
      }
      width_ = std::max({width_, row.cells.size(), header_.cells.size()});
    }
    if (header_.cells.size() == 1 && width_ > 1) header_ = {};  // a title
    return {};
  }

  /// The column that the option names, or else the one with one of these names.
  std::optional<Error> find_column(std::string_view key, std::string_view names, Column& into) const {
    if (options_->find(key) == nullptr) into = named(header_, names);
    const std::string wanted = option(key);
    if (wanted.empty()) return {};
    for (std::size_t column = width_; column-- > 0;) {
      if (words_of(header_[column]) == words_of(wanted) || wanted == std::to_string(column + 1)) into = column;
    }
    if (into) return {};
    return Error{"", fmt::format("\"{}\" names the column {}, but there are only {}", key, in_quotes(wanted), titles())};
  }

  std::string titles(bool only_unused = false) const {
    std::vector<std::string> out;
    for (std::size_t column = 0; column < width_; ++column) {
      const bool used =
          column == time_ || column == end_ || column == date_ || column == duration_ || column == function_ || column == app_;
      if (!only_unused || !used) out.push_back(title(column));
    }
    return fmt::format("{}", fmt::join(out, ", "));
  }

  std::optional<Error> find_columns() {
    for (const auto& [key, names, into] : {std::tuple{"time", kStartNames, &time_},
                                           {"end", kEndNames, &end_},
                                           {"duration", kDurationNames, &duration_},
                                           {"function", kFunctionNames, &function_}}) {
      if (auto wrong = find_column(key, names, *into)) return wrong;
    }
    if (options_->find("time") == nullptr && (!option("end").empty() || time_ == duration_)) time_.reset();
    if (function_ && options_->find("function") == nullptr) app_ = named(header_, kAppNames);
    if (time_ && (duration_ || options_->find("duration") != nullptr)) end_.reset();
    if (!time_ && !end_) time_ = only_column_of_times();
    if (!time_ && !end_) {
      return Error{
          "", fmt::format(
                  "it is not clear which of {} has the times: name it, as in \"arrivals\": {{\"file\": ..., \"time\": 1}}{}",
                  titles(), header_.cells.empty() && separator_ == ',' ? R"(; or "decimal": "comma" if these are numbers)" : "")};
    }
    const auto clock = time_ ? Moment::of(rows_.front()[*time_]) : std::nullopt;
    if (clock && clock->year == 0) date_ = named(header_, " date ");
    const Column count = named(header_, kCountNames);
    if (count && options_->find("time") == nullptr) {
      return at_row(header_,
                    fmt::format("the column {} seems to count requests, but each row is one request: write a row for each, "
                                "or name the column of times with \"time\" to read the file as it is",
                                title(*count)));
    }
    return {};
  }

  Column only_column_of_times() const {
    if (width_ == 1) return 0;
    std::vector<std::size_t> dated;
    for (std::size_t column = 0; column < width_; ++column) {
      if (Moment::of(rows_.front()[column])) dated.push_back(column);
    }
    return dated.size() == 1 ? Column(dated.front()) : std::nullopt;
  }

  std::string text_of(const Row& row, std::size_t column) const {
    return date_ && column == time_ ? fmt::format("{} {}", row[*date_], row[column]) : std::string(row[column]);
  }

  /// What the cells of some columns show.
  struct Evidence {
    const Row* first = nullptr;
    const Row* second = nullptr;
    const Row* open = nullptr;
    std::string open_cell;

    void add(Reading reading, const Row& row, const std::string& cell) {
      if (reading == Reading::first && first == nullptr) first = &row;
      if (reading == Reading::second && second == nullptr) second = &row;
      if (reading == Reading::open && open == nullptr) std::tie(open, open_cell) = std::pair(&row, cell);
    }
    bool decides() const { return (first == nullptr) != (second == nullptr); }
    Reading reading() const { return second != nullptr ? Reading::second : Reading::first; }
  };

  std::optional<Error> choose_readings() {
    Evidence marks;
    Evidence dates;
    for (const Row& row : rows_) {
      for (const Column& column : {time_, end_, duration_}) {
        const std::string cell = column ? text_of(row, *column) : "";
        if (const auto number = Number::of(cell)) {
          marks.add(number->mark(), row, cell);
        } else if (const auto moment = Moment::of(cell)) {
          dates.add(moment->order(), row, cell);
        }
      }
    }
    decimal_ = option("decimal").empty() ? marks.reading() : option("decimal") == "point" ? Reading::first : Reading::second;
    dates_ = option("dates").empty() ? dates.reading() : option("dates") == "day-first" ? Reading::first : Reading::second;
    const bool plain = separator_ == ',' && marks.second == nullptr && marks.open_cell.find('.') != std::string::npos;
    if (marks.open != nullptr && !marks.decides() && !plain && option("decimal").empty()) {
      return at_row(*marks.open, in_quotes(marks.open_cell) + R"( is ambiguous: its mark may separate decimals or thousands; )"
                                                              R"(add "decimal": "point" or "comma" to "arrivals")");
    }
    if (dates.open != nullptr && !dates.decides() && option("dates").empty()) {
      return at_row(*dates.open, in_quotes(dates.open_cell) + R"( is ambiguous: the day or the month may come first; )"
                                                              R"(add "dates": "day-first" or "month-first" to "arrivals")");
    }
    return {};
  }

  std::optional<Nanos> value_of(const Row& row, std::size_t column, std::int64_t unit) const {
    const std::string cell = text_of(row, column);
    if (const auto number = Number::of(cell)) {
      const bool shows = number->mark() != Reading::open && option("decimal").empty();
      return number->value(shows ? number->mark() : decimal_, unit);
    }
    const auto moment = Moment::of(cell);
    return moment ? moment->value(dates_) : std::nullopt;
  }

  // Times since 1970 show their unit by their size.
  std::optional<Error> choose_units() {
    const std::size_t column = time_ ? *time_ : *end_;
    const Row& row = rows_.front();
    const auto number = Number::of(row[column]);
    unit_ = option("unit").empty() ? Heading(header_[column]).unit : unit_named(option("unit"));
    const std::int64_t stated = unit_;
    if (unit_ == 0 && number && number->unit == 0) {
      const Nanos size = value_of(row, column, 1).value_or(0);
      const bool serial_date = size >= 36'526 && size < 54'789 && number->mark() != Reading::any;  // 2000 to 2049
      if (serial_date) {
        return at_row(
            row, in_quotes(row[column]) + R"( is ambiguous: seconds, or a spreadsheet's date in days; add "unit": "s" or "d")");
      }
      unit_ = kSecond;
      for (Nanos limit = Nanos{100} * kSecond; size >= limit && unit_ > 1; limit *= 1000) unit_ /= 1000;
    }
    if (unit_ == 0) unit_ = kSecond;
    if (!duration_) return {};
    duration_unit_ = option("duration_unit").empty() ? Heading(header_[*duration_]).unit : unit_named(option("duration_unit"));
    const auto duration = Number::of(row[*duration_]);
    const bool follows = unit_ == kSecond || (stated != kDay && !option("unit").empty()) || !duration || duration->unit != 0;
    if (duration_unit_ == 0 && !follows) {
      return at_row(row, fmt::format(R"(the unit of {} is ambiguous, as the times are in {}: add "duration_unit": "s" or "ms")",
                                     title(*duration_), unit_text(unit_)));
    }
    if (duration_unit_ == 0) duration_unit_ = unit_;
    return {};
  }

  static std::string unit_text(std::int64_t unit) {
    for (const char* name : {"ns", "us", "ms", "s", "min", "h"}) {
      if (unit_named(name) == unit) return name;
    }
    return "d";
  }

  Result<Request> request_of(const Row& row) const {
    const auto refuse = [&](std::size_t column, std::string_view expected) {
      return at_row(row, fmt::format("{} has {}, expected {}", title(column), in_quotes(text_of(row, column)), expected));
    };
    constexpr std::string_view kTime = "a number, or a date as 2024-01-31 18:17:03.5";
    const std::size_t column = time_ ? *time_ : *end_;
    const auto at = value_of(row, column, unit_);
    if (!at) return refuse(column, kTime);
    if (kind_of(text_of(row, column)) != kind_of(text_of(rows_.front(), column)))
      return refuse(column, "the form of " + in_quotes(text_of(rows_.front(), column)));
    Request out{.at = *at, .takes = {}, .function = {}};
    if (duration_ && !is_missing(row[*duration_])) {
      out.takes = value_of(row, *duration_, duration_unit_);
      if (!out.takes || *out.takes < 0 || *out.takes > Nanos{365} * kDay) return refuse(*duration_, "a duration from 0 to a year");
    } else if (time_ && end_ && !is_missing(row[*end_])) {
      out.takes = value_of(row, *end_, unit_).value_or(*at - 1) - *at;
      if (*out.takes < 0 || *out.takes > Nanos{365} * kDay) return refuse(*end_, "a time that is not before the start");
    }
    if (!time_ && duration_ && !out.takes) return refuse(*duration_, "a duration: the start is the end less the duration");
    if (!time_) out.at -= out.takes.value_or(0);
    if (function_ && row[*function_].empty()) return refuse(*function_, "a name");
    if (function_)
      out.function = exports::valid(app_ ? fmt::format("{}/{}", row[*app_], row[*function_]) : std::string(row[*function_]));
    return out;
  }

  enum class Kind : std::uint8_t { number, clock, date };
  static Kind kind_of(const std::string& cell) {
    const auto moment = Number::of(cell) ? std::nullopt : Moment::of(cell);
    return !moment ? Kind::number : moment->year == 0 ? Kind::clock : Kind::date;
  }

  std::optional<Error> read_rows() {
    if (auto wrong = choose_readings()) return wrong;
    if (auto wrong = choose_units()) return wrong;
    const bool numbers = kind_of(text_of(rows_.front(), time_ ? *time_ : *end_)) == Kind::number;
    const bool clocks = kind_of(text_of(rows_.front(), time_ ? *time_ : *end_)) == Kind::clock;
    for (const Row& row : rows_) {
      auto request = request_of(row);
      if (!request) return request.error();
      if (clocks && !requests_.empty() && requests_.back().at - request->at > kDay / 2)
        return at_row(row, "the clock jumps back by more than 12 hours: it is ambiguous whether a new day begins, so add dates");
      const std::string_view cell = row[time_ ? *time_ : *end_];
      const bool no_hours =
          clocks && std::count(cell.begin(), cell.end(), ':') == 1 && cell.find_first_of(".,") != std::string_view::npos;
      if (no_hours && !requests_.empty() && requests_.back().at - request->at > kDay / 48) {
        return at_row(row, in_quotes(cell) +
                               " is ambiguous: it has only minutes and seconds, and these jump back; "
                               "save the column in a format with date and hour");
      }
      requests_.push_back(*std::move(request));
    }
    // The order of the rows must not matter, also not among those with one time.
    std::sort(requests_.begin(), requests_.end(), [](const Request& a, const Request& b) {
      return std::tie(a.at, a.function, a.takes) < std::tie(b.at, b.function, b.takes);
    });
    const Nanos first = requests_.front().at;
    origin_ = numbers && first >= 0 && first < Nanos{1000} * kDay ? 0 : first;
    if (requests_.back().at - origin_ > Duration::longest().ns)
      return Error{"", R"(the times span more than 73 years: is "unit" right?)"};
    describe(numbers);
    return {};
  }

  void describe(bool numbers) {
    std::vector<std::string> parts{fmt::format("{} in {}{}", time_ ? "times" : "ends", title(time_ ? *time_ : *end_),
                                               numbers ? " (" + unit_text(unit_) + ")" : "")};
    if (duration_) parts.push_back(fmt::format("durations in {} ({})", title(*duration_), unit_text(duration_unit_)));
    if (time_ && end_) parts.push_back("ends in " + title(*end_));
    if (function_) parts.push_back("functions in " + (app_ ? title(*app_) + " and " : "") + title(*function_));
    notes_.insert(notes_.begin(), fmt::format("{}", fmt::join(parts, ", ")));
    const auto untimed = std::count_if(requests_.begin(), requests_.end(), [](const Request& r) { return !r.takes; });
    if (untimed > 0 && (duration_ || (time_ && end_))) notes_.push_back(fmt::format("{} without a duration", untimed));
    if (const std::string others = titles(true); !others.empty()) notes_.push_back("not read: " + others);
  }

  Value document() const {
    const auto text = [](Nanos ns) { return Value(to_text(Duration{static_cast<std::int64_t>(ns)})); };
    Value::List times;
    Value::List durations;
    Value::List names;
    Value::List calls;
    std::map<std::string_view, std::int64_t> places;
    for (const Request& request : requests_) {
      times.push_back(text(request.at - origin_));
      if (duration_ || (time_ && end_)) durations.push_back(request.takes ? text(*request.takes) : Value());
      if (!function_) continue;
      const auto [place, fresh] = places.emplace(request.function, static_cast<std::int64_t>(names.size()));
      if (fresh) names.emplace_back(request.function);
      calls.emplace_back(place->second);
    }
    Value::Map out = *options_->map();
    const std::string file = option("file");
    out.emplace_back("read_as", fmt::format("{}: {}", file.substr(file.rfind('/') + 1), fmt::join(notes_, "; ")));
    for (const auto& [key, list] :
         {std::pair{"times", &times}, {"durations", &durations}, {"functions", &names}, {"calls", &calls}}) {
      if (!list->empty()) out.emplace_back(key, std::move(*list));
    }
    return out;
  }

  const Value* options_;
  char separator_;
  std::vector<Row> rows_;
  Row header_;  // without cells if the file has none
  std::size_t width_ = 0;
  Column time_, end_, date_, duration_, function_, app_;
  Reading decimal_{}, dates_{};
  std::int64_t unit_ = 0, duration_unit_ = 0;
  std::vector<Request> requests_;
  Nanos origin_ = 0;  // the time of the file at which the run begins
  std::vector<std::string> notes_;
};

}  // namespace
}  // namespace cells

Result<Value> arrivals_of_csv(std::string_view bytes, const Value& options) {
  for (const char* key : {"durations", "functions", "calls", "read_as"}) {
    if (options.find(key) != nullptr) return Error{"", fmt::format(R"("{}" goes with "times", and not with a "file")", key)};
  }
  if (bytes.starts_with("PK\x03\x04") || bytes.starts_with("\xD0\xCF\x11\xE0"))
    return Error{"", "this is a workbook or an archive: save it as CSV"};
  if (bytes.starts_with("\x1F\x8B")) return Error{"", "it is compressed with gzip: unpack it, or compress it with zstd"};
  const auto text = as_utf8(bytes);
  if (!text) return text.error();
  auto table = cells::table_of(*text);
  if (!table) return table.error();
  return cells::Reader(*std::move(table), options).read();
}

void inline_arrivals(Value& scenario, const NamedFiles& files, std::vector<Error>& errors) {
  for (std::size_t i = 0; i < tree::items(scenario, "clients").size(); ++i) {
    const std::string path = fmt::format("clients/{}/arrivals", i);
    const Value& given = tree::at(scenario, path);
    const Value options = given.text() != nullptr ? Value(Value::Map{{"file", given}}) : given;
    const std::string file = tree::text(options, "file");
    if (file.empty() || tree::has(options, "times")) continue;
    const auto bytes = files.read(file);
    auto read = bytes ? arrivals_of_csv(*bytes, options) : Error{"", bytes.error().what};
    if (read) {
      tree::put(scenario, path, *std::move(read));
    } else {
      errors.push_back({files.path_of(file) + (read.error().where.empty() ? "" : ": ") + read.error().where, read.error().what});
    }
  }
}

}  // namespace sim::cli
