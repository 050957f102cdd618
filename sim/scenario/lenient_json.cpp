#include "sim/scenario/lenient_json.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/core/parse_json.hpp"

namespace sim {

namespace {

void append_utf8(std::string& out, std::uint32_t code) {
  const unsigned more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  out += static_cast<char>(more == 0 ? code : (0xFF80U >> more) | (code >> (6 * more)));
  for (unsigned i = more; i-- > 0;) out += static_cast<char>(0x80U | ((code >> (6 * i)) & 0x3FU));
}

Result<std::string> from_utf16(std::string_view bytes, bool big_endian) {
  if (bytes.size() % 2 == 1 && bytes.ends_with('\n')) bytes.remove_suffix(1);  // a tool has added a line break of one byte
  if (bytes.size() % 2 == 1) return Error{"", "it is UTF-16, but ends in the middle of a character"};
  const auto unit = [&](std::size_t at) -> std::uint32_t {
    if (at >= bytes.size()) return 0;
    const auto byte = [&](std::size_t i) { return std::uint32_t{static_cast<unsigned char>(bytes[at + i])}; };
    return big_endian ? (byte(0) << 8U) | byte(1) : (byte(1) << 8U) | byte(0);
  };
  std::string out;
  for (std::size_t at = 0; at < bytes.size(); at += 2) {
    std::uint32_t code = unit(at);
    if ((code & 0xFC00U) == 0xD800 && (unit(at + 2) & 0xFC00U) == 0xDC00) {
      at += 2;
      code = 0x10000 + ((code & 0x3FFU) << 10U) + (unit(at) & 0x3FFU);
    } else if ((code & 0xF800U) == 0xD800) {
      return Error{"", "it is UTF-16, but has half a surrogate pair at byte " + std::to_string(at)};
    }
    append_utf8(out, code);
  }
  return out;
}

std::string place_in(std::string_view text, std::size_t at) {
  const std::string_view before = text.substr(0, at);
  return "line " + std::to_string(std::count(before.begin(), before.end(), '\n') + 1) + ", column " +
         std::to_string(at - (before.rfind('\n') + 1) + 1);
}

/// The position after the string that begins at `at`. A string ends with its line at the latest.
std::size_t after_string(std::string_view text, std::size_t at) {
  for (++at; at < text.size() && text[at] != '"' && text[at] != '\n'; ++at) at += text[at] == '\\' ? 1 : 0;
  return at + 1;
}

/// The length of the comment, or of the space outside ASCII, with which `rest` begins. npos: a comment without an end.
std::size_t ignorable(std::string_view rest) {
  if (rest.starts_with("//") || rest.starts_with('#')) return std::min(rest.find_first_of("\r\n"), rest.size());
  if (rest.starts_with("\xC2\xA0")) return 2;      // no-break space, from a web page
  if (rest.starts_with("\xEF\xBB\xBF")) return 3;  // byte order mark
  if (!rest.starts_with("/*")) return 0;
  const std::size_t end = rest.find("*/", 2);
  return end == std::string_view::npos ? end : end + 2;
}

/// Overwrites comments and trailing commas with blanks, so that all else keeps its line and column.
std::optional<Error> blank_extras(std::string& text) {
  constexpr std::size_t none = std::string::npos;
  std::size_t comma = none;  // after a value, and followed by nothing so far
  char last = '[';
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view rest = std::string_view(text).substr(at);
    const std::size_t length = ignorable(rest);
    if (length == none) return Error{place_in(text, at), "this comment has no end: */ is missing"};
    const char c = rest.front();
    if (length > 0 || c == ' ' || c == '\t' || c == '\r' || c == '\n') {
      for (const std::size_t end = at + std::max<std::size_t>(length, 1); at < end; ++at) text[at] = text[at] == '\n' ? '\n' : ' ';
      continue;
    }
    if (c == '\'' || rest.starts_with("\u201C") || rest.starts_with("\u201D") || rest.starts_with("\u2018"))
      return Error{place_in(text, at),
                   std::string(c == '\'' ? "single" : "typographic") + " quotes: JSON needs \" around a string"};
    if (c == '`') return Error{place_in(text, at), "this is a code fence of Markdown: remove its lines"};
    if (comma != none && (c == ']' || c == '}')) text[comma] = ' ';
    comma = c == ',' && last != '[' && last != '{' && last != ',' ? at : none;
    last = c;
    at = c == '"' ? after_string(text, at) : at + 1;
  }
  return std::nullopt;
}

/// The parser's message, or its cause if that is a common one.
Error with_cause(Error error) {
  const auto says = [&](std::string_view words) { return error.what.find(words) != std::string::npos; };
  if (says("ill-formed UTF-8")) {
    error.what = "this byte is not UTF-8: save the file as UTF-8";
  } else if (says("object key - invalid literal")) {
    error.what = "the name of a field needs double quotes";
  } else if (says("value - invalid literal")) {
    error.what = "it is not JSON here: a string needs double quotes, and true, false and null are in lower case";
  }
  return error;
}

}  // namespace

// A document begins with an ASCII character. So without a byte order mark, its zero bytes show the encoding (RFC 4627, section 3).
Result<std::string> as_utf8(std::string_view bytes) {
  const auto zero = [&](std::size_t at) { return at < bytes.size() && bytes[at] == '\0'; };
  const bool little = bytes.starts_with("\xFF\xFE") || (!zero(0) && zero(1));
  const bool big = bytes.starts_with("\xFE\xFF") || (zero(0) && !zero(1));
  if ((little && zero(2) && zero(3)) || (zero(0) && zero(1) && bytes.size() > 3 && !zero(3)))
    return Error{"", "it is encoded in UTF-32: save it as UTF-8"};
  return little || big ? from_utf16(bytes, big) : std::string(bytes);
}

Result<Value> parse_lenient_json(std::string_view text) {
  if (auto strict = parse_json(text); strict && text.find('\0') == std::string_view::npos) return strict;
  auto utf8 = as_utf8(text);
  if (!utf8) return utf8.error();
  if (auto error = blank_extras(*utf8)) return *std::move(error);
  auto document = parse_json(*utf8);
  if (!document) return with_cause(document.error());
  return document;
}

}  // namespace sim
