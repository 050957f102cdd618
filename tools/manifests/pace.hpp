// Pace: how many seconds the workloads need at most, by their probes, hooks and strategies. What takes longer is stuck.
#pragma once

#include <cstdint>

#include "tools/manifests/app.hpp"

namespace sim::manifests {

struct Pace {
  Pace(const App& app, const Value::List& images, std::int64_t machines);

  std::int64_t start = 0;  ///< from the beginning of the run until all pods are ready
  std::int64_t roll_out = 0;
  std::int64_t drain = 0;  ///< of one machine
};

}  // namespace sim::manifests
