// simulate describe.
#pragma once

#include <string>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

Exit describe_system(const std::string& name, bool json, const Registry& registry);

}  // namespace sim::cli
