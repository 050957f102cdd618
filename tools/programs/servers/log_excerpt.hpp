// LogExcerpt: what a failure shows of a node's log, and the reports of crashes that stand in it.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/process_evidence.hpp"

namespace sim::servers {

class LogExcerpt {
 public:
  /// The first line of what a runtime writes when it has found a bug.
  struct CrashReport {
    bool is_of_sanitizer = false;  ///< otherwise it is a panic of Go or Rust
    std::string headline{};
  };

  /// It judges `line`, and keeps `shown`, in which a mask may cover a telling word.
  std::optional<CrashReport> add(const std::string& line, const std::string& shown);
  /// The server starts again. Its earlier errors stay only until it has another.
  void begin_life() { anchor_ = Anchor::none; }

  /// Sets `log` to the lines from the first error on, and the last ones.
  void quote_in(verdicts::ProcessEvidence& evidence) const;

 private:
  /// What `head_` begins with. A better one replaces it.
  enum class Anchor : unsigned char { none, error, crash_report };

  Anchor anchor_ = Anchor::none;
  std::vector<std::string> head_;
  std::deque<std::string> tail_;
  std::size_t lines_after_head_ = 0;
  std::string go_panic_;  // until a goroutine's trace confirms it
};

}  // namespace sim::servers
