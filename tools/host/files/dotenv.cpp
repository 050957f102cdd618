// The odd cases follow the packages `dotenv` and `template` of compose-go. tests/variables/compare.py holds them against Compose.
#include "tools/host/files/dotenv.hpp"

#include <algorithm>
#include <cctype>
#include <optional>

#include "sim/core/utf8.hpp"

namespace sim::dotenv {

namespace {

constexpr std::size_t kNone = std::string_view::npos;
constexpr int kMaxNesting = 64;
constexpr std::size_t kMaxErrors = 20;
constexpr std::string_view kBlanks = " \t\v\f\r";
constexpr std::string_view kNoBreakSpace = "\xC2\xA0";

std::string_view trim_left(std::string_view text) {
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
    if (!text.starts_with(kNoBreakSpace)) return text;
    text.remove_prefix(kNoBreakSpace.size());
  }
}

std::string_view trim_right(std::string_view text) {
  while (true) {
    text = text.substr(0, text.find_last_not_of(kBlanks) + 1);
    if (!text.ends_with(kNoBreakSpace)) return text;
    text.remove_suffix(kNoBreakSpace.size());
  }
}

// ---- interpolation --------------------------------------------------------------------------------------------------

std::string_view leading_name(std::string_view text) {
  const auto in_name = [](unsigned char c) { return c == '_' || std::isalnum(c) != 0; };
  if (text.empty() || std::isdigit(static_cast<unsigned char>(text[0])) != 0) return {};
  return {text.begin(), std::ranges::find_if_not(text, in_name)};
}

/// Of a text that begins with `{`. Compose overlooks the character after each `{`, and falls back on the last `}` of the line.
std::size_t closing_brace(std::string_view text) {
  int open = 0;
  for (std::size_t i = 0; i < text.size() && text[i] != '\n'; ++i) {
    if (text[i] == '}') --open;
    if (text[i] == '}' && open == 0) return i;
    if (text[i] != '{') continue;
    ++open;
    if (text.substr(i + 1, 1) != "\n") ++i;
  }
  return text.rfind('}', text.find('\n'));
}

Result<std::string> expand(std::string_view text, Scope& scope, int depth);

/// Of what stands between `${` and `}`.
Result<std::string> substitute(std::string_view inner, Scope& scope, int depth) {
  const std::string name(leading_name(inner));
  std::string_view rest = inner.substr(name.size());
  const bool is_plain = rest.empty();
  const bool empty_is_unset = rest.starts_with(':');
  if (empty_is_unset) rest.remove_prefix(1);
  if (name.empty() || (!is_plain && rest.find_first_of("-+?") != 0))
    return Error{"", "expected a variable such as ${NAME} or ${NAME:-default}"};
  const std::string* value = scope.find(name);
  const bool is_set = value != nullptr && !(empty_is_unset && value->empty());
  if (rest.starts_with('+')) return is_set ? expand(rest.substr(1), scope, depth + 1) : std::string();
  if (is_set) return scope.spell == nullptr ? *value : scope.spell(name, *value);
  if (rest.starts_with('-')) return expand(rest.substr(1), scope, depth + 1);
  if (rest.starts_with('?') && scope.enforces_required)
    return Error{"", "it needs the variable " + name + ": set it in the file .env beside the compose file"};
  scope.unset.insert(name);
  return std::string();
}

Result<std::string> expand(std::string_view text, Scope& scope, int depth) {
  if (depth > kMaxNesting) return Error{"", "variables are nested more than 64 deep"};
  std::string out;
  while (!text.empty() && std::max(text.size(), out.size()) <= kMaxValue) {
    const char c = text.front();
    text.remove_prefix(1);
    const bool is_braced = text.starts_with('{');
    if (c != '$' || (!is_braced && leading_name(text).empty())) {
      out += c;
      if (c == '$' && text.starts_with('$')) text.remove_prefix(1);
      continue;
    }
    const std::size_t last = is_braced ? closing_brace(text) : leading_name(text).size() - 1;
    if (last == kNone) return Error{"", "a variable lacks its }; a dollar sign is written $$"};
    const auto value = substitute(is_braced ? text.substr(1, last - 1) : text.substr(0, last + 1), scope, depth);
    if (!value) return value.error();
    out += *value;
    text.remove_prefix(last + 1);
  }
  if (std::max(text.size(), out.size()) > kMaxValue) return Error{"", "a value has at most 128 KiB"};
  return out;
}

// ---- files ----------------------------------------------------------------------------------------------------------

/// `text` follows a backslash within double quotes. Returns how many of its characters belong to the escape.
std::size_t append_escape(std::string& out, std::string_view text) {
  constexpr std::string_view kLetters = "abfnrtv\\\"";
  constexpr std::string_view kMeanings = "\a\b\f\n\r\t\v\\\"";
  const std::string digits(text.substr(1, 3));
  if (text[0] == '0' && digits.size() == 3 && digits[0] <= '3' && digits.find_first_not_of("01234567") == kNone) {
    exports::append_code(out, static_cast<char32_t>(std::stoi(digits, nullptr, 8)));
    return 4;
  }
  if (const std::size_t known = kLetters.find(text[0]); known != kNone) {
    out += kMeanings[known];
  } else {
    out += text[0] == '$' ? '$' : '\\';
    if (text[0] != '0') out += text[0];
  }
  return 1;
}

struct Assignment {
  std::string name;
  std::optional<std::string> value;  // nothing: it has that of the scope
};

/// Leaves the line break.
std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(line.size());
  return line;
}

Result<std::string> take_value(std::string_view& text, Scope& scope) {
  if (!text.starts_with('"') && !text.starts_with('\'')) {
    const std::string_view line = take_line(text);
    return interpolate(trim_right(line.substr(0, line.find(" #"))), scope);
  }
  const char quote = text.front();
  std::string value;
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == quote) {
      text.remove_prefix(i + 1);
      return quote == '"' ? interpolate(value, scope) : value;
    }
    if (text[i] != '\\' || i + 1 == text.size()) {
      value += text[i];
    } else if (quote == '"') {
      i += append_escape(value, text.substr(i + 1));
    } else {
      ++i;
      if (text[i] != quote) value += '\\';
      value += text[i];
    }
  }
  return Error{"", "a quote is not closed"};
}

bool fits_name(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 0x80 || std::isalnum(byte) != 0 || std::string_view("_.-[]\t\v\f\r").find(c) != kNone;
}

Result<Assignment> take_assignment(std::string_view& text, Scope& scope) {
  constexpr std::string_view kExport = "export";
  if (text.starts_with(kExport) && text.substr(kExport.size(), 1).find_first_of(" \t\f\r\n") == 0)
    text = trim_left(text.substr(kExport.size()));
  const std::size_t end = text.find_first_of("=:\n");
  const std::string name(trim_right(text.substr(0, end)));
  if (!std::ranges::all_of(name, fits_name))
    return Error{"", "expected NAME=value, with only letters, digits and _.-[] in the name"};
  if (end == kNone) return Assignment{.name = "", .value = std::string(take_line(text))};
  text.remove_prefix(end);
  if (text.starts_with('\n')) return Assignment{.name = name, .value = std::nullopt};
  text = trim_left(text.substr(1));
  auto value = take_value(text, scope);
  if (!value) return value.error();
  return Assignment{.name = name, .value = *std::move(value)};
}

Result<Assignment> take_raw_assignment(std::string_view& text) {
  std::string_view line = take_line(text);
  if (line.ends_with('\r')) line.remove_suffix(1);
  const std::string name(line.substr(0, line.find('=')));
  if (name.empty() || name.find_first_of(" \t}") != kNone)
    return Error{"", "expected NAME=value, without a blank or } in the name"};
  // A reference such as ${env_file:NAME#1/2} means a piece of NAME.
  if (name.contains('#') && name.contains('/')) return Error{"", "expected NAME=value, without both # and / in the name"};
  if (name == line) return Assignment{.name = name, .value = std::nullopt};
  return Assignment{.name = name, .value = std::string(line.substr(name.size() + 1))};
}

/// False: the file has ended.
bool skip_to_assignment(std::string_view& text) {
  while (true) {
    text = trim_left(text);
    if (text.starts_with('#')) take_line(text);
    if (!text.starts_with('\n')) return !text.empty();
    text.remove_prefix(1);
  }
}

}  // namespace

const std::string* Scope::find(const std::string& name) {
  consulted.insert(name);
  for (const Variables* layer : layers) {
    if (const auto found = layer->find(name); found != layer->end()) return &found->second;
  }
  return nullptr;
}

Result<std::string> interpolate(std::string_view text, Scope& scope) { return expand(text, scope, 0); }

std::vector<Error> parse(std::string_view text, Format format, Scope& scope, Variables& into) {
  if (text.size() > kMaxFile) return {{"line 1", "a file of variables has at most 1 MiB"}};
  if (text.find('\0') != kNone) return {{"line 1", "it has zero bytes, as UTF-16 does: save it as UTF-8"}};
  if (text.find('\n') == kNone && trim_right(text).find('\r') != kNone)
    return {{"line 1", "its lines end with CR alone: save it with LF"}};
  std::vector<Error> errors;
  std::size_t bytes = 0;
  scope.layers.push_back(&into);
  std::string_view rest = text.substr(text.starts_with("\xEF\xBB\xBF") ? 3 : 0);
  while (errors.size() < kMaxErrors && bytes <= kMaxFile && skip_to_assignment(rest)) {
    const std::string_view before = text.substr(0, text.size() - rest.size());
    const auto refuse = [&](const std::string& why) {
      errors.push_back({"line " + std::to_string(std::ranges::count(before, '\n') + 1), why});
    };
    const auto assignment = format == Format::raw ? take_raw_assignment(rest) : take_assignment(rest, scope);
    if (!assignment) {
      refuse(assignment.error().what);
      take_line(rest);
      continue;
    }
    const std::string* value = assignment->value ? &*assignment->value : scope.find(assignment->name);
    if (value == nullptr) {
      scope.unset.insert(assignment->name);
      continue;
    }
    bytes += value->size();
    if (value->size() > kMaxValue || bytes > kMaxFile) refuse("a value has at most 128 KiB, and all values of a file 1 MiB");
    into[assignment->name] = *value;
  }
  scope.layers.pop_back();
  return errors;
}

}  // namespace sim::dotenv
