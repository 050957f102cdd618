// The round's table, for people and for machines.
#pragma once

#include <string>
#include <vector>

#include "tools/programs/compose/round.hpp"
#include "tools/sweep/prelude.hpp"

namespace sim::servers::compose {

class RoundTable {
 public:
  explicit RoundTable(const Plan& plan);

  std::string heading() const;
  /// `above`: the verdict of the row before, which is not repeated.
  std::string row(const Cell& cell, const std::string& above, bool has_colour) const;

 private:
  std::size_t width_ = 0;  // of the first column
};

/// Each cause of a bad cell once, with its message, its story and the command that replays it.
std::string causes_text(const std::vector<Cell>& cells, const std::string& program);
/// Adds the cells to what the report of the seeds begins with.
void add_cells(cli::Prelude& prelude, const std::vector<Cell>& cells, const std::string& program);

}  // namespace sim::servers::compose
