// Keeps the DiskCondition of a node current (sim/node/disk_condition.hpp).
#pragma once

#include <cstdint>

#include "sim/engine/stage.hpp"

namespace sim {

enum class DiskNews : std::uint8_t { trouble_changed, power_lost, damaged };

/// False: the node keeps no file system of its own, and nothing has changed.
bool tell_file_system(Stage& stage, NodeId id, DiskNews news);

}  // namespace sim
