#include "tools/drill/yaml_text.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "sim/core/tree.hpp"

namespace sim::drill {

namespace {

bool is_plain_yaml(std::string word) {
  constexpr std::string_view kFirst = "abcdefghijklmnopqrstuvwxyz/$";
  constexpr std::string_view kLater = "abcdefghijklmnopqrstuvwxyz/0123456789._-";
  constexpr auto kKeywords = std::to_array<std::string_view>({"y", "n", "yes", "no", "on", "off", "true", "false", "null"});
  for (char& c : word) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return !word.empty() && kFirst.find(word.front()) != std::string_view::npos &&
         word.find_first_not_of(kLater, 1) == std::string::npos &&
         std::find(kKeywords.begin(), kKeywords.end(), word) == kKeywords.end();
}

/// JSON is YAML, but for the characters that only YAML takes for line breaks, or refuses.
std::string yaml_scalar(const Value& value) {
  if (value.text() != nullptr && is_plain_yaml(*value.text())) return *value.text();
  constexpr auto kEscapes = std::to_array<std::pair<std::string_view, std::string_view>>(
      {{"\x7f", "\\x7f"}, {"\xc2\x85", "\\N"}, {"\xe2\x80\xa8", "\\L"}, {"\xe2\x80\xa9", "\\P"}});
  std::string out = value.to_json();
  for (const auto& [character, escape] : kEscapes) {
    for (std::size_t at = out.find(character); at != std::string::npos; at = out.find(character, at))
      out.replace(at, character.size(), escape);
  }
  return out;
}

bool is_yaml_block(const Value& value) { return !tree::members(value).empty() || !tree::items(value).empty(); }

/// The first line of the value continues the last line of `out`. The others begin at `indent`.
void append_yaml(std::string& out, const Value& value, std::size_t indent) {
  if (!is_yaml_block(value)) {
    out += yaml_scalar(value) + "\n";
    return;
  }
  const auto begin_line = [&] { out.append(out.ends_with('\n') ? indent : 0, ' '); };
  for (const Value& item : tree::items(value)) {
    begin_line();
    out += "- ";
    append_yaml(out, item, indent + 2);
  }
  for (const auto& [key, member] : tree::members(value)) {
    begin_line();
    out += yaml_scalar(key) + (is_yaml_block(member) ? ":\n" : ": ");
    append_yaml(out, member, indent + 2);
  }
}

}  // namespace

std::string yaml_text(const Value& value) {
  std::string out;
  append_yaml(out, value, 0);
  return out;
}

std::string yaml_comment(std::string_view text) {
  std::string out = "# ";
  for (const char c : text) out += c >= ' ' && c <= '~' ? c : '?';
  return out + "\n";
}

}  // namespace sim::drill
