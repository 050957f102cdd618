// Pace: how many seconds the workloads need at most, by their probes, hooks and strategies. What takes longer is stuck.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "tools/manifests/app.hpp"

namespace sim::manifests {

struct Pace {
  /// No phase of a run is longer, in seconds.
  static constexpr std::int64_t kLongestPhase = 7'200;
  /// For the `not_simulated` of a scenario with a phase that would be longer.
  static constexpr std::string_view kCut =
      "the run is cut short: a start, a rollout or a drain gets at most 2h, and the probes, hooks and strategies may need more";

  Pace(const App& app, const Value::List& images, std::int64_t nodes);
  /// Of these workloads alone.
  Pace(const App& app, const std::vector<const Workload*>& workloads, const Images& images, std::int64_t nodes);

  std::int64_t start = 0;  ///< from the beginning of the run until all pods are ready
  std::int64_t roll_out = 0;
  std::int64_t drain = 0;  ///< of one node
};

/// From the creation of one of its pods until that is ready.
std::int64_t seconds_to_ready(const Workload& workload, const Images& images);
/// From the deletion of one of its pods until that is gone.
std::int64_t seconds_to_stop(const Workload& workload, const Images& images);

}  // namespace sim::manifests
