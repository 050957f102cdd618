#include "tools/lab/plain_text.hpp"

#include <algorithm>

#include "sim/core/utf8.hpp"
#include "sim/scenario/lenient_json.hpp"

namespace sim::cli::lab {

namespace {

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
constexpr char kEndOfFileOfDos = '\x1A';

bool is_binary(std::string_view bytes) {
  return std::any_of(bytes.begin(), bytes.end(), [](char c) { return static_cast<unsigned char>(c) < '\a'; });
}

/// Windows PowerShell's Set-Content writes the system's code page. Whichever that is, different letters stay different.
std::string from_latin1(std::string_view bytes) {
  std::string out;
  for (const char c : bytes) exports::append_code(out, static_cast<unsigned char>(c));
  return out;
}

/// A file that was converted twice has CR CR LF. One that was put together from others has a mark at the start of each.
std::string with_unix_lines(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    while (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
    out += text.substr(0, end);
    text.remove_prefix(end);
    if (text.empty()) break;
    out += '\n';
    const std::size_t ending = text.starts_with("\r\r\n") ? 3 : text.starts_with("\r\n") ? 2 : 1;
    text.remove_prefix(ending);
  }
  return out;
}

bool is_shebang(std::string_view line) {
  if (!line.starts_with("#!")) return false;
  const std::size_t path = line.find_first_not_of(' ', 2);
  return path != std::string_view::npos && line[path] == '/';
}

std::string with_shebang_first(std::string text) {
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    const std::size_t begin = std::min(text.find_first_not_of(" \t", at), end);
    const std::string line = text.substr(begin, end - begin);
    if (is_shebang(line)) return begin == 0 ? text : line + "\n" + text.erase(at, end + 1 - at);
    if (!line.empty() && !line.starts_with('#') && !line.starts_with("//")) break;
    at = end + 1;
  }
  return text;
}

/// Python believes a comment in the first two lines that names the encoding (PEP 263), so it must follow a conversion.
std::string declared_as_utf8(std::string text) {
  constexpr std::string_view name_letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
  std::size_t begin = 0;
  for (int line = 0; line < 2 && begin < text.size(); ++line) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    const std::size_t key = std::min(text.find("coding:", begin), text.find("coding=", begin));
    if (key < end && text[text.find_first_not_of(" \t", begin)] == '#') {
      const std::size_t name = std::min(text.find_first_not_of(" \t", key + std::string_view("coding:").size()), end);
      return text.replace(name, std::min(text.find_first_not_of(name_letters, name), end) - name, "utf-8");
    }
    begin = end + 1;
  }
  return text;
}

}  // namespace

std::string plain_text(std::string_view bytes) {
  const Result<std::string> decoded = as_utf8(bytes);
  if (!decoded || is_binary(*decoded)) return std::string(bytes);
  std::string text = *decoded;
  if (text.ends_with(kEndOfFileOfDos)) text.pop_back();
  const bool was_utf8 = exports::valid(bytes) == bytes && bytes.find('\0') == std::string_view::npos;
  if (exports::valid(text) != text)
    text = from_latin1(text.starts_with(kByteOrderMark) ? text.substr(kByteOrderMark.size()) : text);
  text = with_shebang_first(with_unix_lines(text));
  return was_utf8 ? text : declared_as_utf8(std::move(text));
}

std::string with_shebang(std::string script, std::string_view shebang) {
  if (script.starts_with("#!")) return script.replace(0, script.find('\n'), shebang);
  // The first empty line makes room, so that an error below it names the line that the student sees.
  script.insert(0, std::string(shebang) + "\n");
  if (const std::size_t empty = script.find("\n\n"); empty != std::string::npos) script.erase(empty, 1);
  return script;
}

}  // namespace sim::cli::lab
