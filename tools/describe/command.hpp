// simulate describe.
#pragma once

#include <string>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// With all details.
Exit describe_system(const std::string& name, bool json, const Registry& registry);

/// On one screen.
Exit introduce_system(const std::string& name, const Registry& registry);

}  // namespace sim::cli
