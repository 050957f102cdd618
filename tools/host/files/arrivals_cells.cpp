#include "tools/host/files/arrivals_cells.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

namespace sim::cli::cells {

namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr auto kNowhere = std::string_view::npos;

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_upper(char c) { return c >= 'A' && c <= 'Z'; }
bool is_lower(char c) { return c >= 'a' && c <= 'z'; }
char to_lower(char c) { return is_upper(c) ? static_cast<char>(c - 'A' + 'a') : c; }

/// Without the spaces around it. Spaces that do not break become ordinary ones.
std::string tidied(std::string cell) {
  for (const std::string_view space : {"\xC2\xA0", "\xE2\x80\xAF", "\xE2\x80\x89"}) {
    for (std::size_t at = cell.find(space); at != kNowhere; at = cell.find(space, at)) cell.replace(at, space.size(), 1, ' ');
  }
  cell.erase(cell.find_last_not_of(" \t") + 1);
  return cell.erase(0, cell.find_first_not_of(" \t'"));  // a spreadsheet marks text with an apostrophe
}

/// RFC 4180, with any line break. It stops after `most` rows.
Result<std::vector<Row>> split_rows(std::string_view text, char separator, std::size_t most) {
  std::vector<Row> rows;
  Row row{.line = 1, .cells = {}};
  std::string cell;
  std::size_t line = 1;
  bool quoted = false;
  for (std::size_t at = 0; at <= text.size() && rows.size() < most; ++at) {
    const char c = at < text.size() ? text[at] : '\n';
    const char next = at + 1 < text.size() ? text[at + 1] : '\0';
    if (c == '\r' && next == '\n') continue;
    const bool breaks = c == '\n' || c == '\r';
    line += breaks ? 1 : 0;
    if (c == '"' && quoted && next == '"') {
      cell += text[at++];
    } else if (c == '"' && (quoted || cell.find_first_not_of(" =") == kNowhere)) {
      if (!quoted) cell.clear();
      quoted = !quoted;
    } else if (quoted || (c != separator && !breaks)) {
      cell += c;
    } else {
      row.cells.push_back(tidied(std::exchange(cell, {})));
      if (!breaks) continue;
      while (!row.cells.empty() && row.cells.back().empty()) row.cells.pop_back();
      if (!row.cells.empty() && !row[0].starts_with("# ") && row[0] != "#") rows.push_back(std::move(row));
      row = {.line = line, .cells = {}};
    }
  }
  if (quoted) return Error{"line " + std::to_string(row.line), "a quotation mark is never closed"};
  return rows;
}

// The comma comes last, because it also stands inside numbers.
char separator_of(std::string_view text) {
  for (const char separator : {'\t', ';', '|'}) {
    const auto rows = split_rows(text, separator, 200);
    if (!rows) continue;
    const auto split = std::count_if(rows->begin(), rows->end(), [](const Row& row) { return row.cells.size() > 1; });
    const std::size_t marks = static_cast<std::size_t>(std::count(text.begin(), text.end(), separator));
    const bool ends_rows = split == 0 && marks >= rows->size();  // one column, and empty ones
    if (static_cast<std::size_t>(split) * 2 > rows->size() || ends_rows) return separator;
  }
  return ',';
}

/// Takes the characters at the beginning of `text` that are in `set`.
std::string_view take_all(std::string_view& text, std::string_view set) {
  const std::string_view out = text.substr(0, text.find_first_not_of(set));
  text.remove_prefix(out.size());
  return out;
}

bool take_one(std::string_view& text, std::string_view set) {
  const bool found = !text.empty() && set.find(text.front()) != kNowhere;
  if (found) text.remove_prefix(1);
  return found;
}

/// The value of at most the first nine digits.
std::int64_t small_number(std::string_view digits) {
  std::int64_t n = 0;
  for (const char c : digits.substr(0, 9)) n = n * 10 + (c - '0');
  return n;
}

/// Takes h:m, h:m:s or m:s.f. Hours may exceed a day, as in a duration.
std::optional<Nanos> take_clock(std::string_view& text) {
  Nanos seconds = small_number(take_all(text, kDigits));
  int parts = 1;
  for (; parts < 3 && take_one(text, ":"); ++parts) {
    const std::string_view digits = take_all(text, kDigits);
    if (digits.size() != 2 || small_number(digits) > 60) return std::nullopt;
    seconds = seconds * 60 + small_number(digits);
  }
  if (text.size() < 2 || !is_digit(text[1]) || !take_one(text, ".,")) return seconds * (parts == 2 ? 60 : 1) * kSecond;
  return seconds * kSecond + small_number(std::string(take_all(text, kDigits)).append(9, '0'));
}

/// Applies what may follow a clock: AM or PM, and a zone.
bool take_zone(std::string_view& text, Nanos& clock) {
  constexpr Nanos kHalfDay = kDay / 2;
  take_all(text, " ");
  if (text.starts_with("am") || text.starts_with("pm")) {
    clock = clock % kHalfDay + (text.front() == 'p' ? kHalfDay : 0);
    text.remove_prefix(2);
    take_all(text, " ");
  }
  if (text.starts_with("utc") || text.starts_with("gmt")) text.remove_prefix(3);
  take_one(text, "z");
  const int sign = text.starts_with('-') ? -1 : 1;
  if (!take_one(text, "+-")) return true;
  std::string digits(take_all(text, "0123456789:"));
  std::erase(digits, ':');
  const std::int64_t offset = small_number(digits) * (digits.size() <= 2 ? 100 : 1);
  clock -= Nanos{sign} * (offset / 100 * 60 + offset % 100) * 60 * kSecond;
  return !digits.empty() && digits.size() <= 4;
}

/// The place of the word among names of three letters, from 1. 0: it begins with none of them.
std::int64_t place_among(std::string_view word, std::string_view names) {
  for (std::size_t at = 0; at < names.size(); at += 4) {
    if (word.starts_with(names.substr(at, 3))) return static_cast<std::int64_t>(at / 4 + 1);
  }
  return 0;
}

/// `numbers`: those of the date. `out.month` is set if the text has named it.
bool fill_date(const std::vector<std::string_view>& numbers, bool dotted, Moment& out) {
  if (numbers.size() != (out.month == 0 ? 3U : 2U)) return false;
  const bool year_first = numbers.front().size() == 4;
  const std::string_view year = year_first ? numbers.front() : numbers.back();
  if (year.size() != 2 && year.size() != 4) return false;
  out.year = small_number(year) + (year.size() == 2 ? 2000 : 0);
  out.day = small_number(year_first ? numbers.back() : numbers.front());
  out.swappable = out.month == 0 && !year_first && !dotted;
  if (out.month == 0) out.month = small_number(numbers[1]);
  return out.year > 0 && out.day <= 31 && out.month <= 31;
}

}  // namespace

Result<Table> table_of(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  if (text.ends_with('\x1A')) text.remove_suffix(1);
  const bool declared = text.size() > 4 && text.starts_with("sep=");  // Excel's first line
  const char separator = declared ? text[4] : separator_of(text);
  auto rows = split_rows(text, separator, kNowhere);
  if (!rows) return rows.error();
  if (declared) rows->erase(rows->begin());
  return Table{separator, *std::move(rows)};
}

std::vector<std::string> words_of(std::string_view text) {
  std::vector<std::string> out;
  char last = ' ';
  const auto in_word = [](char c) { return is_digit(c) || is_upper(c) || is_lower(c) || static_cast<unsigned char>(c) > 127; };
  for (const char c : text) {
    if (in_word(c) && (!in_word(last) || (is_lower(last) && is_upper(c)))) out.emplace_back();
    if (in_word(c)) out.back() += to_lower(c);
    last = c;
  }
  return out;
}

std::int64_t unit_named(std::string_view word) {
  constexpr std::array<std::pair<std::string_view, std::int64_t>, 7> kUnits{{
      {" ns nanos nanosecond nanoseconds ", 1},
      {" us \xC2\xB5s \xCE\xBCs usec micros microsecond microseconds ", 1'000},
      {" ms msec millis millisecond milliseconds ", 1'000'000},
      {" s sec secs second seconds ", kSecond},
      {" min mins minute minutes ", 60 * kSecond},
      {" h hour hours ", 3600 * kSecond},
      {" d day days ", kDay},
  }};
  const std::string padded = " " + std::string(word) + " ";
  for (const auto& [names, length] : kUnits) {
    if (names.find(padded) != kNowhere) return length;
  }
  return 0;
}

std::optional<Number> Number::of(std::string_view text) {
  Number out;
  out.negative = text.starts_with('-');
  take_one(text, "+-");
  for (;;) {
    out.digits += take_all(text, "0123456789.,");
    const bool group =
        text.size() > 3 && (text[0] == ' ' || text[0] == '\'') && is_digit(text[1]) && is_digit(text[2]) && is_digit(text[3]);
    if (!group) break;
    text.remove_prefix(1);
  }
  if (out.digits.find_first_of(kDigits) == kNowhere) return std::nullopt;
  if (take_one(text, "eE")) {
    const int sign = text.starts_with('-') ? -1 : 1;
    take_one(text, "+-");
    const std::string_view power = take_all(text, kDigits);
    if (power.empty() || power.size() > 3) return std::nullopt;
    out.exponent = sign * static_cast<int>(small_number(power));
  }
  take_all(text, " ");
  out.unit = text.empty() ? 0 : unit_named(text);
  const bool readable = out.value(Reading::first, 1) || out.value(Reading::second, 1);
  if (!readable || (!text.empty() && out.unit == 0)) return std::nullopt;
  return out;
}

Reading Number::mark() const {
  const std::size_t first = digits.find_first_of(".,");
  if (first == kNowhere) return Reading::any;
  const std::size_t last = digits.find_last_of(".,");
  const bool groups = first != last && digits[first] == digits[last];
  const bool may_group =
      first == last && first >= 1 && first <= 3 && digits[0] != '0' && digits.size() - last == 4 && exponent == 0;
  if (may_group) return Reading::open;
  return (digits[last] == '.') != groups ? Reading::first : Reading::second;
}

std::optional<Nanos> Number::value(Reading decimal, std::int64_t usual_unit) const {
  constexpr Nanos kMostDigits = Nanos{kSecond} * kSecond * 10'000;
  constexpr Nanos kMost = kMostDigits * kSecond;
  const char mark = decimal == Reading::second ? ',' : '.';
  Nanos n = 0;
  int power = exponent;
  bool fraction = false;
  for (std::size_t at = 0; at < digits.size(); ++at) {
    if (is_digit(digits[at])) {
      const bool counts = n < kMostDigits;
      if (counts) n = n * 10 + (digits[at] - '0');
      power += (counts ? 0 : 1) - (fraction ? 1 : 0);
      continue;
    }
    const bool three_follow = std::min(digits.find_first_of(".,", at + 1), digits.size()) == at + 4;
    if (fraction || (digits[at] != mark && !three_follow)) return std::nullopt;
    fraction = digits[at] == mark;
  }
  n *= unit != 0 ? unit : usual_unit;
  for (; power < 0; ++power) n = (n + (power == -1 ? 5 : 0)) / 10;
  for (; power > 0 && n < kMost; --power) n *= 10;
  if (n >= kMost) return std::nullopt;
  return negative ? -n : n;
}

std::optional<Moment> Moment::of(std::string_view text) {
  std::string lower(text);
  std::transform(lower.begin(), lower.end(), lower.begin(), to_lower);
  text = lower;
  Moment out;
  std::vector<std::string_view> numbers;
  bool timed = false;
  bool dotted = false;
  for (take_all(text, " ["); !text.empty(); take_all(text, " ,./:-_]")) {
    const std::size_t length = std::min(text.find_first_not_of(kDigits), text.size());
    const bool year_of_log = length == 4 && !numbers.empty();  // 16/Nov/2023:18:17:03
    if (length == 0) {
      const std::string_view word = take_all(text, "abcdefghijklmnopqrstuvwxyz");
      const std::int64_t month = place_among(word, "jan feb mar apr may jun jul aug sep oct nov dec");
      if (month != 0) out.month = month;
      if (month == 0 && place_among(word, "mon tue wed thu fri sat sun") == 0 && word != "t" && word != "at") return std::nullopt;
    } else if (text.substr(length).starts_with(':') && !year_of_log) {
      const auto time = take_clock(text);
      out.clock = time.value_or(0);
      if (!time || std::exchange(timed, true) || !take_zone(text, out.clock)) return std::nullopt;
    } else {
      numbers.push_back(take_all(text, kDigits));
      dotted = dotted || text.starts_with('.');
    }
  }
  if (numbers.empty() && out.month == 0 ? !timed : !fill_date(numbers, dotted, out)) return std::nullopt;
  return out;
}

Reading Moment::order() const {
  if (!swappable || day == month) return Reading::any;
  return day > 12 ? Reading::first : month > 12 ? Reading::second : Reading::open;
}

std::optional<Nanos> Moment::value(Reading dates) const {
  if (year == 0) return clock;
  const bool swapped = swappable && dates == Reading::second;
  const std::chrono::year_month_day date(std::chrono::year(static_cast<int>(year)),
                                         std::chrono::month(static_cast<unsigned>(swapped ? day : month)),
                                         std::chrono::day(static_cast<unsigned>(swapped ? month : day)));
  if (!date.ok()) return std::nullopt;
  return Nanos{std::chrono::sys_days(date).time_since_epoch().count()} * kDay + clock;
}

}  // namespace sim::cli::cells
