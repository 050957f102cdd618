// The whole command `simulate`, for any registry of protocols.
#pragma once

#include "sim/scenario/registry.hpp"

namespace sim::cli {

/// Runs `simulate` with these arguments. Other projects can pass their own protocols.
int run(int argc, char** argv, const Registry& registry);
/// The same, but protocols are added only if the command needs them. `check` needs none, and starts faster.
int run(int argc, char** argv, void (*add_systems)(Registry&));

}  // namespace sim::cli
