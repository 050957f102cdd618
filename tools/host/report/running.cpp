#include "tools/host/report/running.hpp"

#include <fmt/format.h>

namespace sim::cli {

namespace {

/// The main cause of high memory use, if it is high. For example, all servers of a large cluster write to each other. Otherwise
/// empty.
std::string burden_of(const Run& run) {
  constexpr std::size_t many = 1'000'000;
  const std::size_t pending = run.world().pending();
  return pending < many ? "" : fmt::format("{} million on their way", pending / many);
}

}  // namespace

void advance(Run& run, std::uint64_t events) {
  constexpr std::uint64_t piece = 16;  // an event may take long with a hundred thousand nodes
  Progress progress;
  const auto all = static_cast<double>(run.scenario().duration.ns);
  const std::uint64_t begun = run.world().counters().events;
  for (std::uint64_t steps = 0; begun + steps < events && run.step();) {
    if (++steps % piece != 0) continue;
    if (events == kAllEvents) {
      progress.show(static_cast<double>(run.world().now().ns), all, steps, "events", burden_of(run));
    } else {
      progress.show(static_cast<double>(steps), static_cast<double>(events - begun), steps, "events");
    }
  }
}

void finish(Run& run) { advance(run, kAllEvents); }

}  // namespace sim::cli
