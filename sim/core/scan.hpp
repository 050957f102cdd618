// Small steps for reading text, without a locale.
#pragma once

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <string_view>

namespace sim::scan {

inline constexpr std::size_t kNowhere = std::string_view::npos;
using Words = std::initializer_list<std::string_view>;

constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }
constexpr bool is_lower(char c) { return c >= 'a' && c <= 'z'; }
constexpr bool is_upper(char c) { return c >= 'A' && c <= 'Z'; }
/// Also each byte of a letter beyond ASCII.
constexpr bool is_letter(char c) { return is_lower(c) || is_upper(c) || static_cast<unsigned char>(c) >= 0x80U; }
constexpr bool is_alnum(char c) { return is_digit(c) || is_letter(c); }

inline bool has_digit(std::string_view text) { return std::any_of(text.begin(), text.end(), is_digit); }
inline bool has_letter(std::string_view text) { return std::any_of(text.begin(), text.end(), is_letter); }
inline bool contains(std::string_view text, std::string_view part) { return text.find(part) != kNowhere; }
inline bool is_one_of(std::string_view text, Words words) { return std::find(words.begin(), words.end(), text) != words.end(); }
inline bool contains_any(std::string_view text, Words parts) {
  return std::any_of(parts.begin(), parts.end(), [&](std::string_view part) { return contains(text, part); });
}
inline bool starts_with_any(std::string_view text, Words parts) {
  return std::any_of(parts.begin(), parts.end(), [&](std::string_view part) { return text.starts_with(part); });
}

/// Up to the first `mark`. Without one, the whole text.
inline std::string_view before(std::string_view text, std::string_view mark) { return text.substr(0, text.find(mark)); }
/// What follows the first `mark`, or the last one. Without one, the whole text.
inline std::string_view after(std::string_view text, std::string_view mark) {
  const std::size_t at = text.find(mark);
  return at == kNowhere ? text : text.substr(at + mark.size());
}
inline std::string_view after_last(std::string_view text, std::string_view mark) {
  const std::size_t at = text.rfind(mark);
  return at == kNowhere ? text : text.substr(at + mark.size());
}

inline std::string_view trimmed(std::string_view text, std::string_view unwanted = " \t\r") {
  text.remove_prefix(std::min(text.find_first_not_of(unwanted), text.size()));
  return text.substr(0, text.find_last_not_of(unwanted) + 1);
}

/// Whether it is a later byte of a letter in UTF-8.
constexpr bool continues_letter(char c) { return (static_cast<unsigned char>(c) & 0xc0U) == 0x80U; }
/// At most the first `size` bytes, with only whole letters.
inline std::string_view beginning(std::string_view text, std::size_t size) {
  while (size > 0 && size < text.size() && continues_letter(text[size])) --size;
  return text.substr(0, size);
}

/// Removes the first `size` characters, or all, and returns them.
inline std::string_view take(std::string_view& text, std::size_t size) {
  const std::string_view taken = text.substr(0, size);
  text.remove_prefix(taken.size());
  return taken;
}
template <class Predicate>
std::string_view take_while(std::string_view& text, Predicate belongs) {
  return take(text, static_cast<std::size_t>(std::find_if_not(text.begin(), text.end(), belongs) - text.begin()));
}
/// The next run of letters and digits. Empty: there is none.
inline std::string_view take_word(std::string_view& text) {
  take_while(text, [](char c) { return !is_alnum(c); });
  return take_while(text, is_alnum);
}
/// Without its line break.
inline std::string_view take_line(std::string_view& text) {
  const std::string_view line = take(text, text.find('\n'));
  take(text, 1);
  return line;
}

}  // namespace sim::scan
