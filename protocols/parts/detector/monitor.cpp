#include "protocols/parts/detector/monitor.hpp"

#include <algorithm>

#include "sim/check/bugs.hpp"

namespace protocols::detector {

__extension__ using Wide = __int128;

std::string Settings::wrong() const {
  if (interval <= sim::Duration{}) return "heartbeat_interval must be above 0s";
  if (method != Method::phi && timeout <= sim::Duration{}) return "timeout must be above 0s";
  if (threshold.billionths == 0 || threshold > sim::Ratio{1000 * sim::Ratio::kOne}) {
    return "threshold must be above 0 and at most 1000";
  }
  if (least_deviation <= sim::Duration{}) return "least_deviation must be above 0s";
  if (window < 2) return "window (" + std::to_string(window) + ") is below 2";
  return {};
}

bool Monitor::beat(const Settings& s, sim::Time now) {
  const Mutant mutant = s.mutant;
  bool refuted = suspected;
  BUG(never_forgives) refuted = false;
  bool raises = refuted;
  BUG(always_raised) raises = true;
  BUG(not_raised) raises = false;
  if (s.method == Method::phi) {
    sample(s, now);
  } else if (!heard) {
    patience = s.timeout;
  } else if (raises && s.method == Method::raised) {
    BUG(raised_once) patience = s.timeout;
    patience = patience + s.raise_by;
  }
  heard = true;
  last = now;
  if (refuted) suspected = false;
  return refuted;
}

// Before there are intervals, the sample is a guess: the expected interval, give or take a quarter (Akka's firstHeartbeat).
void Monitor::sample(const Settings& s, sim::Time now) {
  const Mutant mutant = s.mutant;
  bool outage = suspected || now - last >= patience;  // it says nothing about the time between heartbeats
  BUG(outage_in_window) outage = false;
  if (!heard) {
    intervals.add(s.interval - s.interval / 4, s.window);
    intervals.add(s.interval + s.interval / 4, s.window);
  } else if (!outage) {
    std::uint32_t window = s.window;
    BUG(all_in_window) window = ~std::uint32_t{0};
    intervals.add(std::max(now - last, sim::Duration{}), window);
  }
  sim::Ratio threshold = s.threshold;
  BUG(threshold_ignored) threshold = {sim::Ratio::kOne};
  const Wide beyond = Wide{deviations_at(threshold)} * deviation(s).ns >> 32;
  const Wide waits = beyond + intervals.mean().ns + s.pause.ns;
  patience = {static_cast<std::int64_t>(std::clamp(waits, Wide{0}, Wide{sim::Duration::longest().ns}))};
}

sim::Ratio Monitor::phi(const Settings& s, sim::Time now) const {
  if (!heard) return {};
  return detector::phi(now - last, intervals.mean() + s.pause, deviation(s));
}

// Heartbeats that come like clockwork would make the smallest delay suspicious.
sim::Duration Monitor::deviation(const Settings& s) const {
  const Mutant mutant = s.mutant;
  BUG(no_least_deviation) return std::max(intervals.deviation(), 1_us);
  return std::max(intervals.deviation(), s.least_deviation);
}

}  // namespace protocols::detector
