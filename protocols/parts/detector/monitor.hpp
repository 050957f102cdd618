// Monitor: what a process knows about another one from its heartbeats. It is a plain value. The node that holds it passes the time
// in, and sets a timer for the end of `patience`:
//
//   void on(sim::Ctx& ctx, sim::NodeId from, const Heartbeat&) {
//     monitor.beat(settings, ctx.steady_now());
//     ctx.set_timer(Silence{from}, monitor.patience);  // moves the timer if it is set
//   }
//   void on(sim::Ctx&, const Silence&) { monitor.suspected = true; }
//
// The times must come from a monotonic clock. Otherwise one jump of the clock looks like a very long interval.
#pragma once

#include <cstdint>
#include <string>

#include "protocols/parts/detector/mutant.hpp"
#include "protocols/parts/detector/phi.hpp"
#include "sim/core/describe.hpp"

namespace protocols::detector {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// How to choose the longest silence that is not suspicious.
enum class Method : std::uint8_t {
  fixed,   ///< it is always `timeout`
  raised,  ///< it begins with `timeout`, and grows by `raise_by` after each false alarm (Chandra and Toueg 1996)
  phi,     ///< it ends when phi reaches `threshold`
};
SIM_DESCRIBE_ENUM(Method, fixed, raised, phi)

/// The defaults of phi are Akka's (akka-cluster's reference.conf, failure-detector).
struct Settings {
  Method method = Method::phi;
  sim::Duration interval = 1000_ms;  ///< between heartbeats, as far as is known before the second one
  sim::Duration timeout = 3000_ms;
  sim::Duration raise_by = 500_ms;
  sim::Ratio threshold{8 * sim::Ratio::kOne};
  sim::Duration pause = 3000_ms;           ///< acceptable-heartbeat-pause
  sim::Duration least_deviation = 100_ms;  ///< min-std-deviation
  std::uint32_t window = 1000;             ///< max-sample-size
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Settings, method, interval, timeout, raise_by, threshold, pause, least_deviation, window, mutant)

  /// What is wrong with the settings together, or "".
  std::string wrong() const;
};

/// What is known about one process.
struct Monitor {
  bool heard = false;  ///< at least one heartbeat has come
  bool suspected = false;
  sim::Time last{};          ///< the time of the newest heartbeat
  sim::Duration patience{};  ///< after this silence the process is suspicious
  Intervals intervals;       ///< phi: between heartbeats
  SIM_DESCRIBE(Monitor, heard, suspected, last, patience, intervals)

  /// Call this when a heartbeat has come. Returns whether it ends a suspicion.
  bool beat(const Settings& settings, sim::Time now);
  /// Phi of the silence until now. 0 if no heartbeat has ever come.
  sim::Ratio phi(const Settings& settings, sim::Time now) const;

 private:
  void sample(const Settings& settings, sim::Time now);
  sim::Duration deviation(const Settings& settings) const;
};

}  // namespace protocols::detector
