// Premises: what in the manifests gives each trial of the game day a meaning. The trial and the examination of its runs both ask
// here.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/manifests/app.hpp"

namespace sim::manifests {

/// A load that an autoscaler should meet.
struct Peak {
  const Service* service = nullptr;
  std::int64_t pods = 0;       ///< it takes so many at the target
  kubernetes::Metric metric;   ///< the one for the processor
  std::int64_t requested = 0;  ///< thousandths of a core, by all containers of a pod

  /// What one pod uses at the target, in thousandths of a core.
  std::int64_t target() const { return metric.utilization > 0 ? requested * metric.utilization / 100 : metric.average; }
};
/// Nothing: requests do not move its autoscaler, or it may not grow.
std::optional<Peak> peak_of(const App& app, const Images& images, const Workload& workload);

/// The pods that its autoscaler keeps at a busy hour. Nothing: that is no more than its manifest has.
std::optional<std::int64_t> busy_replicas(const App& app, const Workload& workload);

/// The place of its constraint over zones, if it is a Deployment whose rollouts can upset that.
std::optional<std::size_t> zone_spread_of(const Workload& workload);

/// The place of the one budget that selects it, if it is replaced when it is evicted.
std::optional<std::size_t> sole_budget_of(const App& app, const Workload& workload);

/// By the keys of the Services, from annotations and from `images`.
struct ProbeNeeds {
  std::vector<std::string> liveness;
  std::vector<std::string> readiness;
};
ProbeNeeds probe_needs_of(const Images& images, const Workload& workload);

/// Whether it is meant to serve throughout a rollout.
bool rolls_while_serving(const App& app, const Workload& workload);

}  // namespace sim::manifests
