#include "tools/host/report/running.hpp"

#include "tools/host/report/run_progress.hpp"

namespace sim::cli {

void advance(Run& run, std::uint64_t events) {
  if (events == kAllEvents) return finish(run);
  constexpr std::uint64_t piece = 16;  // an event may take long with a hundred thousand nodes
  Progress progress;
  const std::uint64_t begun = run.world().counters().events;
  for (std::uint64_t steps = 0; begun + steps < events && run.step();) {
    if (++steps % piece == 0) progress.show(static_cast<double>(steps), static_cast<double>(events - begun), steps, "events");
  }
}

void finish(Run& run) {
  RunProgress progress(RunProgress::Lines::never);
  while (run.step()) progress.see(run);
}

}  // namespace sim::cli
