#include "sim/check/error_finder.hpp"

#include <algorithm>
#include <utility>

#include "sim/core/scan.hpp"
#include "sim/core/utf8.hpp"

namespace sim::verdicts {

namespace {

/// A burst of errors ends after this time, or after so many other lines. Computing takes no virtual time.
constexpr Duration kBurstLasts = 200_ms;
constexpr std::size_t kMaxLinesInBurst = 8;
constexpr std::size_t kMaxErrors = 4;
/// A program that has said why it ends is gone after this time, or after that of a graceful shutdown.
constexpr Duration kLastWordsTake = 1_s;
constexpr Duration kShutdownTakes = 5_s;
constexpr std::size_t kMaxHeadlineBytes = 300;
constexpr std::size_t kMaxKeptLineBytes = 1000;

std::string kept_part(std::string_view text, std::size_t max_bytes) {
  return text.size() <= max_bytes ? std::string(text) : exports::valid(text.substr(0, max_bytes)) + "...";
}

/// One blank may only pad a level.
bool is_indented(std::string_view text) { return scan::starts_with_any(text, {"\t", "  "}); }

/// As Java and Node write it.
bool is_frame_line(std::string_view text) { return is_indented(text) && scan::trimmed(text).starts_with("at "); }

/// All lines of its traceback are indented, the first too.
bool begins_exception_group(std::string_view text) { return text.starts_with("  + Exception Group Traceback"); }

bool begins_goroutine(std::string_view text) { return text.starts_with("goroutine ") && scan::has_digit(text.substr(10, 1)); }

}  // namespace

void ErrorFinder::add(std::string_view text, std::string_view shown, Time now) {
  text = text.substr(0, kMaxLogLineBytes);
  if (open_ && now - open_->at >= kBurstLasts) close();
  if (!open_ && (is_frame_line(text) || begins_goroutine(text))) begin(previous_, previous_, now);
  previous_ = kept_part(shown, kMaxKeptLineBytes);

  const bool follows_plain_error = open_ && open_->rank == Rank::error && open_->error.lines.size() == 1;
  // Node quotes the source above an uncaught exception, and points at it.
  if (follows_plain_error && scan::trimmed(text).starts_with('^')) return open_.reset();
  const CrashReport report = report_begun_by(text);
  // A phrase above a stack is a part of its message.
  if (is_frame_line(text) || begins_goroutine(text)) last_phrase_.reset();
  if (open_ && continues_trace(text, shown)) return append(shown);
  const bool is_report = report != CrashReport::none && report != CrashReport::go_panic;
  const LogLine line = read_log_line(text);
  if (is_report || tells_of_error(line)) {
    // A logger writes its own line before an exception, and only the exception says whether the error is transient. A bare "Error:"
    // may be the next error instead.
    const bool is_exception = names_exception(text) && (!text.starts_with("Error:") || is_transient_error(text));
    if (follows_plain_error && (is_exception || report == CrashReport::python_traceback)) open_.reset();
    return begin(text, shown, now);
  }

  if (!only_announces_end(line)) last_phrase_.reset();
  if (may_tell_reason(line)) last_phrase_ = Passage{.error = {.lines = {read_log_line(previous_).message}}, .at = now};
  ++ordinary_lines_;
  if (open_ && ++unindented_lines_ > kMaxLinesInBurst) close();
  if (open_) append(shown);
}

bool ErrorFinder::continues_trace(std::string_view text, std::string_view shown) {
  if (open_->rank == Rank::crash) return true;
  if (begins_goroutine(text)) {
    open_->rank = Rank::crash;
    open_->is_transient = false;
    return true;
  }
  if (begins_exception_group(text)) {
    const bool is_chained = awaits_ == Awaits::chained_traceback;
    awaits_ = Awaits::chain;
    return is_chained;
  }
  if (is_frame_line(text)) open_->rank = Rank::exception;
  if (is_indented(text)) {
    unindented_lines_ = 0;
    return true;
  }
  if (text.starts_with("Caused by: ")) {
    open_->is_transient = open_->is_transient || is_transient_error(text);
    return true;
  }
  if (text.empty()) return false;
  switch (std::exchange(awaits_, Awaits::nothing)) {
    case Awaits::nothing: return false;
    case Awaits::exception_line:
      open_->error.headline = kept_part(shown, kMaxHeadlineBytes);
      open_->is_transient = is_transient_error(text);
      awaits_ = Awaits::chain;
      return true;
    case Awaits::chain:
      if (!scan::starts_with_any(text, {"During handling of the above exception", "The above exception was the direct cause"}))
        return false;
      awaits_ = Awaits::chained_traceback;
      return true;
    case Awaits::chained_traceback: awaits_ = Awaits::exception_line; return true;
  }
  return false;
}

void ErrorFinder::begin(std::string_view text, std::string_view shown, Time now) {
  close();
  last_phrase_.reset();
  const CrashReport report = report_begun_by(text);
  const LogLine line = read_log_line(shown);
  open_ = Passage{.error = {.headline = kept_part(shown, kMaxHeadlineBytes)}, .at = now, .ordinary_lines_before = ordinary_lines_};
  open_->is_fatal = line.level == LogLine::Level::fatal;
  const bool keeps_its_form = report != CrashReport::none || names_exception(text);
  const std::string whole = keeps_its_form ? std::string(shown) : line.message + "\n" + line.stack;
  for (std::string_view rest = whole; !rest.empty();) append(scan::take_line(rest));

  if (report == CrashReport::python_traceback) awaits_ = begins_exception_group(text) ? Awaits::chain : Awaits::exception_line;
  if (report == CrashReport::python_traceback || !line.stack.empty()) open_->rank = Rank::exception;
  if (report == CrashReport::sanitizer || report == CrashReport::rust_panic || report == CrashReport::c_assertion) {
    open_->rank = Rank::crash;
  } else {
    open_->is_transient = line.level != LogLine::Level::fatal && is_transient_error(line.message);
  }
}

// The innermost frames come first in a crash report and in Java, but last in Python. Java's root cause comes last too.
void ErrorFinder::append(std::string_view shown) {
  std::vector<std::string>& lines = open_->error.lines;
  if (lines.size() == kMaxErrorLines) {
    if (open_->rank == Rank::crash) return;
    lines.erase(lines.begin() + kMaxErrorLines / 2);
  }
  lines.push_back(kept_part(shown, kMaxKeptLineBytes));
}

void ErrorFinder::close() {
  awaits_ = Awaits::nothing;
  unindented_lines_ = 0;
  std::optional<Passage> passage = std::exchange(open_, std::nullopt);
  if (!passage) return;
  if (passage->is_transient) {
    last_transient_ = std::move(passage);
    return;
  }
  last_transient_.reset();
  std::erase_if(errors_, [&](const Passage& earlier) { return supersedes(*passage, earlier); });
  if (errors_.size() == kMaxErrors) errors_.erase(errors_.end() - 2);
  errors_.push_back(*std::move(passage));
}

bool ErrorFinder::supersedes(const Passage& later, const Passage& earlier) {
  const Duration pause = later.at - earlier.at;
  if (pause >= kLastWordsTake || later.rank == Rank::crash) return true;
  if (earlier.is_fatal) return false;
  // Of two exceptions, the later one has ended the program.
  if (later.rank == Rank::exception) return earlier.rank != Rank::crash;
  const bool has_worked_on = pause >= kBurstLasts || later.ordinary_lines_before - earlier.ordinary_lines_before > kMaxLinesInBurst;
  return earlier.rank == Rank::error && has_worked_on;
}

ErrorFinder ErrorFinder::closed() const {
  ErrorFinder copy = *this;
  copy.close();
  return copy;
}

LoggedError ErrorFinder::reason_of_exit(Time now) const {
  ErrorFinder all = closed();
  std::vector<Passage> words;
  if (all.last_transient_ && now - all.last_transient_->at < kLastWordsTake) words.push_back(*all.last_transient_);
  if (last_phrase_ && now - last_phrase_->at < kBurstLasts) words.push_back(*last_phrase_);
  if (!words.empty()) std::erase_if(all.errors_, [&](const Passage& error) { return now - error.at >= kShutdownTakes; });
  // After a pause, the last words are the more likely reason.
  const bool follow_pause = !words.empty() && !all.errors_.empty() && words.front().at - all.errors_.back().at >= kBurstLasts;
  words.insert(follow_pause ? words.end() : words.begin(), all.errors_.begin(), all.errors_.end());
  if (words.empty()) return {};

  LoggedError out = words.front().error;
  for (std::size_t i = 1; i < words.size(); ++i) out.others.push_back(words[i].error.lines);
  const auto fatal = std::ranges::find_if(words, &Passage::is_fatal);
  if (fatal != words.end()) out.headline = fatal->error.headline;
  return out;
}

LoggedError ErrorFinder::error_since(Time since) const {
  const ErrorFinder all = closed();
  const auto first = std::ranges::find_if(all.errors_, [&](const Passage& error) { return error.at >= since; });
  return first == all.errors_.end() ? LoggedError{} : first->error;
}

LoggedError ErrorFinder::reason_of_abort(Time now) const { return error_since(now - kBurstLasts); }

LoggedError error_in(std::string_view message) {
  ErrorFinder finder;
  for (std::string_view rest = message; !rest.empty();) {
    const std::string_view line = scan::take_line(rest);
    finder.add(line, line, Time{});
  }
  if (LoggedError error = finder.reason_of_exit(Time{}); !error.headline.empty()) return error;
  const std::string first = kept_part(scan::before(scan::trimmed(message, " \t\r\n"), "\n"), kMaxHeadlineBytes);
  return {.headline = first, .lines = {first}};
}

}  // namespace sim::verdicts
