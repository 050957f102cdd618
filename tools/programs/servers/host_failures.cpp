// The part of a Host that notices failures of its programs, and explains them.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/wait.h>

#include <algorithm>

#include "sim/check/finding.hpp"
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
std::string_view as_on_terminal(std::string_view line) {
  const std::string_view text = line.substr(0, line.find_last_not_of('\r') + 1);
  return text.substr(text.rfind('\r') + 1);
}

std::string shown_log_line(std::string_view whole, const cli::Secrets& secrets) {
  return guest::clipped(as_on_terminal(secrets.masked(whole)), kMaxLogLine);
}

verdicts::Crash crash_of(const guest::event::Crashed& crashed) {
  verdicts::Crash crash{.program = crashed.program, .signal = crashed.signal};
  for (const std::string& text : crashed.stack) {
    crash.has_more_frames = text == guest::event::kMoreFrames;
    if (!crash.has_more_frames) crash.frames.push_back(verdicts::frame_from(text));
  }
  return crash;
}

}  // namespace

void Host::keep_log(Ctx& ctx, const guest::Spool& earlier_lines, const std::vector<std::string>& lines) {
  if (!earlier_lines.empty()) {
    const auto write_to = [earlier_lines, secrets = context_->secrets](const LazyNotes::Writer& note) {
      const bool is_whole = earlier_lines.read([&](std::string_view line) { note(shown_log_line(line, *secrets)); });
      if (!is_whole) note(guest::kSpoolIsUnreadable);
    };
    ctx.tell(LazyNotes{.bytes = earlier_lines.size(), .write_to = write_to});
    const bool is_whole = earlier_lines.read([&](std::string_view line) {
      find_error(ctx, line);
      judge_log_line(ctx, std::string(line));
    });
    if (!is_whole) give_up(ctx, guest::kSpoolIsUnreadable);
  }
  // First all lines, so that a pending report has its stack.
  for (const std::string& line : lines) find_error(ctx, line);
  for (const std::string& line : lines) {
    ctx.note(shown_log_line(line, *context_->secrets));
    judge_log_line(ctx, line);
  }
}

void Host::find_error(const Ctx& ctx, std::string_view whole) {
  errors_.add(as_on_terminal(whole), as_on_terminal(masked(whole)), ctx.steady_now());
}

void Host::begin_life() {
  log_.begin_life();
  errors_ = {};
  crash_.reset();
}

void Host::judge_log_line(Ctx& ctx, const std::string& whole) {
  read_log(whole);
  const std::optional<LogExcerpt::CrashReport> report =
      log_.add(guest::clipped(as_on_terminal(whole), kMaxLogLine), shown_log_line(whole, *context_->secrets));
  if (!report || !config_.assertions || (!report->is_of_sanitizer && (!must_not_crash() || may_stop(ctx)))) return;
  auto state = ctx.saved<PersistentState>();
  if (state.crash_report) return;
  state.crash_report = {
      .is_of_sanitizer = report->is_of_sanitizer, .headline = report->headline, .lines = errors_.error_since({}).lines};
  keep(ctx, std::move(state));
  ctx.set_timer(CrashReported{}, std::clamp((schedule().end - ctx.steady_now()) / 2, Duration{}, kReportTakes));
}

bool Host::may_stop(const Ctx& ctx) const { return last_disk_error_ && ctx.steady_now() - *last_disk_error_ <= kStopTakes; }

void Host::fail_if_crashed(Ctx& ctx) {
  const std::optional<PendingReport> report = ctx.saved<PersistentState>().crash_report;
  if (!report) return;
  Failure found = failure(FailureKind::panicked, report->is_of_sanitizer ? "has a sanitizer's report" : "has panicked");
  found.process->headline = report->headline;
  if (found.process->error.empty()) found.process->error = report->lines;
  fail(ctx, kKeepsRunning, std::move(found));
}

void Host::take(Ctx& ctx, const guest::event::Missing& missing) {
  auto state = ctx.saved<PersistentState>();
  if (std::ranges::count(state.missing, masked(missing.what)) > 0) return;  // its Installation has met it too
  state.missing.push_back(masked(missing.what));
  missing_ = state.missing;
  keep(ctx, std::move(state));
}

// A name without a dot is that of a service which is missing.
std::vector<std::string> Host::outside_names() const {
  std::vector<std::string> names;
  for (const std::string& what : missing_) {
    if (what.starts_with(kernel::kMissingName) && what.find('.') != std::string::npos)
      names.push_back(what.substr(kernel::kMissingName.size()));
  }
  return names;
}

void Host::take(Ctx& ctx, const guest::event::Crashed& crashed) {
  crash_ = crash_of(crashed);
  const std::string end = crashed.program + " " + guest::end_by_status(crashed.signal);
  const std::string culprit = verdicts::culprit_in(crash_->frames);
  ctx.note(end + culprit);
  for (const std::string& frame : crashed.stack) ctx.note("  " + frame);
  fail_if_crashed(ctx);
  if (!config_.assertions || crashed.task != Task::server || !must_not_crash()) return;
  if (may_stop(ctx)) return remark(ctx, "has crashed just after an error of its disk, which may be on purpose: " + end + culprit);
  Failure found = failure(FailureKind::crashed, "has crashed: " + end);
  found.process->signal = crashed.signal;
  found.process->error = errors_.reason_of_abort(ctx.steady_now()).lines;
  fail(ctx, kKeepsRunning, std::move(found));
}

void Host::take(Ctx& ctx, const guest::event::Reported& reported) {
  sdk::Line line = sdk::read_line(reported.line);
  const std::string shown = guest::clipped(masked(reported.line), kMaxLogLine);
  if (const auto* malformed = std::get_if<sdk::Malformed>(&line))
    return give_up(ctx, fmt::format("has written {} to the output for assertions; it begins: {}", malformed->why, shown));
  if (std::holds_alternative<sdk::SetupComplete>(line)) {
    has_completed_setup_ = true;
    auto state = ctx.saved<PersistentState>();
    state.has_completed_setup = config_.is_docker();
    keep(ctx, std::move(state));
  }
  auto* assertion = std::get_if<check::programs::Assertion>(&line);
  if (assertion == nullptr) return ctx.note(shown);
  assertion->message = masked(assertion->message);
  if (!assertion->is_sometimes && !assertion->condition) {
    assertion->message = ctx.name() + " " + assertion->message;
    Failure found = failure(FailureKind::assertion, {});
    assertion->process = std::move(found.process);
    assertion->circumstances = std::move(found.circumstances);
  }
  ctx.tell(std::move(*assertion));
}

Failure Host::failure(FailureKind kind, std::string what) const {
  verdicts::ProcessEvidence evidence{.crash = crash_};
  log_.quote_in(evidence);
  if (kind == FailureKind::panicked || kind == FailureKind::not_ready || kind == FailureKind::unhealthy)
    evidence.error = errors_.error_since({}).lines;
  // A server that is ready has survived the errors of the faults.
  if (kind == FailureKind::not_served) evidence.error = errors_.error_since(schedule().quiet).lines;
  Failure found{.kind = kind, .what = std::move(what), .process = std::move(evidence), .circumstances = harm_};
  if (!missing_.empty())
    found.circumstances.push_back(fmt::format("Faultline has refused or hidden from it: {}", fmt::join(missing_, ", ")));
  return found;
}

Failure Host::exit_failure(const Ctx& ctx, const std::string& task, int wait_status) const {
  Failure found = failure(FailureKind::exited, task + guest::end_by_status(wait_status));
  if (WIFEXITED(wait_status)) found.process->exit_code = WEXITSTATUS(wait_status);
  if (WIFSIGNALED(wait_status)) found.process->signal = WTERMSIG(wait_status);
  verdicts::LoggedError reason = errors_.reason_of_exit(ctx.steady_now());
  found.process->error = std::move(reason.lines);
  found.process->other_errors = std::move(reason.others);
  return found;
}

Failure Host::server_failure(const Ctx& ctx, int wait_status) const {
  Failure found = exit_failure(ctx, "", wait_status);
  found.process->headline = guest::clipped(errors_.reason_of_exit(ctx.steady_now()).headline, kMaxLogLine);
  return found;
}

void Host::give_up(Ctx& ctx, const std::string& predicate) {
  if (failed_) return;
  failed_ = true;
  const std::string reason = verdicts::message_of(failure(FailureKind::misbehaved, ctx.name() + " " + predicate));
  ctx.tell(verdicts::GaveUp{.claim = std::string(kCanBeSimulated), .limit = verdicts::Limit::not_simulated, .reason = reason});
}

void Host::fail(Ctx& ctx, std::string_view claim, Failure found) {
  if (failed_) return;
  failed_ = true;
  found.claim = claim;
  found.what = ctx.name() + " " + found.what;
  fatal_failure_ = found;
  ctx.tell(std::move(found));
}

void Host::fail(Ctx& ctx, std::string_view claim, const std::string& predicate) {
  fail(ctx, claim, failure(FailureKind::misbehaved, predicate));
}

}  // namespace sim::servers
