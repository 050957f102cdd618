#include "tools/explain/telling.hpp"

#include <algorithm>
#include <utility>

#include "sim/core/scan.hpp"
#include "sim/explain/layout.hpp"
#include "sim/explain/recording.hpp"
#include "sim/explain/teller.hpp"
#include "sim/scenario/evidence.hpp"
#include "sim/scenario/timeline_recorder.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"

namespace sim::cli {

namespace {

std::size_t story_columns() { return std::max(terminal_columns(), kScreenColumns); }

std::string coloured(const story::Row& row) {
  using Kind = Timeline::Story::Line::Kind;
  if (row.line == nullptr) return faint(row.place + row.text);
  if (row.line->kind == Kind::fault || row.line->kind == Kind::lost_message) return row.place + yellow(row.text);
  return row.place + (row.line->kind == Kind::operation ? bold(row.text) : row.text);
}

std::optional<Timeline> timeline_in(std::string_view trace) {
  auto reader = TraceReader::begin(scan::take_line(trace), {.values = true});
  if (!reader) return std::nullopt;
  while (!trace.empty()) {
    if (reader->line(scan::take_line(trace))) return std::nullopt;
  }
  return (*std::move(reader)).finish();
}

}  // namespace

Timeline recorded_to_end(Run& run) {
  TimelineRecorder recorder(run.scenario(), {.values = story::needs_fields(run.scenario())});
  run.world().watch(&recorder);
  run.finish();
  run.world().watch(nullptr);
  return std::move(recorder).finish(run, run.report());
}

std::string story_rows(const Timeline::Story& story, std::size_t columns) {
  std::string text;
  for (const story::Row& row : story::rows_of(story, columns)) text += coloured(row) + "\n";
  return text;
}

Timeline::Story story_for_screen(const Timeline& timeline, std::span<const EventId> decisive) {
  constexpr std::size_t kMaxMessageRows = 4;
  const Timeline::Claim* violation = story::first_violated(timeline);
  const std::string message = violation == nullptr ? "" : violation->headline();
  const std::size_t message_rows = 1 + lines_in(wrapped_message(message, kScreenColumns - kLabelColumns, 0));
  // The verdict has two rows before its message, and a command follows.
  const std::size_t verdict_rows = 3 + std::min(message_rows, kMaxMessageRows);
  return story::Teller(timeline, decisive).tell({.rows = kScreenLines - verdict_rows, .columns = story_columns()});
}

std::string story_rows(const Timeline::Story& story) { return story_rows(story, story_columns()); }

Report without_quoted_log(Report report) {
  for (ClaimReport& claim : report.claims) {
    if (&claim == report.violation()) claim.message = summary_of(claim);
  }
  return report;
}

std::optional<StoredStory> story_in_bundle(std::string_view text) {
  const Result<Bundle> bundle = parse_bundle(text);
  return bundle ? story_in_bundle(*bundle) : std::nullopt;
}

std::optional<StoredStory> story_in_bundle(const Bundle& bundle) {
  if (!bundle.run) return std::nullopt;
  const Result<std::string> trace = bundle.run->trace();
  const std::optional<Timeline> timeline = trace ? timeline_in(*trace) : std::nullopt;
  if (!timeline || story::first_violated(*timeline) == nullptr) return std::nullopt;
  return StoredStory{.headline = story::first_violated(*timeline)->headline(), .story = story_for_screen(*timeline)};
}

}  // namespace sim::cli
