#include "sim/shrink/cause.hpp"

#include <algorithm>
#include <array>

#include "sim/core/scan.hpp"
#include "sim/shrink/masking.hpp"

namespace sim::explore {

namespace {

constexpr std::string_view kNode = "NODE";
constexpr std::string_view kNumber = "N";

using scan::has_digit;
using scan::is_digit;

bool in_word(char c) { return scan::is_alnum(c) || c == '_' || c == '-' || c == '.'; }

bool is_unit(std::string_view text) {
  constexpr std::array<std::string_view, 6> units{"ns", "us", "ms", "s", "min", "h"};
  return std::find(units.begin(), units.end(), text) != units.end();
}

/// Whether a word is a digest: at least eight characters, all hexadecimal.
bool is_hash(std::string_view word) {
  return word.size() >= 8 && has_digit(word) &&
         std::all_of(word.begin(), word.end(), [](char c) { return is_digit(c) || (c >= 'a' && c <= 'f'); });
}

/// The length of the number at the beginning: that of "4.25" in "4.25s".
std::size_t number_length(std::string_view text) {
  std::size_t n = 0;
  while (n < text.size() && (is_digit(text[n]) || (n > 0 && text[n] == '.' && n + 1 < text.size() && is_digit(text[n + 1])))) ++n;
  return n;
}

std::string word_without_numbers(std::string_view word) {
  if (is_hash(word)) return std::string(kNumber);
  std::string out;
  while (!word.empty()) {
    const std::size_t n = number_length(word);
    if (n == 0) {
      out += word.front();
      word.remove_prefix(1);
      continue;
    }
    out += kNumber;
    word.remove_prefix(n);
    if (is_unit(word)) break;
  }
  return out;
}

/// Replaces lists such as "N, N and N", of any length, by "N, ...".
std::string without_lists(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    bool replaced = false;
    for (const std::string_view item : {kNode, kNumber}) {
      const std::string next = ", " + std::string(item);
      const std::string last = " and " + std::string(item);
      if (!text.starts_with(std::string(item) + next) || (!out.empty() && in_word(out.back()))) continue;
      text.remove_prefix(item.size());
      while (text.starts_with(next)) text.remove_prefix(next.size());
      if (text.starts_with(last)) text.remove_prefix(last.size());
      if (text.starts_with(" more")) text.remove_prefix(std::string_view(" more").size());
      out += std::string(item) + ", ...";
      replaced = true;
      break;
    }
    if (replaced || text.empty()) continue;
    out += text.front();
    text.remove_prefix(1);
  }
  return out;
}

}  // namespace

std::string mask_claim_text(std::string_view message, const NodeNames& names) {
  std::string out;
  while (!message.empty() && !message.starts_with("; ")) {
    if (const std::size_t n = names.length_in(message); n > 0) {
      out += kNode;
      message.remove_prefix(n);
      continue;
    }
    if (message.front() == '"') {
      const std::size_t end = message.find('"', 1);
      const std::string_view quoted = message.substr(0, end == std::string_view::npos ? message.size() : end + 1);
      out += has_digit(quoted) ? "\"...\"" : std::string(quoted);
      message.remove_prefix(quoted.size());
      continue;
    }
    std::size_t n = 0;
    while (n < message.size() && in_word(message[n])) ++n;
    std::string_view word = message.substr(0, n);
    while (word.ends_with('.') || word.ends_with('-')) word.remove_suffix(1);  // it ends a sentence
    if (word.empty()) word = message.substr(0, 1);
    out += word_without_numbers(word);
    message.remove_prefix(word.size());
  }
  return out;
}

std::string cause_of(std::string_view message, std::span<const std::string> node_names) {
  return without_lists(mask_claim_text(message, NodeNames(node_names)));
}

}  // namespace sim::explore
