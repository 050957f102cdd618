// The commands of `simulate` that the page offers, in a module of their own.
#pragma once

#include "sim/core/value.hpp"
#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace playground {

/// `request` is a Request of site/playground/process.js.
extern "C" sim::cli::Exit playground_command(const sim::Value& request, const sim::Registry& registry);

}  // namespace playground
