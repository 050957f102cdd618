// Figures: the numbers of one run, by name, so that many runs can be compared.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/run.hpp"

namespace sim::cli {

class PartitionLog;

/// A number that runs of a scenario can have.
struct Figure {
  std::string name;
  std::string doc;
  bool usual = true;  ///< a comparison shows it without being asked, if it changes
};

/// All figures of a scenario: those of its clients, of partitions and messages, the measures of its protocols, and its claims. A
/// measure that is not a number never has a value.
std::vector<Figure> figures_of(const Scenario& scenario);

/// Whether a figure comes from a measure or a partition. Runs without such figures are faster (Run::Options::measures).
bool needs_measures(const std::string& figure);

/// The figure that tells whether the history is linearizable. It must be asked for, because judging a history can take long.
inline constexpr const char* kLinearizable = "clients.linearizable";

/// The figures that a finished run has. `report` may be older than the run's end, if the run went on after a violation. Without
/// `partitions`, the figures that need measures are missing. `judged`: with kLinearizable.
std::vector<std::pair<std::string, double>> figures_in(const Run& run, const Report& report, const PartitionLog* partitions,
                                                       bool judged = false);

}  // namespace sim::cli
