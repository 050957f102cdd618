#include "tools/explain/pair.hpp"

#include "sim/scenario/run.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"

namespace sim::cli {

void finish(Lockstep& pair) {
  constexpr std::uint64_t piece = 16;
  Progress progress;
  for (std::uint64_t steps = 1; pair.step(); ++steps) {
    if (steps % piece != 0) continue;
    const Run& run = pair.left();
    progress.show(static_cast<double>(run.world().now().ns), static_cast<double>(run.scenario().duration.ns), steps, "events");
  }
}

}  // namespace sim::cli
