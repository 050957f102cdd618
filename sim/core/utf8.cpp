#include "sim/core/utf8.hpp"

#include <algorithm>

namespace sim::exports {

namespace {

constexpr char32_t kReplacement = 0xFFFD;

}  // namespace

char32_t take_code(std::string_view& text) {
  const auto byte = [&](std::size_t i) { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U; };
  const auto follows = [&](std::size_t i) { return (byte(i) & 0xC0U) == 0x80U; };
  const unsigned first = byte(0);
  std::size_t size = 1;
  char32_t code = kReplacement;
  if (first < 0x80U) {
    code = first;
  } else if (first >= 0xC2U && first < 0xE0U && follows(1)) {
    size = 2;
    code = (first & 0x1FU) << 6U | (byte(1) & 0x3FU);
  } else if (first >= 0xE0U && first < 0xF0U && follows(1) && follows(2)) {
    const char32_t found = (first & 0xFU) << 12U | (byte(1) & 0x3FU) << 6U | (byte(2) & 0x3FU);
    const bool proper = found >= 0x800U && (found < 0xD800U || found > 0xDFFFU);  // neither overlong nor half of a surrogate pair
    if (proper) size = 3;
    if (proper) code = found;
  } else if (first >= 0xF0U && first < 0xF5U && follows(1) && follows(2) && follows(3)) {
    const char32_t found = (first & 7U) << 18U | (byte(1) & 0x3FU) << 12U | (byte(2) & 0x3FU) << 6U | (byte(3) & 0x3FU);
    const bool proper = found >= 0x10000U && found <= 0x10FFFFU;
    if (proper) size = 4;
    if (proper) code = found;
  }
  text.remove_prefix(size);
  return code;
}

void append_code(std::string& out, char32_t code) {
  const auto add = [&](char32_t byte) { out += static_cast<char>(static_cast<unsigned char>(byte)); };
  if (code < 0x80U) {
    add(code);
  } else if (code < 0x800U) {
    add(0xC0U | code >> 6U);
    add(0x80U | (code & 0x3FU));
  } else if (code < 0x10000U) {
    add(0xE0U | code >> 12U);
    add(0x80U | (code >> 6U & 0x3FU));
    add(0x80U | (code & 0x3FU));
  } else {
    add(0xF0U | code >> 18U);
    add(0x80U | (code >> 12U & 0x3FU));
    add(0x80U | (code >> 6U & 0x3FU));
    add(0x80U | (code & 0x3FU));
  }
}

std::string valid(std::string_view text) {
  // Every line of a trace comes through here, and nearly all are ASCII.
  const std::string_view::const_iterator beyond = std::ranges::find_if(text, [](unsigned char c) { return c >= 0x80U; });
  std::string out;
  out.reserve(text.size());
  out.append(text.begin(), beyond);
  text.remove_prefix(out.size());
  while (!text.empty()) append_code(out, take_code(text));
  return out;
}

}  // namespace sim::exports
