#include "sim/core/value.hpp"

#include <algorithm>
#include <charconv>

namespace sim {

namespace {

void append(std::string& out, const Value& value);

void append_list(std::string& out, const Value::List& list) {
  out += '[';
  for (std::size_t i = 0; i < list.size(); ++i) {
    if (i > 0) out += ',';
    append(out, list[i]);
  }
  out += ']';
}

void append_map(std::string& out, const Value::Map& map) {
  out += '{';
  for (std::size_t i = 0; i < map.size(); ++i) {
    if (i > 0) out += ',';
    append_json_string(out, map[i].first);
    out += ':';
    append(out, map[i].second);
  }
  out += '}';
}

template <class Number>
void append_number(std::string& out, Number number) {
  char text[32];
  out.append(text, std::to_chars(text, text + sizeof text, number).ptr);
}

void append(std::string& out, const Value& value) {
  if (const auto* b = value.boolean()) {
    out += *b ? "true" : "false";
  } else if (const auto* i = value.integer()) {
    append_number(out, *i);
  } else if (const auto* d = value.real()) {
    append_number(out, *d);
  } else if (const auto* s = value.text()) {
    append_json_string(out, *s);
  } else if (const auto* l = value.list()) {
    append_list(out, *l);
  } else if (const auto* m = value.map()) {
    append_map(out, *m);
  } else {
    out += "null";
  }
}

}  // namespace

void append_json_string(std::string& out, std::string_view text) {
  constexpr std::string_view hex = "0123456789abcdef";
  out += '"';
  while (!text.empty()) {
    const auto escaped = [](char c) { return c == '"' || c == '\\' || static_cast<unsigned char>(c) < 0x20; };
    const auto plain = static_cast<std::size_t>(std::find_if(text.begin(), text.end(), escaped) - text.begin());
    out.append(text.data(), plain);
    if (plain == text.size()) break;
    switch (const char c = text[plain]) {
      case '"': out += "\\\""; break;
      case '\\': out += "\\\\"; break;
      case '\n': out += "\\n"; break;
      case '\t': out += "\\t"; break;
      case '\r': out += "\\r"; break;
      default:
        out += "\\u00";
        out += hex[static_cast<unsigned char>(c) >> 4U];
        out += hex[static_cast<unsigned char>(c) & 15U];
    }
    text.remove_prefix(plain + 1);
  }
  out += '"';
}

Value::Value() = default;
Value::Value(bool v) : held_(v) {}
Value::Value(std::int64_t v) : held_(v) {}
Value::Value(double v) : held_(v) {}
Value::Value(std::string v) : held_(std::move(v)) {}
Value::Value(std::string_view v) : held_(std::string(v)) {}
Value::Value(const char* v) : held_(std::string(v)) {}
Value::Value(List v) : held_(std::move(v)) {}
Value::Value(Map v) : held_(std::move(v)) {}
SIM_DEFINE_COPIES(Value)

bool Value::is_nil() const { return std::holds_alternative<std::monostate>(held_); }
const bool* Value::boolean() const { return std::get_if<bool>(&held_); }
const std::int64_t* Value::integer() const { return std::get_if<std::int64_t>(&held_); }
const double* Value::real() const { return std::get_if<double>(&held_); }
const std::string* Value::text() const { return std::get_if<std::string>(&held_); }
const Value::List* Value::list() const { return std::get_if<List>(&held_); }
const Value::Map* Value::map() const { return std::get_if<Map>(&held_); }

bool operator==(const Value& a, const Value& b) { return a.held_ == b.held_; }

const Value* Value::find(std::string_view key) const {
  if (const auto* members = map()) {
    for (const auto& [name, value] : *members) {
      if (name == key) return &value;
    }
  }
  return nullptr;
}

std::string Value::to_json() const {
  std::string out;
  append(out, *this);
  return out;
}

}  // namespace sim
