#include "sim/explain/layout.hpp"

#include <algorithm>

#include "sim/core/scan.hpp"

namespace sim::story {

namespace {

bool begins_letter(char c) { return !scan::continues_letter(c); }

std::size_t letters_in(std::string_view text) { return static_cast<std::size_t>(std::ranges::count_if(text, begins_letter)); }

/// Up to the last blank that fits. A word that is longer than a row is split.
std::string_view take_row(std::string_view& text, std::size_t width) {
  if (letters_in(text) <= width) return scan::take(text, text.size());
  std::size_t end = 0;
  for (std::size_t letters = 0; letters < width || !begins_letter(text[end]); ++end) letters += begins_letter(text[end]) ? 1 : 0;
  const std::size_t blank = text.rfind(' ', end);
  const bool has_blank = blank != scan::kNowhere && blank > end / 3;
  const std::string_view row = scan::take(text, has_blank ? blank : end);
  if (has_blank) scan::take(text, 1);
  return row;
}

std::string blanks_beside(std::string_view text, std::size_t width) {
  return std::string(width - std::min(width, letters_in(text)), ' ');
}

/// "4.1257s".
std::string time_text(Time at) {
  constexpr std::int64_t kUnit = 100'000;
  constexpr std::int64_t kUnitsInSecond = 10'000;
  const std::int64_t units = (at.ns + kUnit / 2) / kUnit;
  return std::to_string(units / kUnitsInSecond) + "." + std::to_string(kUnitsInSecond + units % kUnitsInSecond).substr(1) + "s";
}

}  // namespace

std::vector<Row> rows_of(const Timeline::Story& story, std::size_t columns) {
  constexpr std::size_t kMinTextWidth = 30;
  constexpr std::size_t kHangingIndent = 2;
  std::size_t event_width = std::string_view("event").size();
  std::size_t time_width = 0;
  std::size_t node_width = std::string_view("node").size();
  for (const Timeline::Story::Line& line : story.lines) {
    event_width = std::max(event_width, std::to_string(line.event).size());
    time_width = std::max(time_width, time_text(line.at).size());
    node_width = std::max(node_width, letters_in(line.node));
  }
  const auto place_of = [&](const std::string& event, const std::string& time, const std::string& node) {
    return blanks_beside(event, event_width) + event + " " + blanks_beside(time, time_width) + time + " " + node +
           blanks_beside(node, node_width) + " ";
  };
  std::vector<Row> rows;
  const auto add = [&](std::string place, std::string_view text, const Timeline::Story::Line* line) {
    const std::size_t indent = letters_in(place);
    std::size_t width = std::max(columns, indent + kMinTextWidth) - indent;
    rows.push_back({.place = std::move(place), .text = std::string(take_row(text, width)), .line = line});
    width -= kHangingIndent;
    while (!text.empty())
      rows.push_back(
          {.place = std::string(indent + kHangingIndent, ' '), .text = std::string(take_row(text, width)), .line = line});
  };
  if (!story.lines.empty()) add(place_of("event", "time", "node"), "what happens", nullptr);
  for (const Timeline::Story::Line& line : story.lines)
    add(place_of(std::to_string(line.event), time_text(line.at), line.node), line.text, &line);
  if (!story.left_out.empty()) add("", "left out: " + story.left_out, nullptr);
  return rows;
}

std::string text_of(const Timeline::Story& story, std::size_t columns) {
  std::string text;
  for (const Row& row : rows_of(story, columns)) text += row.place + row.text + "\n";
  return text;
}

}  // namespace sim::story
