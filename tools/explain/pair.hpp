// Two runs side by side, with a progress bar.
#pragma once

#include "sim/shrink/lockstep.hpp"
#include "tools/host/report/running.hpp"

namespace sim::cli {

/// Runs both until they differ, or to their end.
void finish(Lockstep& pair);

}  // namespace sim::cli
