// What another system, such as a cloud's autoscaler, may ask of a cluster. It sends to all nodes of the control plane, and the one
// that runs the controllers acts. Each message may be repeated.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"

namespace protocols::kubernetes {

/// The answer is a Capacity.
struct AskCapacity {
  SIM_DESCRIBE(AskCapacity)
};

/// A pod for which the scheduler has found no node.
struct Unplaced {
  std::string name;
  std::int64_t millicores = 0;
  std::int64_t memory = 0;
  std::string zone;  ///< of its volumes, or empty
  SIM_DESCRIBE(Unplaced, name, millicores, memory, zone)
};

struct NodeUse {
  std::string name;
  sim::NodeId kubelet{};
  bool ready = false;
  std::uint32_t pods = 0;       ///< without finished ones, and those of DaemonSets
  std::int64_t millicores = 0;  ///< what these request
  SIM_DESCRIBE(NodeUse, name, kubelet, ready, pods, millicores)
};

struct Capacity {
  std::vector<Unplaced> unschedulable;
  std::vector<NodeUse> nodes;
  SIM_DESCRIBE(Capacity, unschedulable, nodes)
};

/// Cordons a node and evicts its pods, as far as their budgets allow.
struct DrainNode {
  std::string name;
  SIM_DESCRIBE(DrainNode, name)
};

/// The machine of this kubelet no longer exists. Its Node is deleted, and then its pods.
struct MachineGone {
  sim::NodeId kubelet{};
  SIM_DESCRIBE(MachineGone, kubelet)
};

}  // namespace protocols::kubernetes
