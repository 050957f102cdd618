// The part of a Host that notices failures of its programs, and explains them.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/check/no_evidence.hpp"
#include "sim/engine/lazy_notes.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/servers/host.hpp"
#include "tools/programs/servers/sdk_lines.hpp"

namespace sim::servers {

namespace {

constexpr std::size_t kMaxLogLine = 300;
/// A runtime writes its report in many calls, and may go on running afterwards.
constexpr Duration kReportTakes = 100_ms;
/// From an error of the disk. It is longer than a pause of the default nemesis.
constexpr Duration kStopTakes = 10_s;

/// What a terminal would show of a line, such as that of a progress meter.
std::string as_on_terminal(std::string_view line) {
  const std::string_view text = line.substr(0, line.find_last_not_of('\r') + 1);
  return guest::clipped(text.substr(text.rfind('\r') + 1), kMaxLogLine);
}

std::string shown_log_line(std::string_view whole, const cli::Secrets& secrets) { return as_on_terminal(secrets.masked(whole)); }

/// The innermost frame outside of the C library tells one crash from another.
std::string culprit_in(const std::vector<std::string>& stack) {
  const auto frame =
      std::ranges::find_if(stack, [](const std::string& text) { return text.find(" in libc.so") == std::string::npos; });
  return frame == stack.end() || frame->starts_with('?') ? "" : " in " + *frame;
}

}  // namespace

void Host::keep_log(Ctx& ctx, const guest::Spool& earlier_lines, const std::vector<std::string>& lines) {
  if (!earlier_lines.empty()) {
    const auto write_to = [earlier_lines, secrets = context_->secrets](const LazyNotes::Writer& note) {
      earlier_lines.read([&](std::string_view line) { note(shown_log_line(line, *secrets)); });
    };
    ctx.tell(LazyNotes{.bytes = earlier_lines.size(), .write_to = write_to});
    earlier_lines.read([&](std::string_view line) { judge_log_line(ctx, std::string(line)); });
  }
  for (const std::string& line : lines) {
    ctx.note(shown_log_line(line, *context_->secrets));
    judge_log_line(ctx, line);
  }
}

void Host::judge_log_line(Ctx& ctx, const std::string& whole) {
  read_log(whole);
  const std::optional<LogExcerpt::CrashReport> report = log_.add(as_on_terminal(whole), shown_log_line(whole, *context_->secrets));
  if (!report || !config_.assertions || (!report->is_of_sanitizer && (!must_not_crash() || may_stop(ctx)))) return;
  auto state = ctx.saved<PersistentState>();
  if (!state.crash_report.empty()) return;
  state.crash_report = (report->is_of_sanitizer ? "has a sanitizer's report: " : "has panicked: ") + report->headline;
  keep(ctx, std::move(state));
  ctx.set_timer(CrashReported{}, std::clamp((schedule().end - ctx.steady_now()) / 2, Duration{}, kReportTakes));
}

bool Host::may_stop(const Ctx& ctx) const { return last_disk_error_ && ctx.steady_now() - *last_disk_error_ <= kStopTakes; }

void Host::fail_if_crashed(Ctx& ctx) {
  if (const std::string report = ctx.saved<PersistentState>().crash_report; !report.empty()) fail(ctx, kKeepsRunning, report);
}

void Host::take(Ctx& ctx, const guest::event::Missing& missing) {
  auto state = ctx.saved<PersistentState>();
  if (std::ranges::count(state.missing, masked(missing.what)) > 0) return;  // its Installation has met it too
  state.missing.push_back(masked(missing.what));
  missing_ = state.missing;
  keep(ctx, std::move(state));
}

void Host::take(Ctx& ctx, const guest::event::Crashed& crashed) {
  const std::string end = crashed.program + " " + guest::end_by_status(crashed.signal) + culprit_in(crashed.stack);
  ctx.note(end);
  for (const std::string& frame : crashed.stack) ctx.note("  " + frame);
  if (!crashed.stack.empty())
    stack_ = fmt::format("; the stack of {}: [\n  {}\n  ]", crashed.program, fmt::join(crashed.stack, "\n  "));
  fail_if_crashed(ctx);
  if (!config_.assertions || crashed.task != Task::server || !must_not_crash()) return;
  if (may_stop(ctx)) return remark(ctx, "has crashed just after an error of its disk, which may be on purpose: " + end);
  fail(ctx, kKeepsRunning, "has crashed: " + end);
}

void Host::take(Ctx& ctx, const guest::event::Reported& reported) {
  sdk::Line line = sdk::read_line(reported.line);
  const std::string shown = guest::clipped(masked(reported.line), kMaxLogLine);
  if (const auto* malformed = std::get_if<sdk::Malformed>(&line))
    return give_up(ctx, fmt::format("has written {} to the output for assertions; it begins: {}", malformed->why, shown));
  if (std::holds_alternative<sdk::SetupComplete>(line)) has_completed_setup_ = true;
  auto* assertion = std::get_if<check::programs::Assertion>(&line);
  if (assertion == nullptr) return ctx.note(shown);
  assertion->message = masked(assertion->message);
  if (!assertion->is_sometimes && !assertion->condition) assertion->message = ctx.name() + " " + assertion->message + last_words();
  ctx.tell(std::move(*assertion));
}

// What follows a semicolon is no part of a violation's cause, by which a sweep counts them.
std::string Host::last_words() const {
  std::string words = last_crash_ + stack_;
  if (const std::string log = log_.text(); !log.empty()) words += "; " + log;
  if (!missing_.empty()) words += fmt::format("; Faultline has refused or hidden from it: {}", fmt::join(missing_, ", "));
  return words;
}

void Host::give_up(Ctx& ctx, const std::string& predicate) {
  if (failed_) return;
  failed_ = true;
  ctx.expect(kCanBeSimulated, false, [&] { return *check::no_evidence(ctx.name() + " " + predicate + last_words()); });
}

void Host::fail(Ctx& ctx, std::string_view claim, const std::string& predicate) {
  if (failed_) return;
  failed_ = true;
  ctx.expect(claim, false, [&] { return ctx.name() + " " + predicate + last_words(); });
}

}  // namespace sim::servers
