// The result of a comparison: as a table and as bars in the terminal, as CSV, as JSON, and as a drawing.
#pragma once

#include <string>
#include <vector>

#include "tools/host/report/figures.hpp"
#include "tools/sweep/compare/axis.hpp"
#include "tools/sweep/compare/grid.hpp"
#include "tools/sweep/compare/options.hpp"

namespace sim::cli {

/// The data of the report.
struct GridReport {
  const CompareOptions& options;
  const std::vector<Axis>& axes;
  const std::vector<Cell>& cells;
  const GridTally& tally;
  std::vector<Figure> known;  ///< all figures of all cells
  std::vector<Figure> shown;  ///< those of the tables
  std::size_t left_out = 0;   ///< number of further figures that change, and are not shown

  /// The figure in that cell. nullptr: no run had it.
  const Spread* at(std::size_t cell, const std::string& figure) const;
};

/// Chooses the figures to show: those that were asked for, or the first ones that differ clearly between cells.
void choose_figures(GridReport& report);

/// The short names of the axes, for a heading: "nodes" for "systems.0.nodes", unless two would be equal.
std::vector<std::string> short_names(const std::vector<Axis>& axes);
/// "nodes=3, loss=5%".
std::string cell_name(const GridReport& report, std::size_t cell);
/// A number to three digits: "0.0123", "12.3", "1,234".
std::string short_number(double number);

/// As text. Lines have at most 80 columns if the values of the settings are short.
std::string grid_text(const GridReport& report);
/// As one JSON object.
std::string grid_json(const GridReport& report);
/// One line for each cell.
std::string grid_csv(const GridReport& report);
/// One diagram for each figure. The first axis goes from left to right, and each combination of the others has its own line.
/// With `against`, that figure goes from left to right, and each cell is a numbered point.
std::string grid_svg(const GridReport& report);

}  // namespace sim::cli
