// The viewer in a worker, on a canvas of the page. It stands for viz/app/window.cpp and tools/view/command.cpp.
#pragma once

#include "sim/core/value.hpp"
#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"
#include "viz/panels/ui.hpp"

namespace playground {

/// Opens the request's file with its forks. From then on the worker calls viewer_frame(). Mistakes are reported on stderr.
sim::cli::Exit open_viewer(const sim::Value& request, const sim::Registry& registry);

/// The state of this worker's one viewer.
viz::Ui& the_ui();

}  // namespace playground
