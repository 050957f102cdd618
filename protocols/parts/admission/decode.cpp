// Strict decoding by the tables of types.hpp. No message has a value that could be a secret.
#include <algorithm>
#include <charconv>
#include <limits>

#include "protocols/parts/admission/steps.hpp"
#include "protocols/parts/admission/types.hpp"
#include "sim/core/words.hpp"

namespace protocols::admission {

namespace {

struct Declared {
  std::string name;
  std::string type;
  std::string fallback;
  char mark = ' ';
};

void add_declared(std::vector<Declared>& out, std::string_view type) {
  for (const std::string& entry : words_of(fields_of(type), ' ')) {
    if (entry.starts_with('+')) {
      add_declared(out, entry.substr(1));
      continue;
    }
    const std::size_t names = entry.find_first_not_of("!~");
    const std::size_t colon = entry.find(':');
    const std::size_t equals = std::min(entry.find('='), entry.size());
    for (std::string& name : words_of(entry.substr(names, colon - names), ',')) {
      out.push_back({std::move(name), entry.substr(colon + 1, equals - colon - 1), entry.substr(std::min(equals + 1, entry.size())),
                     names == 0 ? ' ' : entry[0]});
    }
  }
}

Value default_of(const Declared& field) {
  if (field.fallback == "{}") return Value::Map();
  std::int64_t n = 0;
  const bool number = std::from_chars(field.fallback.data(), field.fallback.data() + field.fallback.size(), n).ec == std::errc();
  return number ? Value(n) : Value(field.fallback);
}

bool is_blank(const Value& value) {
  return value.is_nil() || value == Value("") || value == Value(Value::List()) || value == Value(Value::Map()) ||
         value == Value(false);
}

Value wrong_type(const Field& field, std::string_view expected) {
  const Value& value = field.value;
  const char* found = value.is_nil()               ? "null"
                      : value.boolean() != nullptr ? "a boolean"
                      : value.text() != nullptr    ? "a string"
                      : value.list() != nullptr    ? "a list"
                      : value.map() != nullptr     ? "a map"
                                                   : "a number";
  const bool quotes_help = expected == "a string" && value.list() == nullptr && value.map() == nullptr;
  field.refuse(std::string("found ") + found + ", expected " + std::string(expected) + (quotes_help ? ": put it in quotes" : ""));
  return {};
}

Value decode_integer(const Field& field, std::string_view type) {
  if (field.value.integer() == nullptr) return wrong_type(field, "an integer");
  using Int = std::numeric_limits<std::int32_t>;
  const std::int64_t least = type == "i" || type == "x" ? Int::min() : type == "p" || type == "port" ? 1 : 0;
  const std::int64_t most = type == "port" ? 65'535 : Int::max();
  const std::int64_t n = field.number();
  if (type != "l" && (n < least || n > most)) {
    field.refuse("found " + std::to_string(n) + ", expected " +
                 (n < least ? "at least " + std::to_string(least) : "at most " + std::to_string(most)));
  }
  return field.value;
}

Value decode_scalar(const Field& field, std::string_view type) {
  const Value& value = field.value;
  const bool number = value.integer() != nullptr || value.real() != nullptr;
  if (type == "b") return value.boolean() != nullptr ? value : wrong_type(field, "true or false");
  if (type == "f") return number ? value : wrong_type(field, "a number");
  if (type == "q") {
    if (!number && value.text() == nullptr) return wrong_type(field, "a quantity");
    const auto amount = milli(value);
    if (!amount) field.refuse("found " + value.to_json() + ", expected a quantity such as 500m, 2, 128Mi or 1G");
    field.refuse_if(amount && *amount < 0, "a quantity must not be negative");
    return value;
  }
  const bool word = type.find('|') != std::string_view::npos;
  if (type != "s" && type != "d" && !word) return type == "x" && value.text() != nullptr ? value : decode_integer(field, type);
  if (value.text() == nullptr) return value.is_nil() && type == "s" ? Value("") : wrong_type(field, "a string");
  if (type == "d" && !nanoseconds(*value.text()))
    field.refuse("found " + value.to_json() + ", expected a duration such as 2s or 1m30s");
  if (const auto words = words_of(type, '|'); word && std::find(words.begin(), words.end(), *value.text()) == words.end())
    field.refuse("found " + value.to_json() + ", " + sim::expected_one_of(*value.text(), words));
  return value;
}

void refuse_unknown(const Field& field, const std::string& key, const std::vector<Declared>& declared) {
  if (key.starts_with('$')) return field.refuse("this is a patch of Kustomize, not an object: run `kubectl kustomize` first");
  std::vector<std::string> names;
  names.reserve(declared.size());
  for (const Declared& it : declared) names.push_back(it.name);
  const std::string meant = sim::nearest(key, names);
  field.refuse("unknown field" + (meant.empty() ? "" : ", did you mean \"" + meant + "\"?"));
}

/// As in Go, a member that is null is absent, and so are an empty word and some zeros.
bool counts_as_absent(const Value& value, const Declared& field) {
  const bool word = field.type.find('|') != std::string::npos || (field.type == "s" && !field.fallback.empty());
  return value.is_nil() || (word && value == Value("")) || (field.type == "z" && value == Value(std::int64_t{0}));
}

Value decode_struct(const Field& field, std::string_view type) {
  if (field && field.value.map() == nullptr) return wrong_type(field, "a map");
  std::vector<Declared> declared;
  add_declared(declared, type);
  Value out = Value::Map();
  const std::size_t errors_before = field.all.errors.size();
  for (const auto& entry : field.members()) {
    const auto& [key, member] = entry;
    const auto known = std::find_if(declared.begin(), declared.end(),
                                    [&](const Declared& it) { return it.name == entry.first || it.name == "*"; });
    if (known == declared.end()) {
      refuse_unknown(member, key, declared);
    } else if (!counts_as_absent(member.value, *known)) {
      tree::map_at(out).emplace_back(key, decode(member, known->type));
      if (known->mark == '~' && !is_blank(member.value) && member.value != default_of(*known)) member.not_simulated();
    }
  }
  // After an unknown field, a missing one is most likely the same mistake.
  const bool clean = field.all.errors.size() == errors_before;
  for (const Declared& it : declared) {
    const Value& found = tree::at(out, it.name);
    if (it.mark == '!' && clean && is_blank(found) && found.map() == nullptr) field[it.name].refuse("it is required");
    if (it.fallback.empty() || out.find(it.name) != nullptr) continue;
    const Value fallback = default_of(it);
    tree::slot(out, it.name) = decode({field.all, fallback, field[it.name].pointer}, it.type);
  }
  return out;
}

}  // namespace

std::vector<Field> Field::items() const {
  std::vector<Field> out;
  for (const Value& item : tree::items(value)) out.push_back({all, item, pointer + "/" + std::to_string(out.size())});
  return out;
}

std::vector<std::pair<std::string, Field>> Field::members() const {
  std::vector<std::pair<std::string, Field>> out;
  for (const auto& [key, member] : tree::members(value)) out.emplace_back(key, Field{all, member, sim::path_to(pointer, key)});
  return out;
}

std::vector<std::string> words_of(std::string_view text, char separator) {
  std::vector<std::string> out;
  while (!text.empty()) {
    out.emplace_back(text.substr(0, text.find(separator)));
    text.remove_prefix(std::min(out.back().size() + 1, text.size()));
  }
  return out;
}

Value decode(const Field& field, std::string_view type) {
  if (type == "any") return field.value;
  if (type.starts_with('[')) {
    if (field.value.list() == nullptr) return wrong_type(field, "a list");
    Value::List out;
    for (const Field& item : field.items()) out.push_back(decode(item, type.substr(1, type.size() - 2)));
    return out;
  }
  if (type.starts_with('{')) {
    if (field.value.map() == nullptr) return wrong_type(field, "a map");
    Value::Map out;
    for (const auto& [key, member] : field.members()) {
      if (member || type == "{s}") out.emplace_back(key, decode(member, type.substr(1, type.size() - 2)));
    }
    return out;
  }
  const bool named = type[0] >= 'A' && type[0] <= 'Z' && type.find('|') == std::string_view::npos;
  return named ? decode_struct(field, type) : decode_scalar(field, type);
}

bool check_as(const Field& field, std::string_view type) {
  if (!field) return false;
  Admitted scratch;
  decode({scratch, field.value, field.pointer}, type);
  field.all.errors.insert(field.all.errors.end(), scratch.errors.begin(), scratch.errors.end());
  return scratch.errors.empty();
}

}  // namespace protocols::admission
