#include "tools/programs/maelstrom/json_text.hpp"

#include <algorithm>
#include <charconv>

#include "sim/scenario/json.hpp"

namespace sim::maelstrom::json {

namespace {

/// The grammar of RFC 8259.
class Compactor {
 public:
  explicit Compactor(std::string_view text) : text_(text) { out_.reserve(text.size()); }

  std::optional<std::string> whole() && {
    if (!value(0)) return std::nullopt;
    skip_blanks();
    return at_ == text_.size() ? std::optional(std::move(out_)) : std::nullopt;
  }

 private:
  char next() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  bool skip(std::string_view any_of) {
    if (any_of.find(next()) == std::string_view::npos) return false;
    ++at_;
    return true;
  }
  void skip_blanks() {
    while (next() == ' ' || next() == '\t' || next() == '\r' || next() == '\n') ++at_;
  }
  bool take(char sign) {
    skip_blanks();
    if (next() != sign) return false;
    out_ += text_[at_++];
    return true;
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

  bool scalar() {
    const std::size_t from = at_;
    const bool good = next() == '"' ? string() : next() >= 'a' ? word() : number();
    out_ += text_.substr(from, at_ - from);
    return good;
  }
  bool word() {
    for (const std::string_view known : {"true", "false", "null"}) {
      if (!text_.substr(at_).starts_with(known)) continue;
      at_ += known.size();
      return true;
    }
    return false;
  }
  bool number() {
    skip("-");
    if (!skip("0") && !digits()) return false;
    if (skip(".") && !digits()) return false;
    if (!skip("eE")) return true;
    skip("+-");
    return digits();
  }
  bool string() {
    for (++at_; static_cast<unsigned char>(next()) >= ' ';) {
      const char c = text_[at_++];
      if (c == '"') return true;
      if (c != '\\' || skip("\"\\/bfnrt")) continue;
      if (!skip("u")) return false;
      for (int i = 0; i < 4; ++i) {
        if (!skip("0123456789abcdefABCDEF")) return false;
      }
    }
    return false;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::string out_;
};

/// The parts of a container between its commas and colons.
std::vector<std::string_view> parts_of(std::string_view container) {
  std::vector<std::string_view> out;
  int depth = 0;
  for (std::size_t i = 0, from = 1; i < container.size(); ++i) {
    const char c = container[i];
    if (c == '"') {
      for (++i; i < container.size() && container[i] != '"'; ++i) i += container[i] == '\\' ? 1 : 0;
    } else if (c == '{' || c == '[') {
      ++depth;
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
