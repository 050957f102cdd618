#include "tools/traces/documents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <string>
#include <string_view>

#include "sim/scenario/json.hpp"
#include "sim/scenario/lenient_json.hpp"

namespace sim::imports {

namespace {

constexpr std::size_t kLargestDocument = std::size_t{256} << 20U;

/// Finds the end of a value by its brackets. The parser judges what lies between them.
class Brackets {
 public:
  /// Whether this character ends the value.
  bool ends(char c) {
    if (quoted_) {
      quoted_ = escaped_ || c != '"';
      escaped_ = !escaped_ && c == '\\';
      return false;
    }
    quoted_ = c == '"';
    if (c == '{' || c == '[') ++depth_;
    return (c == '}' || c == ']') && --depth_ == 0;
  }
  bool inside() const { return depth_ > 0; }

 private:
  std::size_t depth_ = 0;
  bool quoted_ = false;
  bool escaped_ = false;
};

/// `line` is that of the text's beginning.
std::optional<Error> take_text(std::string_view text, std::size_t line,
                               const std::function<std::optional<Error>(const Value&)>& take) {
  const auto value = parse_json(text);
  std::optional<Error> error = value ? take(*value) : value.error();
  if (!error || line == 1) return error;
  std::string& where = error->where;
  std::size_t within = 1;
  if (where.starts_with("line ")) {
    const char* rest = std::from_chars(where.data() + 5, where.data() + where.size(), within).ptr;
    where = fmt::format("line {}{}", line + within - 1, rest);
  } else {
    where = fmt::format("line {}{}{}", line, where.empty() ? "" : ": ", where);
  }
  return error;
}

}  // namespace

std::optional<Error> read_documents(cli::InputFile& file, const std::function<std::optional<Error>(const Value&)>& take,
                                    std::string_view head) {
  std::string buffer(std::size_t{1} << 20U, '\0');
  std::string text;
  std::size_t line = 1;
  Brackets brackets;
  for (bool first = true;; first = false) {
    std::string_view piece =
        first && !head.empty() ? head : std::string_view(buffer.data(), file.read(buffer.data(), buffer.size()));
    if (piece.empty()) break;
    if (first && (piece.starts_with("\xFF\xFE") || piece.starts_with("\xFE\xFF"))) {  // UTF-16, as PowerShell redirects
      const auto value = parse_lenient_json(std::string(piece) + file.rest());
      if (!file.error().empty()) break;
      return value ? take(*value) : Error{value.error().where, value.error().what + "; it is in UTF-16: save it as UTF-8"};
    }
    if (first && piece.starts_with("\xEF\xBB\xBF")) piece.remove_prefix(3);
    for (const char c : piece) {
      if (!brackets.inside() && c != '{' && c != '[') {
        line += c == '\n' ? 1 : 0;
        if (std::isspace(static_cast<unsigned char>(c)) != 0) continue;
        return Error{fmt::format("line {}", line), "it is not JSON: expected traces of OpenTelemetry, Jaeger or Zipkin"};
      }
      text += c;
      if (!brackets.ends(c)) continue;
      if (auto error = take_text(text, line, take)) return error;
      line += static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
      text.clear();
    }
    if (text.size() > kLargestDocument)
      return Error{fmt::format("line {}", line), "one JSON value has more than 256 MiB: split it, or write one request a line"};
  }
  if (!file.error().empty()) return Error{"", "cannot read it: " + file.error()};
  return text.empty() ? std::nullopt : take_text(text, line, take);
}

}  // namespace sim::imports
