#include "sim/check/config.hpp"

#include <algorithm>
#include <cassert>
#include <charconv>

#include "sim/core/names.hpp"

namespace sim::check::detail {

namespace {
std::string found(const Value& value) { return "found " + value.to_json() + ", "; }
}  // namespace

std::string read(Duration& into, const Value& from) {
  if (from.text() == nullptr) return found(from) + "expected a duration with its unit, as in \"150ms\"";
  auto parsed = parse_duration(*from.text());
  if (!parsed) return parsed.error().what;
  into = *parsed;
  return {};
}

std::string read(Ratio& into, const Value& from) {
  // Numbers go through their shortest decimal text, never "1e-04". So 0.1 is exactly one tenth and not the nearest double.
  std::string text = from.text() != nullptr ? *from.text() : from.to_json();
  if (const double* real = from.real(); real != nullptr) {
    char digits[400];  // the longest double has 309 digits before its point; the finest has 324 zeros and 17 digits after it
    text.assign(digits, std::to_chars(digits, digits + sizeof digits, *real, std::chars_format::fixed).ptr);
  }
  auto parsed = parse_ratio(text);
  if (!parsed) return parsed.error().what;
  into = *parsed;
  return {};
}

std::string read(bool& into, const Value& from) {
  if (from.boolean() == nullptr) return found(from) + "expected true or false";
  into = *from.boolean();
  return {};
}

std::string read(std::string& into, const Value& from) {
  if (from.text() == nullptr) return found(from) + "expected a string";
  into = *from.text();
  return {};
}

std::string read(std::vector<std::string>& into, const Value& from) {
  std::string wrong = found(from) + "expected a list of texts";
  if (from.list() == nullptr) return wrong;
  std::vector<std::string> texts;
  for (const Value& text : *from.list()) {
    if (text.text() == nullptr) return wrong;
    texts.push_back(*text.text());
  }
  into = std::move(texts);
  return {};
}

std::string read(std::map<Duration, Ratio>& into, const Value& from) {
  if (from.map() == nullptr)
    return found(from) + R"(expected numbers by the times from which they hold, as in {"10s": 5, "15s": 1})";
  std::map<Duration, Ratio> rates;
  for (const auto& [key, value] : *from.map()) {
    Duration time;
    Ratio rate;
    if (std::string wrong = read(time, Value(key)); !wrong.empty()) return "a time: " + wrong;
    if (std::string wrong = read(rate, value); !wrong.empty()) return wrong.insert(0, " on: ").insert(0, key).insert(0, "from ");
    if (!rates.emplace(time, rate).second) return "it says twice what holds from " + to_text(time) + " on";
  }
  into = std::move(rates);
  return {};
}

std::string read_count(std::int64_t& into, const Value& from, std::int64_t least, std::uint64_t most) {
  const std::int64_t* number = from.integer();
  if (number == nullptr || *number < least || (*number > 0 && static_cast<std::uint64_t>(*number) > most)) {
    return found(from) + "expected an integer from " + std::to_string(least) + " to " + std::to_string(most);
  }
  into = *number;
  return {};
}

std::string read_word(std::size_t& into, const Value& from, std::string_view enum_names) {
  const std::vector<std::string> names = sim::detail::enum_names(enum_names);
  std::string word;
  if (from.text() != nullptr) word = *from.text();
  if (from.integer() != nullptr) word = std::to_string(*from.integer());  // a name may be a number
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (word == names[i]) {
      into = i;
      return {};
    }
  }
  return found(from) + expected_one_of(word, names);
}

std::string joined_words(std::string_view enum_names) {
  std::string out;
  for (const std::string& name : sim::detail::enum_names(enum_names)) out += (out.empty() ? "" : "|") + name;
  return out;
}

std::vector<Error> read_settings(std::string_view names, std::span<const Setting> settings, const Value& from,
                                 const std::string& path) {
  const Value::Map* members = from.map();
  if (members == nullptr) return {{path, found(from) + "expected an object"}};
  if (members->empty()) return {};
  const std::vector<std::string_view> known = split_names(names);
  std::vector<Error> errors;
  for (const auto& [key, value] : *members) {
    std::size_t i = 0;
    while (i < known.size() && known[i] != key) ++i;
    std::string wrong = i < known.size() ? settings[i].type->read(settings[i].value, value)
                                         : "unknown setting \"" + key + "\", " +
                                               expected_one_of(key, std::vector<std::string>(known.begin(), known.end()));
    if (!wrong.empty()) errors.push_back({path_to(path, key), std::move(wrong)});
  }
  return errors;
}

std::vector<ConfigField> describe_settings(std::string_view names, std::span<const Setting> settings,
                                           const std::vector<FieldDoc>& docs) {
  std::vector<ConfigField> out;
  out.reserve(settings.size());
  const std::vector<std::string_view> known = split_names(names);
  for (std::size_t i = 0; i < settings.size(); ++i) {
    const std::string_view name = known[i];
    std::string_view doc;
    for (const FieldDoc& d : docs) {
      if (d.field == name) doc = d.doc;
    }
    std::string value;
    settings[i].type->json(value, settings[i].value);
    out.push_back({std::string(name), settings[i].type->name(), std::move(value), std::string(doc)});
  }
  for (const FieldDoc& d : docs) {
    const auto same = [&](const ConfigField& field) { return field.name == d.field; };
    if (std::none_of(out.begin(), out.end(), same)) out.push_back({std::string(d.field), "", "", std::string(d.doc)});
  }
  return out;
}

}  // namespace sim::check::detail
