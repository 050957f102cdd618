#include "viz/model/query.hpp"

#include <algorithm>
#include <optional>

#include "sim/core/ascii.hpp"
#include "sim/core/scan.hpp"
#include "sim/trace/packets.hpp"

namespace viz {

namespace {

using sim::ascii::to_lower;

constexpr std::string_view kSeparators = " \":={}[]\\";

bool is_in_word(char c) { return sim::scan::is_digit(c) || c == '_' || c == '-' || (to_lower(c) >= 'a' && to_lower(c) <= 'z'); }
bool is_separator(char c) { return kSeparators.find(c) != std::string_view::npos; }

std::string_view skip_separators(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(kSeparators), text.size()));
}

/// The rest of `text`, if it begins with the phrase.
std::optional<std::string_view> after_phrase(std::string_view text, std::string_view phrase) {
  const bool ends_in_number = sim::scan::is_digit(phrase.back());
  while (!phrase.empty()) {
    if (is_separator(phrase.front()) && (text.empty() || is_separator(text.front()) || text.front() == ',')) {
      phrase = skip_separators(phrase);
      text = skip_separators(text.substr(text.starts_with(',') ? 1 : 0));
      continue;
    }
    if (text.empty() || to_lower(text.front()) != to_lower(phrase.front())) return std::nullopt;
    phrase.remove_prefix(1);
    text.remove_prefix(1);
  }
  if (ends_in_number && !text.empty() && sim::scan::is_digit(text.front())) return std::nullopt;
  return text;
}

bool occurs_in_words(std::string_view words, std::string_view phrase) {
  for (std::size_t at = 0; at < words.size(); ++at) {
    if (to_lower(words[at]) == to_lower(phrase.front()) && after_phrase(words.substr(at), phrase)) return true;
  }
  return false;
}

bool occurs_in_fields(std::string_view json, std::string_view phrase) {
  const bool is_one_word = phrase.find_first_of(kSeparators) == std::string_view::npos;
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (to_lower(json[at]) != to_lower(phrase.front()) || (at > 0 && is_in_word(json[at - 1]))) continue;
    std::optional<std::string_view> rest = after_phrase(json.substr(at), phrase);
    if (!rest) continue;
    // Every message of a type has the same names, so they would bury what "leader" is meant to find.
    while (!rest->empty() && is_in_word(rest->front())) rest->remove_prefix(1);
    if (!is_one_word || !rest->starts_with("\":")) return true;
  }
  return false;
}

bool occurs(std::string_view phrase, std::string_view words, std::string_view fields) {
  // A protocol's bytes stand right before the text of a packet, so that has no beginnings of words.
  const std::string_view data = sim::packets::data_in(fields);
  if (!data.empty()) fields = fields.substr(0, static_cast<std::size_t>(data.data() - fields.data()));
  return occurs_in_words(words, phrase) || occurs_in_words(data, phrase) || occurs_in_fields(fields, phrase);
}

/// "-5" is a number.
bool excludes(std::string_view part) { return part.size() > 1 && part[0] == '-' && !sim::scan::is_digit(part[1]); }

/// Up to a comma, or to a word that excludes.
std::string_view take_part(std::string_view& query) {
  query = skip_separators(query);
  std::size_t end = 0;
  while (end < query.size() && query[end] != ',' && !(query[end] == ' ' && excludes(query.substr(end + 1)))) ++end;
  const std::string_view part = query.substr(0, end);
  query.remove_prefix(std::min(end + 1, query.size()));
  return part;
}

}  // namespace

bool matches_query(std::string_view query, std::string_view words, std::string_view fields) {
  while (!query.empty()) {
    const std::string_view part = take_part(query);
    std::string_view phrase = skip_separators(part.substr(excludes(part) ? 1 : 0));
    while (phrase.ends_with(' ')) phrase.remove_suffix(1);
    if (!phrase.empty() && occurs(phrase, words, fields) == excludes(part)) return false;
  }
  return true;
}

}  // namespace viz
