#include "tools/host/files/arrivals_formats.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"

namespace sim::cli::cells {

namespace {

constexpr std::string_view kBlank = " \t\r\n";
/// The first lines of a file decide its format.
constexpr std::size_t kSampleLines = 50;
constexpr std::size_t kMostCells = 50'000'000;

/// The cells of one record, by name.
using Fields = std::vector<std::pair<std::string, std::string>>;

struct Line {
  std::size_t number = 0;
  std::string_view text;
};

std::vector<Line> filled_lines(std::string_view text) {
  std::vector<Line> out;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const std::size_t first = line.find_first_not_of(kBlank);
    if (first != std::string_view::npos) out.push_back({number, line.substr(first, line.find_last_not_of(kBlank) + 1 - first)});
  }
  return out;
}

/// Makes a table with a column for each name that any record has.
class TableMaker {
 public:
  std::optional<Error> add(std::size_t line, Fields&& fields) {
    Row row{.line = line, .cells = {}};
    for (auto& [name, cell] : fields) {
      if (cell.empty()) continue;
      const std::size_t column = columns_.try_emplace(name, columns_.size()).first->second;
      row.cells.resize(std::max(row.cells.size(), column + 1));
      row.cells[column] = std::move(cell);
      if (columns_.size() > kMostColumns)
        return Error{fmt::format("line {}", line), fmt::format("the records have more than {} different names", kMostColumns)};
    }
    cells_ += row.cells.size();
    if (cells_ > kMostCells) return Error{fmt::format("line {}", line), fmt::format("it has more than {} cells", kMostCells)};
    rows_.push_back(std::move(row));
    return {};
  }

  /// A nested member is known by its own name, unless another has that too.
  Table finish() && {
    const auto own_name = [](const std::string& path) { return path.substr(path.rfind('.') + 1); };
    std::map<std::string, std::size_t> uses;
    for (const auto& [path, column] : columns_) ++uses[own_name(path)];
    Row& header = rows_.front();
    header.cells.resize(columns_.size());
    for (const auto& [path, column] : columns_) header.cells[column] = uses[own_name(path)] == 1 ? own_name(path) : path;
    return {.separator = ',', .rows = std::move(rows_)};
  }

 private:
  std::map<std::string, std::size_t> columns_;
  std::vector<Row> rows_{Row{.line = 1, .cells = {}}};
  std::size_t cells_ = 0;
};

/// A table of the lines in which `fields_of` finds a record. Servers write other messages into the same stream.
template <class FieldsOf>
Result<Records> records_in_lines(Format format, const std::vector<Line>& lines, FieldsOf fields_of) {
  TableMaker maker;
  std::vector<std::size_t> others;
  for (const Line& line : lines) {
    std::optional<Fields> fields = fields_of(line.text);
    if (!fields) {
      others.push_back(line.number);
    } else if (auto wrong = maker.add(line.number, *std::move(fields))) {
      return *std::move(wrong);
    }
  }
  Records out{.format = format, .table = std::move(maker).finish()};
  if (!others.empty())
    out.notes.push_back(fmt::format("lines of another form are left out: {}, first line {}", others.size(), others.front()));
  return out;
}

template <class FieldsOf>
bool is_common(const std::vector<Line>& lines, FieldsOf fields_of) {
  const auto end = lines.begin() + static_cast<std::ptrdiff_t>(std::min(lines.size(), kSampleLines));
  const auto fitting = std::count_if(lines.begin(), end, [&](const Line& line) { return fields_of(line.text).has_value(); });
  return fitting * 2 > end - lines.begin();
}

// ---- access logs ----------------------------------------------------------------------------------------------------

/// Takes a word, or a text in quotation marks, in which servers escape these with a backslash.
std::string take_log_field(std::string_view& text) {
  std::string out;
  bool quoted = false;
  for (; !text.empty() && (quoted || text.front() != ' '); text.remove_prefix(1)) {
    if (text.front() == '\\' && text.size() > 1) {
      text.remove_prefix(1);
      out += text.front();
    } else if (text.front() == '"') {
      quoted = !quoted;
    } else {
      out += text.front();
    }
  }
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return out;
}

/// Whether the text before a log's date makes the line a row of a table. A list of forwarded addresses has ", " in it.
bool has_separators(std::string_view prefix) {
  for (std::size_t at = prefix.find(','); at != std::string_view::npos; at = prefix.find(',', at + 1)) {
    if (!prefix.substr(at).starts_with(", ")) return true;
  }
  return prefix.find_first_of("\"\t;") != std::string_view::npos;
}

/// The Common Log Format and its extensions: a date in brackets, and later the request in quotation marks.
std::optional<Fields> fields_of_log(std::string_view line) {
  const std::size_t quote = line.find('"');
  if (quote == std::string_view::npos) return std::nullopt;
  const std::size_t close = line.rfind("] ", quote);
  const std::size_t open = close == std::string_view::npos ? close : line.rfind('[', close);
  if (open == std::string_view::npos || has_separators(line.substr(0, open))) return std::nullopt;
  const std::string_view date = line.substr(open + 1, close - open - 1);
  if (const auto moment = Moment::of(date); !moment || moment->year == 0) return std::nullopt;
  std::string_view rest = line.substr(quote);
  Fields out{{"time", std::string(date)}, {"request", take_log_field(rest)}};
  for (std::size_t place = 1; !rest.empty(); ++place) {
    const std::string_view name = rest.substr(0, rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz_"));
    const bool named = !name.empty() && name != "time" && name != "request" && rest.substr(name.size()).starts_with('=');
    if (named) rest.remove_prefix(name.size() + 1);
    out.emplace_back(named ? std::string(name) : place == 1 ? "status" : fmt::format("field {}", place), take_log_field(rest));
  }
  return out;
}

// ---- JSON -----------------------------------------------------------------------------------------------------------

std::string cell_of(const Value& value) { return value.text() != nullptr ? *value.text() : value.is_nil() ? "" : value.to_json(); }

void flatten(const Value::Map& object, const std::string& prefix, Fields& into) {
  for (const auto& [key, member] : object) {
    if (member.map() != nullptr) {
      flatten(*member.map(), prefix + key + ".", into);
    } else if (member.list() == nullptr) {
      into.emplace_back(prefix + key, cell_of(member));
    }
  }
}

Fields fields_of_object(const Value& object) {
  Fields out;
  flatten(tree::members(object), "", out);
  return out;
}

std::optional<Fields> fields_of_json(std::string_view line) {
  if (!line.starts_with('{')) return std::nullopt;
  const Result<Value> object = parse_json(line);
  return object ? std::optional(fields_of_object(*object)) : std::nullopt;
}

/// A list of objects, or the matrix that Prometheus' query_range returns. The place of a record stands for its line.
Result<Records> records_in_document(const Value& document) {
  std::vector<Fields> records;
  for (const Value& object : tree::items(document)) records.push_back(fields_of_object(object));
  for (const Value& series : tree::items(document, "data/result")) {
    for (const Value& sample : tree::items(series, "values")) {
      Fields& fields = records.emplace_back(fields_of_object(tree::at(series, "metric")));
      fields.emplace_back("time", cell_of(tree::at(sample, "0")));
      fields.emplace_back("value", cell_of(tree::at(sample, "1")));
    }
  }
  if (records.empty()) records.push_back(fields_of_object(document));
  TableMaker maker;
  for (std::size_t place = 0; place < records.size(); ++place) {
    if (auto wrong = maker.add(place + 1, std::move(records[place]))) return *std::move(wrong);
  }
  return Records{.format = Format::json, .table = std::move(maker).finish()};
}

bool begins_as_json(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kBlank), text.size()));
  if (!text.starts_with('[')) return text.starts_with('{');
  const std::size_t next = text.find_first_not_of(kBlank, 1);
  return next != std::string_view::npos && text[next] == '{';
}

}  // namespace

Result<Records> records_of(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  // A log that was emptied while its server wrote to it begins with a hole.
  text.remove_prefix(std::min(text.find_first_not_of('\0'), text.size()));
  const std::vector<Line> lines = filled_lines(text);
  if (lines.size() > 1 && is_common(lines, fields_of_json)) return records_in_lines(Format::json, lines, fields_of_json);
  if (is_common(lines, fields_of_log)) return records_in_lines(Format::access_log, lines, fields_of_log);
  if (begins_as_json(text)) {
    const Result<Value> document = parse_json(text);
    if (document) return records_in_document(*document);
    if (fields_of_json(lines.front().text)) return records_in_lines(Format::json, lines, fields_of_json);
    // Otherwise it may be a table whose first cell is a query, such as {job="web"}.
    if (lines.front().text.find('=') == std::string_view::npos) return document.error();
  }
  auto table = table_of(text);
  if (!table) return table.error();
  return Records{.format = Format::csv, .table = *std::move(table)};
}

}  // namespace sim::cli::cells
