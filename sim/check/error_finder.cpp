#include "sim/check/error_finder.hpp"

#include <utility>

#include "sim/core/scan.hpp"
#include "sim/core/utf8.hpp"

namespace sim::verdicts {

namespace {

/// A burst of errors ends after this time, or after so many other lines. Computing takes no virtual time.
constexpr Duration kBurstLasts = 200_ms;
constexpr std::size_t kMaxLinesInBurst = 8;
/// A transient error explains an exit that follows so soon, unless another error came within the time of a shutdown before it.
constexpr Duration kLastWordsTake = 1_s;
constexpr Duration kShutdownTakes = 5_s;
/// A call that prints a message and exits takes no longer.
constexpr Duration kExitTakes = 10_ms;
constexpr std::size_t kMaxHeadlineBytes = 300;
constexpr std::size_t kMaxKeptLineBytes = 1000;

std::string kept_part(std::string_view text, std::size_t max_bytes) {
  return text.size() <= max_bytes ? std::string(text) : exports::valid(text.substr(0, max_bytes)) + "...";
}

/// One blank may only pad a level.
bool is_indented(std::string_view text) { return scan::starts_with_any(text, {"\t", "  "}); }

/// As Java and Node write it.
bool is_frame_line(std::string_view text) { return is_indented(text) && scan::trimmed(text).starts_with("at "); }

bool begins_goroutine(std::string_view text) { return text.starts_with("goroutine ") && scan::has_digit(text.substr(10, 1)); }

}  // namespace

void ErrorFinder::add(std::string_view text, std::string_view shown, Time now) {
  text = text.substr(0, kMaxLogLineBytes);
  if (open_ && now - open_->at >= kBurstLasts) close();
  if (!open_ && (is_frame_line(text) || begins_goroutine(text))) begin(previous_, previous_, now);
  previous_ = kept_part(shown, kMaxKeptLineBytes);
  last_words_at_.reset();

  const bool follows_plain_error = open_ && open_->rank == Rank::error && open_->error.lines.size() == 1;
  // Node quotes the source above an uncaught exception, and points at it.
  if (follows_plain_error && scan::trimmed(text).starts_with('^')) return open_.reset();
  const CrashReport report = report_begun_by(text);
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

  if (may_tell_reason(line)) last_words_at_ = now;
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
  const CrashReport report = report_begun_by(text);
  const LogLine line = read_log_line(shown);
  open_ = Passage{.error = {.headline = kept_part(shown, kMaxHeadlineBytes)}, .at = now, .ordinary_lines_before = ordinary_lines_};
  open_->is_fatal = line.level == LogLine::Level::fatal;
  const bool keeps_its_form = report != CrashReport::none || names_exception(text);
  const std::string whole = keeps_its_form ? std::string(shown) : line.message + "\n" + line.stack;
  for (std::string_view rest = whole; !rest.empty();) append(scan::take_line(rest));

  if (report == CrashReport::python_traceback) awaits_ = Awaits::exception_line;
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
  if (best_ && passage->at - best_->at < kBurstLasts) {
    const bool is_in_burst = passage->ordinary_lines_before - best_->ordinary_lines_before <= kMaxLinesInBurst;
    // Of two exceptions, the later one has ended the program.
    if (passage->rank < best_->rank || (passage->rank == Rank::error && is_in_burst)) return note_rival(*std::move(passage));
  }
  if (best_) note_rival(*std::move(best_));
  best_ = std::move(passage);
}

void ErrorFinder::note_rival(Passage passage) {
  if (passage.is_fatal || passage.rank > Rank::error) rival_ = std::move(passage);
}

// A fatal line may follow a harmless error, and an error of the shutdown may follow the exception that has caused it.
LoggedError ErrorFinder::best_with_rival() const {
  if (!best_) return {};
  LoggedError out = best_->error;
  if (!rival_ || best_->rank == Rank::crash || best_->at - rival_->at >= kLastWordsTake) return out;
  if (!rival_->is_fatal && rival_->rank <= best_->rank) return out;
  out.other_lines = rival_->error.lines;
  if (!best_->is_fatal) out.headline = rival_->error.headline;
  return out;
}

ErrorFinder ErrorFinder::closed() const {
  ErrorFinder copy = *this;
  copy.close();
  return copy;
}

LoggedError ErrorFinder::reason_of_exit(Time now) const {
  const ErrorFinder all = closed();
  const std::optional<Passage>& transient = all.last_transient_;
  const bool is_last_word = transient && now - transient->at < kLastWordsTake;
  if (is_last_word && (!all.best_ || transient->at - all.best_->at >= kShutdownTakes)) return transient->error;
  const bool has_just_spoken = last_words_at_ && now - *last_words_at_ < kExitTakes;
  if (!has_just_spoken || (all.best_ && now - all.best_->at < kBurstLasts)) return all.best_with_rival();
  LoggedError out{.lines = {read_log_line(previous_).message}};
  if (all.best_ && now - all.best_->at < kShutdownTakes) out.other_lines = all.best_->error.lines;
  return out;
}

LoggedError ErrorFinder::error_since(Time since) const {
  const ErrorFinder all = closed();
  return all.best_ && all.best_->at >= since ? all.best_->error : LoggedError{};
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
