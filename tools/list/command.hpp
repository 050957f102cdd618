// simulate list.
#pragma once

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

Exit list_systems(const Registry& registry);
Exit list_scenarios();

}  // namespace sim::cli
