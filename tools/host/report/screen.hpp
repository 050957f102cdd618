// Screen: fits the parts of a report on one screen.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace sim::cli {

inline constexpr std::size_t kScreenColumns = 80;
inline constexpr std::size_t kScreenLines = 24;
/// The column at which a line continues after its label.
inline constexpr std::size_t kLabelColumns = 11;

/// A part of a report: items of one or more whole lines, the most important first.
struct ScreenPart {
  std::vector<std::string> items;
  std::size_t least = 1;  ///< so many items are shown even if the screen is full
  bool counted = false;   ///< a line says how many items are not shown
};

std::size_t lines_in(std::string_view text);
/// A label without colours, and a text that is wrapped beside it.
std::string labelled_lines(std::string_view label, std::string_view text);

/// The parts in their order. They take turns in getting more items, until the screen is full.
std::string fitted(const std::vector<ScreenPart>& parts);

/// Text without colours as one line of at most `columns`. It ends with "..." if something is missing.
std::string clipped(std::string_view text, std::size_t columns);
/// Text as at most `lines` lines that begin at column `indent`. The first one is meant to follow a label.
std::string clipped_lines(std::string_view text, std::size_t lines, std::size_t indent);

/// Counts claims by their system and result: "raft  31 hold, 4 of 9 coverage goals met".
class ClaimCounts {
 public:
  enum class As : unsigned char { violated, undecided, holds, not_judged, reached, not_reached, known };
  void add(std::string_view claim, As result);
  /// A line for each system, under the label "claims". If there are very many systems, the last ones share a line.
  std::string text() const;

 private:
  struct Row {
    std::string system;
    std::vector<As> results;
  };
  std::vector<Row> rows_;
};

}  // namespace sim::cli
