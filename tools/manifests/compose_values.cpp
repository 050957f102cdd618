// The values of a compose file: variables, durations, sizes.
#include <algorithm>
#include <cctype>
#include <charconv>
#include <filesystem>
#include <utility>

#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"
#include "tools/host/files/variables.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::manifests::compose {

namespace {

constexpr std::size_t kLongestText = 4096;

std::vector<std::string> words_in(std::string_view text) {
  std::vector<std::string> out;
  for (std::size_t at = 0; at < text.size(); at += out.back().size() + 1)
    out.emplace_back(text.substr(at, text.find(' ', at) - at));
  return out;
}

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r") + 1);
}

std::string in_small_letters(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

Result<std::string> interpolate_short(std::string_view text, dotenv::Scope& scope) {
  const Error too_long{"", "it is longer than 4096 characters"};
  auto out = text.size() > kLongestText ? too_long : dotenv::interpolate(text, scope);
  return out && out->size() > kLongestText ? too_long : out;
}

/// The member in one definition.
Field member_of(const Field& layer, const std::string& key) {
  static const Value kNothing;
  const Value* member = layer.value->find(key);
  Field out{layer.source, layer.findings, path_to(layer.pointer, key), &kNothing, {}, layer.definition, layer.inherited};
  if (member != nullptr && layer.source->document.tag_of(out.pointer) != "!reset") out.value = member;
  return out;
}

/// Its text is empty, and not because a variable has no value.
bool is_blank(const Field& field) { return field.peek() == std::optional<std::string>(""); }

/// The number at the beginning, and what follows it.
std::optional<std::pair<double, std::string>> leading_number(const std::string& text) {
  double n = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), n);
  if (error != std::errc{} || !(n >= -1 && n < 1e15)) return std::nullopt;
  return std::pair(n, std::string(end, text.data() + text.size()));
}

}  // namespace

Result<std::string> interpolate(std::string_view text, const Variables& variables, std::set<std::string>& unset) {
  dotenv::Scope scope{.layers = {&variables}};
  auto out = interpolate_short(text, scope);
  unset.merge(scope.unset);
  return out;
}

void Findings::add(const dotenv::Environment& environment) {
  for (const Error& error : environment.errors) {
    if (std::ranges::count(errors, error) == 0) errors.push_back(error);
  }
  consulted.insert(environment.consulted.begin(), environment.consulted.end());
  unset.insert(environment.unset.begin(), environment.unset.end());
}

// ---- fields ---------------------------------------------------------------------------------------------------------

void Field::add(const Field& later) {
  const bool says_nothing = !later && !later.replaces();
  if (says_nothing && value != nullptr && (*this || replaces())) return;
  std::vector<Field> all = std::exchange(earlier, {});
  if (*this) all.push_back(*this);
  // A tag of a service that is extended acts only on what that service inherits.
  const auto is_replaced = [&](const Field& it) { return !later.inherited || it.definition == later.definition; };
  if (later.replaces()) std::erase_if(all, is_replaced);
  if (later || all.empty()) all.push_back(later);
  *this = all.back();
  all.pop_back();
  earlier = std::move(all);
}

std::vector<Field> Field::layers() const {
  std::vector<Field> out = earlier;
  if (*this) out.push_back({source, findings, pointer, value, {}, definition, inherited});
  return out;
}

Field Field::operator[](const std::string& key) const {
  if (earlier.empty()) return member_of(*this, key);
  Field out;
  for (const Field& layer : earlier) out.add(member_of(layer, key));
  out.add(member_of(*this, key));
  return out;
}

void Field::wrong(std::string what) const {
  const Error error = source->document.mistake(pointer, std::move(what));
  if (std::find(findings->errors.begin(), findings->errors.end(), error) == findings->errors.end())
    findings->errors.push_back(error);
}

bool Field::replaces() const {
  const std::string tag = source->document.tag_of(pointer);
  return tag == "!reset" || tag == "!override";
}

bool Field::too_large() const {
  constexpr std::size_t kMostEntries = 10'000;
  if (tree::members(*value).size() + tree::items(*value).size() <= kMostEntries) return false;
  wrong("a mapping or a list has at most 10000 entries");
  return true;
}

std::vector<Field> Field::items() const {
  std::vector<Field> out;
  for (const Field& layer : layers()) {
    if (layer.too_large()) return {};
    if (layer.value->list() == nullptr) out.push_back(layer);
    const Value::List& all = tree::items(*layer.value);
    for (std::size_t i = 0; i < all.size(); ++i)
      out.push_back({layer.source, findings, path_to(layer.pointer, std::to_string(i)), &all[i]});
  }
  return out;
}

std::vector<std::string> Field::keys(std::string_view known) const {
  if (*this && value->map() == nullptr) wrong("expected a mapping");
  const std::vector<std::string> allowed = words_in(known);
  std::vector<std::string> out;
  std::set<std::string> seen;
  for (const Field& layer : layers()) {
    if (layer.too_large()) return {};
    for (const auto& [key, member] : tree::members(*layer.value)) {
      if (allowed.empty() || std::count(allowed.begin(), allowed.end(), key) > 0) {
        if (seen.insert(key).second) out.push_back(key);
      } else if (!key.starts_with("x-")) {
        const bool helps = allowed.size() < 20 || !nearest(key, allowed).empty();
        layer[key].wrong(helps ? "unknown field, " + expected_one_of(key, allowed) : "the Compose Specification has no such field");
      }
    }
  }
  return out;
}

std::optional<std::string> Field::text() const {
  if (value->list() != nullptr || value->map() != nullptr) {
    wrong("expected a single value");
    return std::nullopt;
  }
  if (!*this) return std::nullopt;
  if (value->text() == nullptr) return source->document.written(pointer);
  dotenv::Scope scope{.layers = {&source->variables}};
  const auto out = interpolate_short(*value->text(), scope);
  findings->consulted.merge(scope.consulted);
  findings->unset.merge(scope.unset);
  if (!out) wrong(out.error().what);
  return out && !out->empty() ? std::optional(*out) : std::nullopt;
}

std::optional<std::string> Field::peek() const {
  if (value->text() == nullptr) return std::nullopt;
  dotenv::Scope scope{.layers = {&source->variables}};
  const auto out = interpolate_short(*value->text(), scope);
  findings->consulted.merge(scope.consulted);
  return out && scope.unset.empty() ? std::optional(*out) : std::nullopt;
}

std::optional<std::size_t> Field::choice(std::string_view words) const {
  const auto word = text();
  if (!word) return std::nullopt;
  const std::vector<std::string> all = words_in(words);
  const auto found = std::find(all.begin(), all.end(), in_small_letters(*word));
  if (found != all.end()) return static_cast<std::size_t>(found - all.begin());
  wrong("unknown value, " + expected_one_of(*word, all));
  return std::nullopt;
}

std::optional<bool> Field::flag() const {
  const auto word = choice("false true no yes off on n y");
  return word ? std::optional(*word % 2 == 1) : std::nullopt;
}

std::optional<std::int64_t> Field::integer(std::int64_t least, std::int64_t most) const {
  const auto word = value->integer() != nullptr ? std::to_string(*value->integer()) : text();
  if (is_blank(*this)) wrong("it is empty, expected an integer");
  if (!word) return std::nullopt;
  std::int64_t n = 0;
  const auto [end, error] = std::from_chars(word->data(), word->data() + word->size(), n);
  if (error == std::errc{} && end == word->data() + word->size() && n >= least && n <= most) return n;
  wrong("expected an integer from " + std::to_string(least) + " to " + std::to_string(most));
  return std::nullopt;
}

std::optional<double> Field::number() const {
  const auto word = text();
  if (!word) return std::nullopt;
  if (const auto n = leading_number(*word); n && n->second.empty() && n->first >= 0 && n->first <= 10'000) return n->first;
  wrong("expected a number of cores, such as 0.5");
  return std::nullopt;
}

std::optional<std::int64_t> Field::bytes() const {
  const auto word = text();
  if (!word) return std::nullopt;
  const auto n = leading_number(in_small_letters(*word));
  double scale = 1;
  for (const std::string prefix : {"", "k", "m", "g", "t"}) {
    for (const char* end : {"", "b", "i", "ib"}) {
      if (n && without_blanks(n->second) == prefix + end && n->first * scale < 1e13)
        return static_cast<std::int64_t>(n->first * scale);
    }
    scale *= 1024;
  }
  wrong("expected a size such as 512m or 1.5gb");
  return std::nullopt;
}

// Go's form, "1m30s", with days and weeks.
std::optional<Duration> Field::duration() const {
  const auto word = text();
  if (is_blank(*this)) wrong("it is empty, expected a duration such as 30s");
  if (!word) return std::nullopt;
  Duration sum{};
  for (std::string_view rest = *word == "0" ? std::string_view() : *word; !rest.empty();) {
    const std::size_t end = std::min(rest.find_first_of("0123456789.", rest.find_first_not_of("0123456789.")), rest.size());
    std::string part = (rest.starts_with('.') ? "0" : "") + std::string(rest.substr(0, end));
    const bool in_go = !part.ends_with("min") && part.find(' ') == std::string::npos;
    if (part.ends_with('m')) part += "in";
    const std::int64_t factor = part.ends_with('w') ? 168 : part.ends_with('d') ? 24 : 1;
    if (factor > 1) part.back() = 'h';
    const auto length = parse_duration(part);
    if (!length || !in_go || *length > (86'400_s * 3'650 - sum) / factor) {
      wrong("expected a duration with its unit, such as 30s or 1m30s");
      return std::nullopt;
    }
    sum = sum + *length * factor;
    rest.remove_prefix(end);
  }
  return sum;
}

std::optional<std::string> Field::path() const {
  const auto word = text();
  if (!word) return std::nullopt;
  return (source->folder / expand_user(*word)).lexically_normal().string();
}

}  // namespace sim::manifests::compose
