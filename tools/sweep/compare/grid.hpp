// Grid: runs the same seeds with every combination of some settings. The results do not depend on the number of threads.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "sim/scenario/scenario.hpp"
#include "tools/host/report/words.hpp"
#include "tools/sweep/sweep.hpp"

namespace sim::cli {

struct Task;

/// One combination of settings.
struct Cell {
  std::vector<std::string> values;  ///< one for each axis
  Scenario scenario;
};

/// A figure over many runs. Add the numbers always in the same order: then the result is the same to the last bit.
class Spread {
 public:
  void add(double number);
  std::uint64_t count() const { return count_; }
  double mean() const { return mean_; }
  double least() const { return least_; }
  double greatest() const { return greatest_; }
  /// The standard deviation of a sample; 0 for one number.
  double deviation() const;

 private:
  std::uint64_t count_ = 0;
  double mean_ = 0;
  double squares_ = 0;  // sum of the squared distances from the mean
  double least_ = 0;
  double greatest_ = 0;
};

/// Seeds that violate one claim.
struct Hits {
  std::uint64_t seeds = 0;
  std::uint64_t first = 0;  ///< the lowest of them
};

/// The results of one cell.
struct CellTally {
  std::uint64_t violated = 0;   ///< number of seeds
  std::uint64_t undecided = 0;  ///< number of seeds
  std::map<std::string, Hits> violations;
  std::map<std::string, Spread> figures;
  check::Caveats caveats;  ///< the claims that a run without a violation could not judge
  Unpromised unpromised;
  std::vector<verdicts::Remark> remarks{};
};

/// The results of all cells, for the same seeds.
struct GridTally {
  std::vector<CellTally> cells;
  std::uint64_t seeds = 0;   ///< the first ones of those that were asked for
  std::uint64_t digest = 0;  ///< of the digests of all runs
  Ended ended{};
  double wall = 0;  ///< seconds
};

/// Runs each seed in each cell. A run goes on after a violation, so that its figures can be compared. `measures` and
/// `judged`: also collect figures that make runs slower (figures_in). `bounds.stop_after` is ignored.
GridTally run_grid(const std::vector<Cell>& cells, const SweepBounds& bounds, unsigned jobs, bool measures, bool judged);
/// The same with the help of other ranks. They make their task with grid_task().
GridTally run_grid(const std::vector<Cell>& cells, const SweepBounds& bounds, unsigned jobs, bool measures, bool judged,
                   Ranks& ranks);
Result<Task> grid_task(const Value& description, const Registry& registry);

}  // namespace sim::cli
