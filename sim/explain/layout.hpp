// Layout: a story as the rows of a terminal. A line that is too long goes on in the next row, and loses nothing.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/trace/timeline.hpp"

namespace sim::story {

/// No row is too long.
inline constexpr std::size_t kAnyWidth = SIZE_MAX;

struct Row {
  std::string place;  ///< the event, the time and the node, with the gap after them. Blank if the row continues a line
  std::string text;
  const Timeline::Story::Line* line = nullptr;  ///< nullptr: the heads of the columns, or what is left out
};

/// With the heads of the columns, and with what is left out.
std::vector<Row> rows_of(const Timeline::Story& story, std::size_t columns);

/// The same as one text.
std::string text_of(const Timeline::Story& story, std::size_t columns);

}  // namespace sim::story
