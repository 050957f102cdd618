// The calculation of the HorizontalPodAutoscaler, for resource metrics. The caller repeats it every 15 s.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "protocols/platform/kubernetes/objects.hpp"

namespace protocols::kubernetes {

/// A pod of the target, and what it used in the `window` before `at`.
struct PodSample {
  const Pod* pod = nullptr;
  std::optional<std::int64_t> cpu{};     ///< thousandths of a core; empty: no metric
  std::optional<std::int64_t> memory{};  ///< bytes
  Time at{};
  Duration window{};
};

/// What the controller remembers of one autoscaler. A new leader starts without it.
struct ScalingHistory {
  std::vector<std::pair<Time, std::int32_t>> wishes;
  std::vector<std::pair<Time, std::int32_t>> changes;  ///< below 0: pods were removed
  SIM_DESCRIBE(ScalingHistory, wishes, changes)
};

/// A container without the request of which a metric's target is a percentage. That metric is unknown for ever.
struct MissingRequest {
  std::string container;  ///< its name
  bool memory = false;    ///< otherwise cpu
};

/// What its metrics can ever make an autoscaler do. It enforces minReplicas and maxReplicas in any case.
struct ScalingReach {
  bool up = false;                        ///< one metric can be computed
  bool down = false;                      ///< all can
  std::vector<MissingRequest> missing{};  ///< the other reason for `false` is Autoscaler::has_other_metric
};

ScalingReach reach_of(const Autoscaler& autoscaler, const PodSpec& spec);

/// What one metric asks for. Empty if it cannot be computed: no pod has a sample that counts, or a container has no request.
std::optional<std::int32_t> replicas_for(const Metric& metric, std::int32_t current, std::span<const PodSample> pods, Time now);

/// The size after stabilization and the limits on its change. It records the wish and the change in `history`.
std::int32_t desired_replicas(const Autoscaler& autoscaler, std::int32_t current, std::span<const PodSample> pods, Time now,
                              ScalingHistory& history);

}  // namespace protocols::kubernetes
