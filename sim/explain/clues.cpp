#include "sim/explain/clues.hpp"

#include <vector>

#include "sim/core/scan.hpp"

namespace sim::story {

namespace {

/// Smaller numbers occur everywhere. They are clues only beside their name.
constexpr std::size_t kMinDigits = 3;

/// Words may have dots and dashes within them, as "c1.7" and "web-1" do.
std::string_view take_token(std::string_view& text) {
  scan::take_while(text, [](char c) { return !scan::is_alnum(c); });
  return scan::trimmed(scan::take_while(text, [](char c) { return scan::is_alnum(c) || c == '.' || c == '-' || c == '_'; }), ".-");
}

/// What a read has returned may be all that the store holds, and points at nothing.
std::string without_long_quotations(std::string_view text) {
  constexpr std::size_t kMaxBytes = 40;
  std::string kept;
  for (bool is_quoted = false; !text.empty(); is_quoted = !is_quoted) {
    const std::string_view part = scan::take(text, scan::before(text, "\"").size() + 1);
    if (!is_quoted || part.size() <= kMaxBytes || scan::contains(part, " ")) kept += part;
  }
  return kept;
}

std::vector<std::string_view> parts_of_name(std::string_view name) {
  std::vector<std::string_view> parts;
  while (!name.empty()) parts.push_back(scan::take_word(name));
  return parts;
}

}  // namespace

Clues::Clues(const Timeline& timeline) {
  for (const Timeline::Node& node : timeline.nodes) node_names_.insert(node.name);
}

void Clues::add(std::string_view text) {
  const std::string shortened = without_long_quotations(text);
  text = shortened;
  for (std::string_view before; !text.empty();) {
    const std::string_view word = take_token(text);
    if (word.empty()) continue;
    words_.emplace(word);
    if (scan::is_digit(word.front())) pairs_.insert(std::string(before) + " " + std::string(word));
    before = word;
  }
}

bool Clues::names_field(std::string_view name) const {
  return std::ranges::any_of(parts_of_name(name), [&](std::string_view part) { return has_word(part); });
}

void Clues::collect(std::string_view name, const Value& value, std::set<std::string>& found) const {
  if (const Value::List* list = value.list()) {
    for (const Value& element : *list) collect(name, element, found);
  } else if (const Value::Map* map = value.map()) {
    for (const auto& [key, member] : *map) {
      if (has_word(key) && !is_node(key) && (member.list() != nullptr || scan::has_digit(key))) found.insert(key);
      collect(key, member, found);
    }
    // "ballot 4" is the ballot whose round is 4.
    if (!map->empty() && map->front().second.integer() != nullptr) collect(name, map->front().second, found);
  } else if (const std::string* text = value.text()) {
    if (text->size() > 1 && has_word(*text) && !is_node(*text)) found.insert(*text);
  } else if (value.integer() != nullptr) {
    const std::string number = value.to_json();
    if (number.size() >= kMinDigits && has_word(number)) found.insert(number);
    for (const std::string_view part : parts_of_name(name)) {
      std::string pair = std::string(part) + " " + number;
      if (pairs_.contains(pair)) found.insert(std::move(pair));
    }
  }
}

std::set<std::string> Clues::in_field(std::string_view name, const Value& value) const {
  std::set<std::string> found;
  collect(name, value, found);
  return found;
}

std::set<std::string> Clues::in_text(std::string_view text) const {
  std::set<std::string> found;
  while (!text.empty()) {
    const std::string_view word = take_token(text);
    if (word.size() > 1 && scan::has_digit(word) && has_word(word) && !is_node(word)) found.emplace(word);
  }
  return found;
}

}  // namespace sim::story
