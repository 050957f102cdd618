// Reasons: the viewer's Inquiry without a thread. The page gives the run to another worker, and brings its answer back.
#pragma once

#include <string>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace playground {

/// The other worker's part: looks for the reasons of the bundle's failure, and sends them to the page.
sim::cli::Exit send_reasons(const std::string& path, const sim::Registry& registry);

}  // namespace playground
