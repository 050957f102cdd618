// Drill: takes a cluster through the trials, finds the causes of what goes wrong, and tries their cures on the same seeds.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/drill/causes.hpp"

namespace sim::drill {

/// The worst that a workload saw in the runs of a trial.
struct Cell {
  std::int64_t requests = 0;  ///< in the run with most failures
  std::int64_t failed = 0;
  std::int64_t down_ms = 0;
  std::int64_t restarts = 0;
  bool ended = true;
};

struct Finding {
  std::size_t workload = 0;
  Cause cause;
  std::string variant;  ///< these two repeat the run that shows it
  std::uint64_t seed = 0;
  /// With all of these, the workload had no finding in the same runs. The first is for this cause. Empty: none held.
  std::vector<Cure> cure{};
};

struct TrialResult {
  std::string name;
  std::size_t runs = 0;       ///< 0: it does not apply
  std::vector<Cell> cells{};  ///< by workload
  std::vector<Finding> findings{};
  check::Caveats caveats{};
};

/// `app` has the objects of the scenario. Workloads in `excused` get no findings.
Result<TrialResult> run_trial(const Value& scenario, const manifests::App& app, std::string_view trial, const Runner& runner,
                              const std::vector<bool>& excused);

}  // namespace sim::drill
