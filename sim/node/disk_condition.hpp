// DiskCondition: for a node that keeps a file system of its own, and so carries out the faults of its disk itself.
#pragma once

#include <cstdint>

#include "sim/core/describe.hpp"

namespace sim {

/// A node saves a default one when it finds none. From then on the engine keeps it current, and a full disk does not stop the node.
/// How long a sync takes stays the engine's business.
struct DiskCondition {
  bool full = false;
  bool lying = false;
  bool damaged = false;  ///< a fault such as `rot` has hit it
  std::uint64_t power_losses = 0;
  Time last_power_loss{};  ///< by the node's steady clock
  SIM_DESCRIBE(DiskCondition, full, lying, damaged, power_losses, last_power_loss)
};

}  // namespace sim
