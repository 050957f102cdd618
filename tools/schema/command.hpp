// simulate schema.
#pragma once

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

Exit print_schema(const Registry& registry);

}  // namespace sim::cli
