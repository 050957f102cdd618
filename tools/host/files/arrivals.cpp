#include "tools/host/files/arrivals.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "sim/core/ratio.hpp"
#include "sim/core/time.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "tools/host/files/arrivals_amounts.hpp"
#include "tools/host/files/arrivals_sheet.hpp"
#include "tools/host/files/compressed.hpp"
#include "tools/host/os/files.hpp"

namespace sim::cli {

namespace cells {
namespace {

/// Larger numbers are times since 1970.
constexpr Nanos kLongestPlain = Nanos{1000} * kDay;
/// In billionths. The product of a rate and the length of an interval must fit.
constexpr Nanos kMostAmount = Nanos{100'000'000'000'000} * kSecond;
constexpr Nanos kMostRate = Nanos{1'000'000'000} * kSecond;

/// The part of the recording that the run replays.
struct Needed {
  Duration from{};
  std::optional<Duration> until{};
};

/// A file of arrivals, as it goes into a scenario.
struct Inlined {
  Value arrivals;
  std::string assumed;  ///< for the scenario's "remarks"; empty: nothing
};

/// Reads the cells of a sheet.
class Reader {
 public:
  Reader(Sheet sheet, Needed needed) : sheet_(std::move(sheet)), needed_(needed) {}

  Result<Inlined> read() {
    if (std::optional<Error> wrong = read_rows()) return *std::move(wrong);
    return Inlined{.arrivals = document(), .assumed = assumed_};
  }

 private:
  std::string text_of(const Row& row, std::size_t column) const {
    return sheet_.date && column == sheet_.time ? fmt::format("{} {}", row[*sheet_.date], row[column]) : std::string(row[column]);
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
    for (const Row& row : sheet_.rows) {
      for (const Column& column : {sheet_.time, sheet_.end, sheet_.duration, sheet_.amount}) {
        const std::string cell = column ? text_of(row, *column) : "";
        if (const auto number = Number::of(cell)) {
          marks.add(number->mark(), row, cell);
        } else if (const auto moment = Moment::of(cell)) {
          dates.add(moment->order(), row, cell);
        }
      }
    }
    decimal_ = sheet_.option("decimal").empty()      ? marks.reading()
               : sheet_.option("decimal") == "point" ? Reading::first
                                                     : Reading::second;
    dates_ = sheet_.option("dates").empty()          ? dates.reading()
             : sheet_.option("dates") == "day-first" ? Reading::first
                                                     : Reading::second;
    const bool plain = sheet_.separator == ',' && marks.second == nullptr && marks.open_cell.find('.') != std::string::npos;
    if (marks.open != nullptr && !marks.decides() && !plain && sheet_.option("decimal").empty()) {
      return at_row(*marks.open, in_quotes(marks.open_cell) + R"( is ambiguous: its mark may separate decimals or thousands; )"
                                                              R"(add "decimal": "point" or "comma" to "arrivals")");
    }
    if (dates.open != nullptr && !dates.decides() && sheet_.option("dates").empty()) {
      return at_row(*dates.open, in_quotes(dates.open_cell) + R"( is ambiguous: the day or the month may come first; )"
                                                              R"(add "dates": "day-first" or "month-first" to "arrivals")");
    }
    return {};
  }

  std::optional<Nanos> value_of(const Row& row, std::size_t column, std::int64_t unit) const {
    const std::string cell = text_of(row, column);
    if (const auto number = Number::of(cell)) {
      const bool shows = number->mark() != Reading::open && sheet_.option("decimal").empty();
      return number->value(shows ? number->mark() : decimal_, unit);
    }
    const auto moment = Moment::of(cell);
    return moment ? moment->value(dates_) : std::nullopt;
  }

  // Times since 1970 show their unit by their size.
  std::optional<Error> choose_units() {
    const std::size_t column = sheet_.time ? *sheet_.time : *sheet_.end;
    const Row& row = sheet_.rows.front();
    const auto number = Number::of(row[column]);
    unit_ = sheet_.option("unit").empty() ? Heading(sheet_.header[column]).unit : unit_named(sheet_.option("unit"));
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
    dated_ = !number || value_of(row, column, unit_).value_or(0) >= kLongestPlain;
    if (!sheet_.duration) return {};
    duration_unit_ = sheet_.option("duration_unit").empty() ? Heading(sheet_.header[*sheet_.duration]).unit
                                                            : unit_named(sheet_.option("duration_unit"));
    const auto has_duration = [&](const Row& it) { return !is_missing(it[*sheet_.duration]); };
    const auto first = std::find_if(sheet_.rows.begin(), sheet_.rows.end(), has_duration);
    const std::string_view cell = first == sheet_.rows.end() ? "" : (*first)[*sheet_.duration];
    const auto duration = Number::of(cell);
    const bool as_given = stated != kDay && !sheet_.option("unit").empty();
    const bool unstated = duration_unit_ == 0 && !as_given && duration && duration->unit == 0;
    if (unstated && unit_ != kSecond) {
      return at_row(row, fmt::format(R"(the unit of {} is ambiguous, as the times are in {}: add "duration_unit": "s" or "ms")",
                                     sheet_.title(*sheet_.duration), unit_text(unit_)));
    }
    // Dates say nothing about the unit of durations, so the default may be wrong.
    if (unstated && dated_) {
      assumed_ = fmt::format(R"({} of {} is in seconds; if not, set "duration_unit")", sheet_.title(*sheet_.duration), file_name());
    }
    if (duration_unit_ == 0) duration_unit_ = unit_;
    return {};
  }

  std::string file_name() const {
    const std::string file = sheet_.option("file");
    return file.substr(file.rfind('/') + 1);
  }

  static std::string unit_text(std::int64_t unit) {
    for (const char* name : {"ns", "us", "ms", "s", "min", "h"}) {
      if (unit_named(name) == unit) return name;
    }
    return "d";
  }

  Result<Request> request_of(const Row& row) const {
    const auto refuse = [&](std::size_t column, std::string_view expected) {
      return at_row(row, fmt::format("{} has {}, expected {}", sheet_.title(column), in_quotes(text_of(row, column)), expected));
    };
    constexpr std::string_view kTime = "a number, or a date as 2024-01-31 18:17:03.5";
    const std::size_t column = sheet_.time ? *sheet_.time : *sheet_.end;
    const auto at = value_of(row, column, unit_);
    if (!at) return refuse(column, kTime);
    if (kind_of(text_of(row, column)) != kind_of(text_of(sheet_.rows.front(), column)))
      return refuse(column, "the form of " + in_quotes(text_of(sheet_.rows.front(), column)));
    Request out{.at = *at, .takes = {}, .function = {}, .line = row.line};
    if (sheet_.amount) {
      out.amount = Number::of(row[*sheet_.amount]) ? value_of(row, *sheet_.amount, kSecond).value_or(-1) : -1;
      if (out.amount < 0 || out.amount > (sheet_.series.amount == Amount::rate ? kMostRate : kMostAmount))
        return refuse(*sheet_.amount, "a number of requests");
    }
    if (sheet_.duration && !is_missing(row[*sheet_.duration])) {
      out.takes = value_of(row, *sheet_.duration, duration_unit_);
      if (!out.takes || *out.takes < 0 || *out.takes > Nanos{365} * kDay)
        return refuse(*sheet_.duration, "a duration from 0 to a year");
    } else if (sheet_.time && sheet_.end && !is_missing(row[*sheet_.end])) {
      out.takes = value_of(row, *sheet_.end, unit_).value_or(*at - 1) - *at;
      if (*out.takes < 0 || *out.takes > Nanos{365} * kDay) return refuse(*sheet_.end, "a time that is not before the start");
    }
    if (!sheet_.time && sheet_.duration && !out.takes)
      return refuse(*sheet_.duration, "a duration: the start is the end less the duration");
    if (!sheet_.time) out.at -= out.takes.value_or(0);
    if (sheet_.function && row[*sheet_.function].empty()) return refuse(*sheet_.function, "a name");
    if (sheet_.function)
      out.function = exports::valid(sheet_.app ? fmt::format("{}/{}", row[*sheet_.app], row[*sheet_.function])
                                               : std::string(row[*sheet_.function]));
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
    const bool numbers = kind_of(text_of(sheet_.rows.front(), sheet_.time ? *sheet_.time : *sheet_.end)) == Kind::number;
    const bool clocks = kind_of(text_of(sheet_.rows.front(), sheet_.time ? *sheet_.time : *sheet_.end)) == Kind::clock;
    for (const Row& row : sheet_.rows) {
      auto request = request_of(row);
      if (!request) return request.error();
      if (clocks && !requests_.empty() && requests_.back().at - request->at > kDay / 2)
        return at_row(row, "the clock jumps back by more than 12 hours: it is ambiguous whether a new day begins, so add dates");
      const std::string_view cell = row[sheet_.time ? *sheet_.time : *sheet_.end];
      const bool no_hours =
          clocks && std::count(cell.begin(), cell.end(), ':') == 1 && cell.find_first_of(".,") != std::string_view::npos;
      if (no_hours && !requests_.empty() && requests_.back().at - request->at > kDay / 48) {
        return at_row(row, in_quotes(cell) +
                               " is ambiguous: it has only minutes and seconds, and these jump back; "
                               "save the column in a format with date and hour");
      }
      requests_.push_back(*std::move(request));
    }
    sort();
    const Nanos first = requests_.front().at;
    origin_ = numbers && first >= 0 && first < kLongestPlain ? 0 : first;
    if (requests_.back().at - origin_ > Duration::longest().ns)
      return Error{"", R"(the times span more than 73 years: is "unit" right?)"};
    if (auto wrong = sheet_.amount ? expand_series() : spread_rows()) return wrong;
    sort();
    describe(numbers);
    return {};
  }

  // The order of the rows must not matter, also not among those with one time.
  void sort() {
    std::sort(requests_.begin(), requests_.end(), [](const Request& a, const Request& b) {
      return std::tie(a.at, a.function, a.takes, a.amount) < std::tie(b.at, b.function, b.takes, b.amount);
    });
  }

  std::optional<Error> expand_series() {
    if (auto wrong = ask_about_title(sheet_, requests_)) return wrong;
    Series series = sheet_.series;
    if (series.step == 0) series.step = spacing_of(requests_).usual;
    if (series.step == 0)
      return Error{"",
                   fmt::format(R"({} seems to count requests, and one time does not tell for how long: add "step", as in "1min")",
                               sheet_.title(*sheet_.amount))};
    series.from = origin_ + needed_.from.ns;
    if (needed_.until) series.until = origin_ + needed_.until->ns;
    sheet_.notes.push_back(fmt::format("requests come at random within each {}", text_of(series.step)));
    auto requests = requests_of_series(std::move(requests_), series, sheet_.notes);
    if (!requests) return requests.error();
    requests_ = *std::move(requests);
    return {};
  }

  // A log that has only whole seconds would begin each of them with a burst.
  std::optional<Error> spread_rows() {
    const Spacing spacing = spacing_of(requests_);
    if (auto wrong = ask_about_series(sheet_, spacing, dated_)) return wrong;
    const auto is_whole = [&](const Request& it) { return (it.at + (sheet_.time ? 0 : it.takes.value_or(0))) % kSecond == 0; };
    const bool coarse =
        !sheet_.given("step") && dated_ && spacing.shared && std::all_of(requests_.begin(), requests_.end(), is_whole);
    const bool is_log = sheet_.format != Format::csv || sheet_.of_requests;
    const Nanos step = coarse && is_log ? kSecond : sheet_.series.step;
    if (step > 0) {
      spread(requests_, step);
      sheet_.notes.push_back(fmt::format("requests come at random within each {}", text_of(step)));
    } else if (coarse) {
      sheet_.notes.emplace_back(R"(the rows of one second come as a burst, unless "step" is "1s")");
    }
    return {};
  }

  static std::string text_of(Nanos ns) { return to_text(Duration{static_cast<std::int64_t>(ns)}); }

  void describe(bool numbers) {
    std::vector<std::string> parts{fmt::format("{} in {}{}", sheet_.time ? "times" : "ends",
                                               sheet_.title(sheet_.time ? *sheet_.time : *sheet_.end),
                                               numbers ? " (" + unit_text(unit_) + ")" : "")};
    if (sheet_.duration)
      parts.push_back(fmt::format("durations in {} ({})", sheet_.title(*sheet_.duration), unit_text(duration_unit_)));
    if (sheet_.time && sheet_.end) parts.push_back("ends in " + sheet_.title(*sheet_.end));
    if (sheet_.amount) parts.push_back(amount_text(sheet_));
    if (sheet_.function)
      parts.push_back("functions in " + (sheet_.app ? sheet_.title(*sheet_.app) + " and " : "") + sheet_.title(*sheet_.function));
    sheet_.notes.insert(sheet_.notes.begin(), fmt::format("{}", fmt::join(parts, ", ")));
    const auto untimed = std::count_if(requests_.begin(), requests_.end(), [](const Request& r) { return !r.takes; });
    if (untimed > 0 && (sheet_.duration || (sheet_.time && sheet_.end)))
      sheet_.notes.push_back(fmt::format("{} without a duration", untimed));
    if (const std::string others = sheet_.titles(sheet_.unused()); !others.empty()) sheet_.notes.push_back("not read: " + others);
  }

  Value document() const {
    const auto text = [](Nanos ns) { return Value(text_of(ns)); };
    Value::List times;
    Value::List durations;
    Value::List names;
    Value::List calls;
    std::map<std::string_view, std::int64_t> places;
    for (const Request& request : requests_) {
      times.push_back(text(request.at - origin_));
      if (sheet_.duration || (sheet_.time && sheet_.end)) durations.push_back(request.takes ? text(*request.takes) : Value());
      if (!sheet_.function) continue;
      const auto [place, fresh] = places.emplace(request.function, static_cast<std::int64_t>(names.size()));
      if (fresh) names.emplace_back(request.function);
      calls.emplace_back(place->second);
    }
    Value::Map out = *sheet_.options->map();
    out.emplace_back("read_as", fmt::format("{}: {}", file_name(), fmt::join(sheet_.notes, "; ")));
    for (const auto& [key, list] :
         {std::pair{"times", &times}, {"durations", &durations}, {"functions", &names}, {"calls", &calls}}) {
      if (!list->empty()) out.emplace_back(key, std::move(*list));
    }
    return out;
  }

  Sheet sheet_;
  Needed needed_;
  Reading decimal_{}, dates_{};
  std::int64_t unit_ = 0, duration_unit_ = 0;
  bool dated_ = false;  // the times are dates, clocks, or times since 1970
  std::string assumed_;
  std::vector<Request> requests_;
  Nanos origin_ = 0;  // the time of the file at which the run begins
};

}  // namespace
}  // namespace cells

namespace {

// Mistakes in "skip" and "speed" are reported when the scenario is loaded.
cells::Needed needed_part(const Value& options, std::optional<Duration> run) {
  const Result<Duration> skip = parse_duration(tree::text(options, "skip", "0s"));
  const Value& given = tree::at(options, "speed");
  const Result<Ratio> speed = parse_ratio(given.is_nil() ? "1" : given.text() != nullptr ? *given.text() : given.to_json());
  if (!skip || !speed || !run) return {};
  const cells::Nanos until = skip->ns + cells::Nanos{run->ns} * speed->billionths / Ratio::kOne;
  return {.from = *skip, .until = Duration{static_cast<std::int64_t>(std::min<cells::Nanos>(until, Duration::longest().ns))}};
}

Result<cells::Inlined> read_recording(std::string_view bytes, const Value& options, std::optional<Duration> run) {
  for (const char* key : {"durations", "functions", "calls", "read_as"}) {
    if (options.find(key) != nullptr) return Error{"", fmt::format(R"("{}" goes with "times", and not with a "file")", key)};
  }
  const Result<std::string> plain = is_compressed(bytes) ? decompressed(bytes, kMostText) : std::string(bytes);
  if (!plain) return plain.error();
  if (plain->starts_with("PK\x03\x04") || plain->starts_with("\xD0\xCF\x11\xE0"))
    return Error{"", "this is a workbook or an archive: save it as CSV"};
  const auto text = plain->starts_with(std::string(4, '\0')) ? *plain : as_utf8(*plain);
  if (!text) return text.error();
  auto records = cells::records_of(*text);
  if (!records) return records.error();
  auto sheet = cells::Sheet::of(*std::move(records), options);
  if (!sheet) return sheet.error();
  return cells::Reader(*std::move(sheet), needed_part(options, run)).read();
}

/// The readers of plain and of compressed files both name their limit, but neither knows what to do about it.
std::string with_advice(const std::string& mistake) {
  const std::string too_long = fmt::format("more than {} MiB", kMostText >> 20U);
  if (mistake.find(too_long) == std::string::npos) return mistake;
  return fmt::format(
      "its text has {}, the limit for arrivals: keep the header and the lines that the run replays, such as the first ones with "
      "`head -n 100000`, or one hour with `grep`",
      too_long);
}

void add_remark(Value& scenario, const std::string& remark) {
  const Value& remarks = tree::at(scenario, "remarks");
  if (!remarks.is_nil() && remarks.list() == nullptr) return;  // the scenario will be refused for that
  const Value::List& known = tree::items(remarks);
  if (std::ranges::find(known, Value(remark)) == known.end()) tree::append(scenario, "remarks", remark);
}

}  // namespace

Result<Value> arrivals_of_csv(std::string_view bytes, const Value& options) {
  auto read = read_recording(bytes, options, std::nullopt);
  if (!read) return read.error();
  return std::move(read->arrivals);
}

void faultline_inline_arrivals(Value& scenario, const std::string& path, const Value& options, const NamedFiles& files,
                               std::vector<Error>& errors) {
  const std::string file = tree::text(options, "file");
  const auto bytes = files.read(file);
  const Result<Duration> run = parse_duration(tree::text(scenario, "duration"));
  auto read = bytes ? read_recording(*bytes, options, run ? std::optional(*run) : std::nullopt) : Error{"", bytes.error().what};
  if (!read) {
    const Error& error = read.error();
    errors.push_back({files.path_of(file) + (error.where.empty() ? "" : ": ") + error.where, with_advice(error.what)});
    return;
  }
  tree::put(scenario, path, std::move(read->arrivals));
  if (!read->assumed.empty()) add_remark(scenario, read->assumed);
}

}  // namespace sim::cli
