#include "tools/lab/gist.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <sstream>
#include <string_view>

#include "tools/explain/look_text.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli::lab {

namespace {

using Rows = std::vector<std::string>;

constexpr std::string_view kQuotation = "  ";

Rows split_rows(const std::string& text) {
  Rows out;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) out.push_back(line);
  return out;
}

std::string without_folder(std::string text, const std::string& folder) {
  if (folder.empty()) return text;
  const std::string prefix = folder + "/";
  for (std::size_t at = text.find(prefix); at != std::string::npos; at = text.find(prefix, at)) text.erase(at, prefix.size());
  return text;
}

/// A line in at most `most` rows. Its end is cut, but `ending` stays.
Rows line_rows(std::string line, const std::string& ending, std::size_t most, std::size_t columns) {
  const std::string indent(line.starts_with(kQuotation) ? kQuotation : "");
  const std::size_t width = columns - indent.size();
  line.erase(0, line.find_first_not_of(" \t"));
  Rows out = split_rows(wrapped(line + ending, width, 0));
  for (std::size_t length = std::min(line.size(), most * width); out.size() > most && length > 0; --length)
    out = split_rows(wrapped(cut_to(line, length) + ending, width, 0));
  for (std::string& row : out) row = cut_to(row, width).insert(0, indent);
  return out;
}

/// The quoted line that says what went wrong: the last one that is not indented and has a word for it, or else the last one.
std::optional<std::size_t> error_line(const Rows& lines) {
  constexpr std::array<std::string_view, 5> words{"Error", "error", "Exception", "panic:", "panicked"};
  std::optional<std::size_t> last;
  for (std::size_t i = lines.size(); i-- > 1;) {
    if (!lines[i].starts_with(kQuotation)) continue;
    if (!last) last = i;
    const bool indented = lines[i].find_first_not_of(" \t") != kQuotation.size();
    const auto has = [&](std::string_view word) { return lines[i].find(word) != std::string::npos; };
    if (!indented && std::any_of(words.begin(), words.end(), has)) return i;
  }
  return last;
}

/// The innermost call in the student's code. Python names it just before the error, and Go and Java just after it.
std::optional<std::size_t> own_line(const Rows& lines, std::size_t error, const std::vector<std::string>& files) {
  const auto is_own = [&](std::size_t i) {
    const auto named = [&](const std::string& file) { return lines[i].find(file) != std::string::npos; };
    return lines[i].starts_with(kQuotation) && std::any_of(files.begin(), files.end(), named);
  };
  for (std::size_t distance = 1; distance < lines.size(); ++distance) {
    if (distance < error && is_own(error - distance)) return error - distance;
    if (error + distance < lines.size() && is_own(error + distance)) return error + distance;
  }
  return std::nullopt;
}

/// The quoted lines that matter most, the best first.
std::vector<std::size_t> key_lines(const Rows& lines, const std::vector<std::string>& files) {
  const auto error = error_line(lines);
  if (!error) return {};
  const auto own = own_line(lines, *error, files);
  if (!own) return {*error};
  const std::size_t source = *own + 1;  // Python quotes the code of a call below it
  if (source < *error) return {*error, *own, source};
  return {*error, *own};
}

}  // namespace

std::vector<std::string> gist_of(const std::string& message, const GistWish& wish) {
  constexpr std::size_t rows_of_a_line = 2;
  Rows lines = split_rows(without_folder(message, wish.folder));
  if (lines.empty()) lines.emplace_back();
  std::vector<std::size_t> order = key_lines(lines, wish.files);
  const std::size_t first_rows = std::max(wish.rows, rows_of_a_line + order.size()) - order.size();
  // Then the other sentences, and then the other quotations, from the last.
  for (std::size_t i = 1; i < lines.size(); ++i) {
    if (!lines[i].starts_with(kQuotation)) order.push_back(i);
  }
  for (std::size_t i = lines.size(); i-- > 1;) order.push_back(i);

  std::map<std::size_t, Rows> shown;
  shown[0] = line_rows(lines.front(), wish.place.empty() ? "" : " (" + wish.place + ")", first_rows, wish.columns);
  std::size_t used = shown[0].size();
  for (const std::size_t i : order) {
    if (used >= wish.rows) break;
    if (shown.contains(i)) continue;
    shown[i] = line_rows(lines[i], "", std::min(rows_of_a_line, wish.rows - used), wish.columns);
    used += shown[i].size();
  }
  Rows out;
  for (const auto& [line, rows] : shown) out.insert(out.end(), rows.begin(), rows.end());
  return out;
}

}  // namespace sim::cli::lab
