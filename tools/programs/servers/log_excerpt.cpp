#include "tools/programs/servers/log_excerpt.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/check/log_line.hpp"

namespace sim::servers {

namespace {

constexpr std::size_t kHeadLines = 16;
constexpr std::size_t kTailLines = 12;

}  // namespace

std::optional<LogExcerpt::CrashReport> LogExcerpt::add(const std::string& line, const std::string& shown) {
  const verdicts::CrashReport report = verdicts::report_begun_by(line);
  const bool is_of_sanitizer = report == verdicts::CrashReport::sanitizer;
  const bool is_of_rust = report == verdicts::CrashReport::rust_panic;
  const bool is_of_go = report == verdicts::CrashReport::go_panic;
  const bool is_first_error =
      anchor_ == Anchor::none && (report != verdicts::CrashReport::none || verdicts::tells_of_error(verdicts::read_log_line(line)));
  Anchor anchor = is_first_error ? Anchor::error : Anchor::none;
  if (is_of_sanitizer || is_of_rust || is_of_go) anchor = Anchor::crash_report;
  if (anchor > anchor_) {
    anchor_ = anchor;
    head_ = {shown};
    lines_after_head_ = 0;
  } else if (!head_.empty() && head_.size() < kHeadLines) {
    head_.push_back(shown);
  } else {
    ++lines_after_head_;
  }
  tail_.push_back(shown);
  if (tail_.size() > kTailLines) tail_.pop_front();

  if (is_of_sanitizer || is_of_rust) return CrashReport{.is_of_sanitizer = is_of_sanitizer, .headline = shown};
  if (is_of_go) go_panic_ = shown;
  if (go_panic_.empty() || !line.starts_with("goroutine ")) return std::nullopt;
  return CrashReport{.headline = std::exchange(go_panic_, {})};
}

void LogExcerpt::quote_in(verdicts::ProcessEvidence& evidence) const {
  std::vector<std::string>& lines = evidence.log;
  if (head_.empty() || head_.size() + lines_after_head_ <= tail_.size()) {
    evidence.log_part = verdicts::LogPart::last_lines;
    lines.assign(tail_.begin(), tail_.end());
    return;
  }
  evidence.log_part = verdicts::LogPart::from_first_error;
  lines = head_;
  if (lines_after_head_ > tail_.size()) lines.push_back(fmt::format("... {} more ...", lines_after_head_ - tail_.size()));
  lines.insert(lines.end(), tail_.end() - static_cast<std::ptrdiff_t>(std::min(lines_after_head_, tail_.size())), tail_.end());
}

}  // namespace sim::servers
