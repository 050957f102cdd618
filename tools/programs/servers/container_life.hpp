// Docker's rules for health checks (daemon/health.go of Moby 26) and for restarts (restartmanager.go).
#pragma once

#include <algorithm>
#include <cstdint>

#include "tools/programs/servers/config.hpp"

namespace sim::servers {

/// Of one life of a container. The settings have their defaults filled in.
class HealthMonitor {
 public:
  enum class Status : std::uint8_t { starting, healthy, unhealthy };

  explicit HealthMonitor(Time started = {}) : started_(started) {}

  Status status() const { return status_; }
  std::uint32_t failing_streak() const { return failing_streak_; }

  /// From the start, or from the end of a check, to the next check.
  Duration pause(const Config& config, Time now) const {
    return is_starting(config, now) ? config.health_start_interval : config.health_interval;
  }

  void note_check(const Config& config, Time began, bool has_passed) {
    if (has_passed) {
      failing_streak_ = 0;
      status_ = Status::healthy;
    } else if (!is_starting(config, began)) {
      ++failing_streak_;
      if (failing_streak_ >= config.health_retries) status_ = Status::unhealthy;
    }
  }

  /// A paused container is unhealthy until its next check has passed.
  void note_pause() { status_ = Status::unhealthy; }

 private:
  bool is_starting(const Config& config, Time now) const {
    return status_ == Status::starting && now - started_ < config.health_start_period;
  }

  Time started_;
  Status status_ = Status::starting;
  std::uint32_t failing_streak_ = 0;
};

/// Since the container was last started from outside.
class RestartManager {
 public:
  std::uint32_t restarts() const { return restarts_; }

  /// Counts a restart, and returns the delay before it.
  Duration restart_after(Duration has_run) {
    constexpr Duration kFirstDelay = 100_ms;
    constexpr Duration kMaxDelay = 60_s;
    constexpr Duration kResetsDelay = 10_s;
    const bool begins_anew = has_run >= kResetsDelay || restarts_ == 0;
    delay_ = begins_anew ? kFirstDelay : std::min(delay_ * 2, kMaxDelay);
    ++restarts_;
    return delay_;
  }

 private:
  std::uint32_t restarts_ = 0;
  Duration delay_{};
};

}  // namespace sim::servers
