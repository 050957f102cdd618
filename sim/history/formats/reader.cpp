#include "sim/history/formats/reader.hpp"

#include <algorithm>
#include <charconv>
#include <vector>

#include "sim/core/json_number.hpp"
#include "sim/history/values.hpp"

namespace sim::check::formats {

namespace {

bool is_digit(char c) { return c >= '0' && c <= '9'; }

bool is_blank(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }

bool ends_token(char c) {
  return is_blank(c) || c == ',' || c == ';' || c == '"' || c == '(' || c == ')' || c == '[' || c == ']' || c == '{' || c == '}';
}

void append_utf8(std::string& out, std::uint32_t code) {
  const auto byte = [&](std::uint32_t bits) { out += static_cast<char>(static_cast<unsigned char>(bits)); };
  if (code < 0x80) {
    byte(code);
  } else if (code < 0x800) {
    byte(0xC0 | (code >> 6));
    byte(0x80 | (code & 0x3F));
  } else if (code < 0x10000) {
    byte(0xE0 | (code >> 12));
    byte(0x80 | ((code >> 6) & 0x3F));
    byte(0x80 | (code & 0x3F));
  } else {
    byte(0xF0 | (code >> 18));
    byte(0x80 | ((code >> 12) & 0x3F));
    byte(0x80 | ((code >> 6) & 0x3F));
    byte(0x80 | (code & 0x3F));
  }
}

// Whether the text is a JSON number. from_chars accepts more than that.
bool is_json_number(std::string_view t) {
  std::size_t i = 0;
  const auto digits = [&] {
    const std::size_t start = i;
    while (i < t.size() && is_digit(t[i])) ++i;
    return i > start;
  };
  if (i < t.size() && t[i] == '-') ++i;
  if (i < t.size() && t[i] == '0') {
    ++i;
  } else if (!digits()) {
    return false;
  }
  if (i < t.size() && t[i] == '.') {
    ++i;
    if (!digits()) return false;
  }
  if (i < t.size() && (t[i] == 'e' || t[i] == 'E')) {
    ++i;
    if (i < t.size() && (t[i] == '+' || t[i] == '-')) ++i;
    if (!digits()) return false;
  }
  return i == t.size();
}

// Whether Clojure prints a number like this that JSON does not have: a fraction (1/2), or the address of an object (0x1f).
bool is_clojure_number(std::string_view t) {
  const auto all = [](std::string_view part, auto fits) { return !part.empty() && std::all_of(part.begin(), part.end(), fits); };
  if (t.starts_with('-')) t.remove_prefix(1);
  if (t.starts_with("0x"))
    return all(t.substr(2), [](char c) { return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); });
  const std::size_t line = t.find('/');
  return line != std::string_view::npos && all(t.substr(0, line), is_digit) && all(t.substr(line + 1), is_digit);
}

// A decimal of Clojure without its M, in one spelling for each number: 1.50, 1.5 and 15e-1 are the text "1.5M", and 2.0 is 2.
Value exact_decimal(std::string_view t) {
  constexpr std::int32_t kMostZeros = 1000;
  const std::size_t e = std::min(t.find_first_of("eE"), t.size());
  std::int32_t exponent = 0;
  if (e < t.size()) {
    const auto problem = std::from_chars(t.data() + e + (t[e + 1] == '+' ? 2 : 1), t.data() + t.size(), exponent).ec;
    if (problem != std::errc() || exponent > kMostZeros || exponent < -kMostZeros) return Value(std::string(t) + "M");
  }
  const std::size_t sign = t.starts_with('-') ? 1 : 0;
  std::string digits(t.substr(sign, e - sign));
  const std::size_t dot = std::min(digits.find('.'), digits.size());
  digits.erase(dot, 1);
  const std::string zeros(static_cast<std::size_t>(std::max(exponent, -exponent)), '0');
  digits = exponent < 0 ? zeros + digits : digits + zeros;
  const std::size_t point = exponent < 0 ? dot : dot + zeros.size();
  digits.insert(point, ".");
  digits.erase(0, std::min(digits.find_first_not_of('0'), point - 1));
  digits.erase(digits.find_last_not_of('0') + 1);
  if (digits.ends_with('.')) digits.pop_back();
  if (sign != 0) digits.insert(0, "-");
  std::int64_t integer = 0;
  const auto [end, problem] = std::from_chars(digits.data(), digits.data() + digits.size(), integer);
  return problem == std::errc() && end == digits.data() + digits.size() ? Value(integer) : Value(digits + "M");
}

// Whether a token of EDN is a symbol.
bool is_symbol(std::string_view t) {
  if (t.empty() || t == "nil" || t == "true" || t == "false") return false;
  const bool has_sign = t.size() > 1 && (t.front() == '-' || t.front() == '+');
  return !is_digit(t[has_sign ? 1 : 0]) && t.front() != ':' && t.front() != '\\' && t.front() != '#';
}

// The name of a keyword or a symbol that is a key in #:space{...}. It keeps a namespace of its own, and `_/` stands for none.
std::string in_namespace(std::string_view name, std::string_view space) {
  if (name.starts_with("_/")) return std::string(name.substr(2));
  if (name != "/" && name.find('/') != std::string_view::npos) return std::string(name);
  return std::string(space).append("/").append(name);
}

std::string quoted(std::string_view token) {
  constexpr std::size_t shown = 40;
  return "\"" + std::string(token.substr(0, shown)) + (token.size() > shown ? "...\"" : "\"");
}

}  // namespace

bool Reader::fail(std::size_t offset, std::string what) {
  error_ = {place(text_, offset, first_line_, first_column_), std::move(what)};
  return false;
}

std::string Reader::found() const { return position_ >= text_.size() ? "the end of the text" : quoted(text_.substr(position_, 1)); }

bool Reader::at_end() {
  while (position_ < text_.size()) {
    const char c = text_[position_];
    if (is_blank(c) || (syntax_ == Syntax::edn && c == ',')) {
      ++position_;
    } else if (syntax_ == Syntax::edn && c == ';') {
      position_ = std::min(text_.find_first_of("\r\n", position_), text_.size());
    } else {
      return false;
    }
  }
  return true;
}

bool Reader::take(char wanted) {
  if (peek() != wanted || at_end()) return false;
  ++position_;
  return true;
}

std::uint32_t Reader::line() {
  at_end();
  for (; counted_ < position_; ++counted_) {
    if (text_[counted_] == '\n') ++line_;
  }
  return line_;
}

std::size_t Reader::column() {
  at_end();
  const std::string_view before = text_.substr(0, position_);
  const std::size_t line_break = before.rfind('\n');
  return line_break == std::string_view::npos ? first_column_ + before.size() : before.size() - line_break;
}

Result<Value> Reader::read() {
  Value out;
  if (!value(out, 0)) return error_;
  return out;
}

Result<Value> Reader::read_operand() {
  exact_ = spelling_ != Spelling::plain;
  auto out = read();
  exact_ = false;
  return out;
}

Result<bool> Reader::skip_discarded() {
  if (!skip_discarded(0)) return error_;
  return true;
}

bool Reader::value(Value& out, int depth) {
  if (at_end()) return fail(position_, "the text ends where a value should stand");
  if (depth > kMaxDepth) {
    return fail(position_, "values are nested deeper than " + std::to_string(kMaxDepth) + " levels");
  }
  const char c = text_[position_];
  const bool edn = syntax_ == Syntax::edn;
  if (c == '"') {
    std::string text;
    if (!string(text)) return false;
    if (exact_ && spelling_ == Spelling::exact && std::string_view(text).substr(0, 1).find_first_of(":'\\\"") == 0)
      text = '"' + text + '"';
    out = Value(std::move(text));
    return true;
  }
  if (c == '[' || (edn && c == '(')) {
    ++position_;
    return list(out, c == '[' ? ']' : ')', depth);
  }
  if (c == '{') {
    ++position_;
    return map(out, depth);
  }
  if (edn && c == '#') return dispatch(out, depth);
  const char after = position_ + 1 < text_.size() ? text_[position_ + 1] : '\0';
  if (is_digit(c) || c == '-' || (edn && c == '+')) {
    if (!edn || is_digit(c) || is_digit(after)) return number(out);
  }
  return word(out);
}

// Reads the separator before an element or the closing bracket. JSON needs its commas. In EDN, commas are white space.
bool Reader::separator(char close, bool first) {
  if (at_end()) return fail(position_, std::string("the text ends where \"") + close + "\" should stand");
  if (syntax_ == Syntax::edn || first || text_[position_] == close) return true;
  if (text_[position_] != ',') return fail(position_, found() + " stands where a comma or \"" + close + "\" should");
  ++position_;
  if (at_end()) return fail(position_, "the text ends after a comma");
  if (text_[position_] == close) return fail(position_, std::string("a comma stands before \"") + close + "\"");
  return true;
}

bool Reader::skip_discarded(int depth) {
  while (syntax_ == Syntax::edn && !at_end() && text_.substr(position_, 2) == "#_") {
    position_ += 2;
    Value ignored;
    if (!value(ignored, depth + 1)) return false;
  }
  return true;
}

// How many elements of a list stay plain, from the next one on: those that name an access and its key, and all about a log.
int Reader::plain_parts() {
  if (peek() != ':') return 0;
  const std::string_view name = token().substr(1);
  if (name == "send" || name == "poll") return 3;
  return is_access(name) ? 2 : 0;
}

bool Reader::set(Value& out, int depth) {
  if (!list(out, '}', depth)) return false;
  if (exact_) out = sorted_elements(*out.list());
  return true;
}

bool Reader::list(Value& out, char close, int depth) {
  Value::List items;
  const bool exact = exact_;
  int plain = exact && close != '}' ? plain_parts() : 0;
  for (bool first = true;; first = false) {
    if (!skip_discarded(depth) || !separator(close, first)) return false;
    if (text_[position_] == close) break;
    if (plain > 0) exact_ = false;
    if (!value(items.emplace_back(), depth + 1)) return false;
    if (plain > 0) --plain;
    exact_ = exact;
  }
  ++position_;
  out = Value(std::move(items));
  return true;
}

bool Reader::key(std::string& out, int depth, std::string_view space) {
  if (syntax_ == Syntax::json) {
    if (text_[position_] != '"') return fail(position_, found() + " stands where a member's name should");
    if (!string(out)) return false;
    if (!take(':')) return fail(position_, found() + " stands where a colon should");
    return true;
  }
  const std::string_view written = space.empty() ? std::string_view() : token();
  Value name;
  if (!value(name, depth + 1)) return false;
  out = name.text() != nullptr ? *name.text() : name.to_json();
  if (written.starts_with(':') || is_symbol(written)) {
    const std::size_t mark = exact_ ? 1 : 0;  // the : or ' that word() puts first
    out = out.substr(0, mark) + in_namespace(std::string_view(out).substr(mark), space);
  }
  if (!skip_discarded(depth)) return false;
  if (peek() == '}') return fail(position_, "the member \"" + out + "\" has no value");
  return true;
}

bool Reader::map(Value& out, int depth, std::string_view space) {
  const std::size_t start = position_;
  Value::Map members;
  if (depth <= 1) members.reserve(8);  // an operation, perhaps with a tag
  for (bool first = true;; first = false) {
    if (!skip_discarded(depth) || !separator('}', first)) return false;
    if (text_[position_] == '}') break;
    auto& [name, held] = members.emplace_back();
    if (!key(name, depth, space)) return false;
    const bool exact = exact_;
    exact_ = exact || (spelling_ != Spelling::plain && std::string_view(name) == "value");
    if (!value(held, depth + 1)) return false;
    exact_ = exact;
  }
  ++position_;
  if (!unique_keys(members, start)) return false;
  out = Value(std::move(members));
  return true;
}

bool Reader::unique_keys(const Value::Map& members, std::size_t start) {
  const auto repeated = [&](const std::string& name) { return fail(start, "the member \"" + name + "\" stands twice"); };
  if (members.size() <= 8) {
    for (std::size_t i = 1; i < members.size(); ++i) {
      for (std::size_t j = 0; j < i; ++j) {
        if (members[i].first == members[j].first) return repeated(members[i].first);
      }
    }
    return true;
  }
  std::vector<std::string_view> names;
  names.reserve(members.size());
  for (const auto& member : members) names.push_back(member.first);
  std::sort(names.begin(), names.end());
  const auto twice = std::adjacent_find(names.begin(), names.end());
  return twice == names.end() || repeated(std::string(*twice));
}

bool Reader::string(std::string& out) {
  const std::size_t start = position_++;
  for (;;) {
    const std::size_t run = position_;
    while (position_ < text_.size() && text_[position_] != '"' && text_[position_] != '\\' &&
           (syntax_ == Syntax::edn || static_cast<unsigned char>(text_[position_]) >= 0x20)) {
      ++position_;
    }
    out += text_.substr(run, position_ - run);
    if (position_ >= text_.size()) return fail(start, "the string that begins here has no end");
    const char c = text_[position_++];
    if (c == '"') return true;
    if (c != '\\') return fail(position_ - 1, "a control character stands in a string");
    if (!escape(out)) return false;
  }
}

bool Reader::escape(std::string& out) {
  const char c = position_ < text_.size() ? text_[position_++] : '\0';
  switch (c) {
    case '"': out += '"'; return true;
    case '\\': out += '\\'; return true;
    case '/': out += '/'; return true;
    case 'n': out += '\n'; return true;
    case 't': out += '\t'; return true;
    case 'r': out += '\r'; return true;
    case 'b': out += '\b'; return true;
    case 'f': out += '\f'; return true;
    case 'u': return code_point(out);
    default: return fail(position_ - 1, "an unknown escape stands in a string");
  }
}

bool Reader::hex4(std::uint32_t& out) {
  if (text_.size() - position_ < 4) return fail(position_, "a \\u escape has fewer than four digits");
  const char* begin = text_.data() + position_;
  const auto [end, problem] = std::from_chars(begin, begin + 4, out, 16);
  if (problem != std::errc() || end != begin + 4) return fail(position_, "a \\u escape needs four hexadecimal digits");
  position_ += 4;
  return true;
}

bool Reader::code_point(std::string& out) {
  std::uint32_t code = 0;
  if (!hex4(code)) return false;
  if (code >= 0xD800 && code < 0xE000) {  // UTF-16: a low half must follow a high one
    std::uint32_t low = 0;
    if (code >= 0xDC00 || text_.substr(position_, 2) != "\\u") return fail(position_, "half of a surrogate pair is missing");
    position_ += 2;
    if (!hex4(low)) return false;
    if (low < 0xDC00 || low >= 0xE000) return fail(position_, "half of a surrogate pair is missing");
    code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
  }
  append_utf8(out, code);
  return true;
}

std::string_view Reader::token() {
  std::size_t end = position_;
  // The character after a backslash may be a bracket or a quotation mark.
  if (syntax_ == Syntax::edn && end < text_.size() && text_[end] == '\\') end = std::min(end + 2, text_.size());
  while (end < text_.size() && !ends_token(text_[end]) && (syntax_ == Syntax::edn || text_[end] != ':')) ++end;
  furthest_ = std::max(furthest_, end);
  return text_.substr(position_, end - position_);
}

// A number that is too large for its type, such as an id with 64 bits and no sign, is kept as a text.
bool Reader::number(Value& out) {
  const std::string_view whole = token();
  std::string_view t = whole;
  if (syntax_ == Syntax::edn && is_clojure_number(t)) {
    out = Value(t);
    position_ += t.size();
    return true;
  }
  if (syntax_ == Syntax::edn && t.starts_with('+')) t.remove_prefix(1);
  if (syntax_ == Syntax::edn && (t.ends_with('N') || t.ends_with('M'))) t.remove_suffix(1);
  if (!is_json_number(t)) return fail(position_, quoted(whole) + " is not a number");
  if (exact_ && whole.ends_with('M')) {
    out = exact_decimal(t);
  } else if (t.find_first_of(".eE") != std::string_view::npos) {
    double real = 0;
    const auto problem = std::from_chars(t.data(), t.data() + t.size(), real).ec;
    if (problem != std::errc()) {
      out = Value(t);
    } else {
      out = syntax_ == Syntax::json ? json_number(real) : Value(real);  // to Clojure, 5.0 and 5 differ
    }
  } else {
    std::int64_t integer = 0;
    const auto problem = std::from_chars(t.data(), t.data() + t.size(), integer).ec;
    out = problem == std::errc() ? Value(integer) : Value(t);
  }
  position_ += whole.size();
  return true;
}

bool Reader::word(Value& out) {
  const std::string_view t = token();
  if (t == "true" || t == "false") {
    out = Value(t == "true");
  } else if (t == (syntax_ == Syntax::json ? "null" : "nil")) {
    out = Value();
  } else if (syntax_ == Syntax::json || t.empty() || t == ":") {
    return fail(position_, (t.empty() ? found() : quoted(t)) + " stands where a value should");
  } else if (exact_) {
    out = t.front() == ':' || t.front() == '\\' ? Value(t) : Value("'" + std::string(t));
  } else {
    out = Value(t.front() == ':' || t.front() == '\\' ? t.substr(1) : t);
  }
  position_ += t.size();
  return true;
}

// Reads a regular expression as Clojure prints it. A backslash stands for itself, but a quotation mark after it ends nothing.
bool Reader::pattern(Value& out) {
  const std::size_t start = ++position_;
  while (position_ < text_.size() && text_[position_] != '"') position_ += text_[position_] == '\\' ? 2 : 1;
  position_ = std::min(position_, text_.size());
  if (position_ == text_.size()) return fail(start - 1, "the pattern that begins here has no end");
  out = Value(text_.substr(start, position_ - start));
  ++position_;
  return true;
}

// Reads the map after "#:name", as Clojure's EdnReader does. Maps inside it keep their keys.
bool Reader::namespaced_map(Value& out, std::string_view tag, int depth) {
  const std::size_t start = position_ - tag.size() - 1;
  const std::string_view space = tag.substr(1);
  if (space.starts_with(':')) return fail(start, "#:: means a namespace of the program that wrote it, which EDN does not have");
  if (!is_symbol(space) || (space != "/" && space.find('/') != std::string_view::npos))
    return fail(start, quoted(text_.substr(start, tag.size() + 1)) + " names no namespace, as #:name{...} does");
  if (!take('{')) return fail(position_, found() + " stands where the map of a namespace should");
  return map(out, depth, space);
}

// Reads the form after "#" in EDN: a set, a namespaced map, a discarded form before a value, or a tag. A value is kept without its
// tag.
bool Reader::dispatch(Value& out, int depth) {
  if (text_.substr(position_, 2) == "#{") {
    position_ += 2;
    return set(out, depth);
  }
  if (text_.substr(position_, 2) == "#_") return skip_discarded(depth) && value(out, depth + 1);
  ++position_;
  if (position_ < text_.size() && text_[position_] == '"') return pattern(out);
  const std::string_view tag = token();
  if (tag.empty()) return fail(position_, found() + " stands where a tag's name should");
  position_ += tag.size();
  if (tag.front() == ':') return namespaced_map(out, tag, depth);
  if (tag.front() == '#' || tag.front() == '\'') {  // ##Inf and #'a/name are values, not tags
    out = Value(tag.substr(1));
    return true;
  }
  return value(out, depth + 1);
}

}  // namespace sim::check::formats
