// What the page's editor asks about the scenario that is being typed.
#pragma once

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace playground {

/// Sends the mistakes of the file `path` with the changes `sets`, as a list of {"where", "what"}. It runs nothing.
sim::cli::Exit send_mistakes(const sim::Value& request, const sim::Registry& registry);

/// Sends the schema of scenarios, with the settings of `protocols` only: each other protocol would be a download.
sim::cli::Exit send_schema(const sim::Value& request, const sim::Registry& registry);

}  // namespace playground
