#include "tools/programs/servers/log_excerpt.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <string_view>
#include <utility>

#include "sim/core/ascii.hpp"

namespace sim::servers {

namespace {

constexpr std::size_t kHeadLines = 16;
constexpr std::size_t kTailLines = 12;

bool has_text(std::string_view line, std::string_view text) { return line.find(text) != std::string_view::npos; }

bool tells_of_error(std::string_view line) {
  constexpr std::array kWords{"error", "fatal", "panic", "assert", "exception", "traceback", "corrupt", "fail", "cannot", "can't"};
  const std::string lower = ascii::to_lower(line);
  return std::ranges::any_of(kWords, [&](const char* word) { return has_text(lower, word); });
}

bool begins_sanitizer_report(std::string_view line) {
  if (line.starts_with("WARNING: ThreadSanitizer: ") || line == "WARNING: DATA RACE") return true;
  if (line.starts_with("=="))
    return (has_text(line, "==ERROR: ") && has_text(line, "Sanitizer: ")) || has_text(line, "==WARNING: MemorySanitizer: ");
  const std::size_t place_ends = line.find(": runtime error: ");  // FILE:LINE:COLUMN, from UndefinedBehaviorSanitizer
  return place_ends != std::string_view::npos && place_ends > 0 && line.find(' ') > place_ends &&
         std::isdigit(static_cast<unsigned char>(line[place_ends - 1])) != 0;
}

}  // namespace

std::optional<LogExcerpt::CrashReport> LogExcerpt::add(const std::string& line, const std::string& shown) {
  const bool is_of_sanitizer = begins_sanitizer_report(line);
  const bool is_of_rust = line.starts_with("thread '") && has_text(line, " panicked at ");
  const bool is_of_go = line.starts_with("panic: ") || line.starts_with("fatal error: ") || has_text(line, ": panic serving ");
  Anchor anchor = anchor_ == Anchor::none && tells_of_error(line) ? Anchor::error : Anchor::none;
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

std::string LogExcerpt::text() const {
  if (tail_.empty()) return {};
  if (head_.empty() || head_.size() + lines_after_head_ <= tail_.size())
    return fmt::format("the last lines of its log: [\n  {}\n  ]", fmt::join(tail_, "\n  "));
  std::vector<std::string> lines = head_;
  if (lines_after_head_ > tail_.size()) lines.push_back(fmt::format("... {} more ...", lines_after_head_ - tail_.size()));
  lines.insert(lines.end(), tail_.end() - static_cast<std::ptrdiff_t>(std::min(lines_after_head_, tail_.size())), tail_.end());
  return fmt::format("its log from the first error on: [\n  {}\n  ]", fmt::join(lines, "\n  "));
}

std::string LogExcerpt::reason_of_end() const {
  const auto error = std::find_if(tail_.rbegin(), tail_.rend(), tells_of_error);
  return error == tail_.rend() ? "" : *error;
}

}  // namespace sim::servers
