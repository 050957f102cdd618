// The options of `sweep --vary` and `sweep --find`.
#pragma once

#include <string>
#include <vector>

namespace sim::cli {

/// What to compare, and how to show it. The first fields are as in SweepOptions.
struct CompareOptions {
  std::string program;
  std::string path;
  std::string seeds = "1..100";
  std::vector<std::string> sets;
  unsigned jobs = 0;
  std::string time_limit;
  bool json = false;
  std::vector<std::string> vary;      ///< settings to compare, each "PATH=A,B,C"
  std::string find;                   ///< "PATH=LOW..HIGH": the setting whose threshold is wanted; empty: none
  std::vector<std::string> measures;  ///< the figures to show; empty: those that change
  std::string csv;                    ///< file for the table; empty: none
  std::string svg;                    ///< file for the drawing; empty: none
  std::string against;                ///< the figure on the horizontal axis of the drawing; empty: the first setting
  bool plot = false;                  ///< also print bars

  /// Whether there is anything to compare. If not, it is a usual sweep.
  bool wanted() const { return !vary.empty() || !find.empty(); }
};

}  // namespace sim::cli
