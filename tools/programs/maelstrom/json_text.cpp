#include "tools/programs/maelstrom/json_text.hpp"

#include <algorithm>
#include <charconv>

#include "sim/core/parse_json.hpp"

namespace sim::maelstrom::json {

namespace {

/// The grammar of RFC 8259.
class Compactor {
 public:
  explicit Compactor(std::string_view text) : text_(text) { out_.reserve(text.size()); }

  std::optional<std::string> whole() && {
    if (!value(0)) return std::nullopt;
    skip_blanks();
    out_ += text_.substr(copied_);
    return at_ == text_.size() ? std::optional(std::move(out_)) : std::nullopt;
  }

 private:
  char next() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  bool skip(char sign) {
    if (next() != sign) return false;
    ++at_;
    return true;
  }
  bool skip(std::string_view any_of) { return any_of.find(next()) != std::string_view::npos && skip(next()); }
  void skip_blanks() {
    if (next() <= ' ') cut_blanks();
  }
  void cut_blanks() {
    out_.append(text_.data() + copied_, at_ - copied_);
    while (next() == ' ' || next() == '\t' || next() == '\r' || next() == '\n') ++at_;
    copied_ = at_;
  }
  bool take(char sign) {
    skip_blanks();
    return skip(sign);
  }
  bool digits() {
    const std::size_t from = at_;
    while (next() >= '0' && next() <= '9') ++at_;
    return at_ > from;
  }

  bool value(int depth) {
    constexpr int deepest = 150;
    if (depth > deepest) return false;
    const bool object = take('{');
    if (!object && !take('[')) return scalar();
    const char last = object ? '}' : ']';
    if (take(last)) return true;
    do {
      skip_blanks();
      if (object && !(next() == '"' && scalar() && take(':'))) return false;
      if (!value(depth + 1)) return false;
    } while (take(','));
    return take(last);
  }

  bool scalar() { return next() == '"' ? string() : next() >= 'a' ? word() : number(); }
  bool word() {
    for (const std::string_view known : {"true", "false", "null"}) {
      if (!text_.substr(at_).starts_with(known)) continue;
      at_ += known.size();
      return true;
    }
    return false;
  }
  bool number() {
    skip('-');
    if (!skip('0') && !digits()) return false;
    if (skip('.') && !digits()) return false;
    if (!skip('e') && !skip('E')) return true;
    skip("+-");
    return digits();
  }
  bool string() {
    for (++at_; static_cast<unsigned char>(next()) >= ' ';) {
      const char c = text_[at_++];
      if (c == '"') return true;
      if (c != '\\' || skip("\"\\/bfnrt")) continue;
      if (!skip('u')) return false;
      for (int i = 0; i < 4; ++i) {
        if (!skip("0123456789abcdefABCDEF")) return false;
      }
    }
    return false;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t copied_ = 0;  // out_ has the text up to here
  std::string out_;
};

/// The next quote or bracket, or the end. Most of a long message is a list of numbers.
std::size_t next_nesting(std::string_view text, std::size_t from) {
  for (const char sign : {'[', ']', '"', '{', '}'}) text = text.substr(0, text.find(sign, from));
  return text.size();
}

/// The parts of a container between its commas and colons.
std::vector<std::string_view> parts_of(std::string_view container) {
  std::vector<std::string_view> out;
  out.reserve(12);
  int depth = 0;
  for (std::size_t i = 0, from = 1; i < container.size(); ++i) {
    const char c = container[i];
    if (c == '"') {
      for (++i; i < container.size() && container[i] != '"'; ++i) i += container[i] == '\\' ? 1 : 0;
    } else if (c == '{' || c == '[') {
      ++depth;
      if (depth > 1 && c == '[') i = next_nesting(container, i + 1) - 1;
    } else if (c == '}' || c == ']' ? --depth == 0 : depth == 1 && (c == ',' || c == ':')) {
      if (i > from) out.push_back(container.substr(from, i - from));
      from = i + 1;
    }
  }
  return out;
}

}  // namespace

std::optional<std::string> compact(std::string_view text) { return Compactor(text).whole(); }

std::vector<std::pair<std::string_view, std::string_view>> members(std::string_view object) {
  std::vector<std::pair<std::string_view, std::string_view>> out;
  if (!object.starts_with('{')) return out;
  const std::vector<std::string_view> parts = parts_of(object);
  out.reserve(parts.size() / 2);
  for (std::size_t i = 0; i + 1 < parts.size(); i += 2) out.emplace_back(parts[i], parts[i + 1]);
  return out;
}

std::string_view member(std::string_view object, std::string_view name) {
  std::string_view out;
  for (const auto& [key, value] : members(object)) {
    if (key.size() == name.size() + 2 && key.substr(1).starts_with(name)) out = value;
  }
  return out;
}

std::vector<std::string_view> elements(std::string_view list) {
  return list.starts_with('[') ? parts_of(list) : std::vector<std::string_view>();
}

std::optional<std::int64_t> integer(std::string_view value) {
  std::int64_t out = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), out);
  return error == std::errc() && end == value.data() + value.size() ? std::optional(out) : std::nullopt;
}

std::optional<std::vector<std::int64_t>> naturals(std::string_view list) {
  constexpr std::size_t kMaxDigits = 18;
  if (!list.starts_with('[') || !list.ends_with(']')) return std::nullopt;
  std::vector<std::int64_t> out;
  for (std::size_t at = 1; at < list.size(); ++at) {
    const std::size_t first = at;
    std::int64_t number = 0;
    for (; list[at] >= '0' && list[at] <= '9' && at < first + kMaxDigits; ++at) number = number * 10 + (list[at] - '0');
    const bool is_number = at == first + 1 || (at > first && list[first] != '0');
    if (!is_number || (list[at] != ',' && at + 1 != list.size())) return std::nullopt;
    out.push_back(number);
  }
  return out;
}

std::optional<std::string> text(std::string_view value) {
  if (value.size() < 2 || value.front() != '"') return std::nullopt;
  if (value.find('\\') == std::string_view::npos) return std::string(value.substr(1, value.size() - 2));
  const auto parsed = parse_json(value);
  return parsed ? std::optional(*parsed->text()) : std::nullopt;
}

std::string canonical(std::string_view value) {
  if (value.find('{') == std::string_view::npos || value.starts_with('"')) return std::string(value);
  std::string out = value.starts_with('{') ? "{}" : "[]";
  auto all = members(value);
  std::sort(all.begin(), all.end());
  for (const auto& [key, held] : all) append(out, std::string(key).append(":").append(canonical(held)));
  for (const std::string_view element : elements(value)) append(out, canonical(element));
  return out;
}

std::string quoted(std::string_view text) {
  std::string out;
  append_json_string(out, text);
  return out;
}

void append(std::string& container, std::string_view item) {
  const char last = container.back();
  container.pop_back();
  if (container.size() > 1) container += ',';
  container += item;
  container += last;
}

}  // namespace sim::maelstrom::json
