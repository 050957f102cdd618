// Registered targets: somebody tells a balancer which of its backends to use, as an autoscaling group does.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/core/describe.hpp"

namespace protocols::balancer {

/// To a balancer, which keeps it on its disk: all other backends drain. It answers with TargetHealth.
struct Targets {
  std::uint64_t version = 0;       ///< above 0; an older one is ignored
  std::vector<sim::NodeId> nodes;  ///< ordered
  SIM_DESCRIBE(Targets, version, nodes)
};

struct TargetHealth {
  std::uint64_t version = 0;
  std::vector<sim::NodeId> failing;  ///< by its active checks
  std::uint64_t requests = 0;        ///< since its last start
  SIM_DESCRIBE(TargetHealth, version, failing, requests)
};

}  // namespace protocols::balancer
