// simulate validate.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

Exit validate_scenarios(const std::vector<std::string>& paths, const Registry& registry);

}  // namespace sim::cli
