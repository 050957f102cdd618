// StoredEvents: checks a run that stops early against its bundle. A digest cannot, because it covers the whole run.
#pragma once

#include <deque>
#include <string>

#include "tools/host/files/bundle.hpp"

namespace sim::cli {

/// A run stops after the last event that is within both.
struct StopAt {
  std::uint64_t event = UINT64_MAX;
  Time time = Time::max();
};

class StoredEvents {
 public:
  explicit StoredEvents(const Bundle& bundle);
  StoredEvents(const StoredEvents&) = delete;
  StoredEvents& operator=(const StoredEvents&) = delete;

  /// The event in which the stored run violates that claim. 0: it is not known.
  std::uint64_t violation_of(const std::string& claim) const;
  /// Begins a comparison with the last `count` stored events before a stop.
  void expect(StopAt stop, std::size_t count);
  void compare(const Record& event, std::span<const std::string> names);
  /// Whether all expected events have happened.
  bool agrees() const { return !is_damaged_ && expected_.empty(); }
  std::uint64_t matches() const { return matches_; }

 private:
  struct Line {
    std::uint64_t event = 0;
    std::string_view text;  // in trace_
  };

  std::string trace_;
  bool is_damaged_ = false;
  std::deque<Line> expected_;
  std::uint64_t matches_ = 0;
};

}  // namespace sim::cli
