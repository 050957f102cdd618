#include "tools/host/report/run_progress.hpp"

#include <fmt/format.h>
#include <unistd.h>

namespace sim::cli {

namespace {

constexpr double kSecondsToFirstLine = 10;
constexpr double kSecondsBetweenLines = 30;

/// The main cause of high memory use, if it is high. For example, all servers of a large cluster write to each other. Otherwise
/// empty.
std::string burden_of(const Run& run) {
  constexpr std::size_t many = 1'000'000;
  const std::size_t pending = run.world().pending();
  return pending < many ? "" : fmt::format("{} million on their way", pending / many);
}

}  // namespace

RunProgress::RunProgress(Lines lines)
    : writes_lines_(lines == Lines::without_terminal && isatty(STDERR_FILENO) == 0),
      next_line_(wall_seconds() + kSecondsToFirstLine) {}

void RunProgress::show(const Run& run) {
  const Duration now = run.world().now() - Time{};
  const Duration end = run.scenario().duration - Time{};
  bar_.show(static_cast<double>(now.ns), static_cast<double>(end.ns), events_, "events", burden_of(run));
  if (!writes_lines_ || wall_seconds() < next_line_) return;
  next_line_ = wall_seconds() + kSecondsBetweenLines;
  complain(fmt::format("still running: at {} of {}, after {} events", brief(now), brief(end), grouped(events_)));
}

}  // namespace sim::cli
