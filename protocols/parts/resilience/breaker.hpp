// A circuit breaker, after Nygard's "Release It!" (2nd ed., ch. 5), with the rules of resilience4j 2.x.
//
// The idea. A caller counts the results of its calls to one dependency. If too many fail or are slow, it stops calling. The
// dependency gets time to recover, and the caller's own resources do not pile up behind it. After a while it lets a few calls
// through as a test.
//
//   closed      Calls pass. It opens when the window holds the minimum of calls and the share of failures, or of slow calls,
//               reaches its threshold.
//   open        No call passes. After `open_for` it is half-open.
//   half-open   `half_open_calls` calls pass, no more. When they have been judged, it closes or opens. After `half_open_for`, if
//   that
//               is not 0, it opens.
//
// Why it can be relied on. Every change of state begins a generation. A permit carries the generation in which it was given, and
// its result counts only in that generation. So a call that was sent while closed and fails a minute later says nothing about the
// present test calls. Every permit is reported exactly once, and an ignored outcome gives its place back. So half-open always
// ends: each of its places is judged, or free for another call.
//
// Deliberately left out: a transition without a call. Nothing happens unless somebody asks. For resilience4j's automatic
// transition, call advance() from a timer.
//
// Cost: O(1) per call, amortised over the buckets that time passes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "protocols/parts/resilience/mutant.hpp"
#include "protocols/parts/resilience/ring.hpp"
#include "sim/core/describe.hpp"

namespace protocols::resilience {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// The unit of a window.
enum class WindowKind : std::uint8_t {
  count,  ///< the last `window_size` calls
  time,   ///< the calls of the last `window_size` buckets of time
};
SIM_DESCRIBE_ENUM(WindowKind, count, time)

/// Settings; the defaults are those of resilience4j 2.x (CircuitBreakerConfig).
struct BreakerConfig {
  WindowKind window = WindowKind::count;
  std::uint32_t window_size = 100;                    ///< calls, or buckets
  sim::Duration bucket = 1000_ms;                     ///< time: length of a bucket; resilience4j's are one second
  std::uint32_t minimum_calls = 100;                  ///< in the window before it is judged
  sim::Ratio failure_rate = sim::Ratio::percent(50);  ///< opens at this share or above; more than 100%: never
  sim::Ratio slow_rate = sim::Ratio::percent(100);
  sim::Duration slow_call = 60'000_ms;  ///< a call that takes longer is slow
  sim::Duration open_for = 60'000_ms;
  std::uint32_t half_open_calls = 10;
  sim::Duration half_open_for{};  ///< maximum time; 0: until its calls are judged
  /// Opens at this number of failures in a row, whatever the rates are. If it is half-open, the first failure opens it again. 0:
  /// not used.
  std::uint32_t consecutive_failures = 0;
  SIM_DESCRIBE(BreakerConfig, window, window_size, bucket, minimum_calls, failure_rate, slow_rate, slow_call, open_for,
               half_open_calls, half_open_for, consecutive_failures)
};

/// sony/gobreaker: more than five consecutive failures open it. It is open for 60 s, then half-open for one call, which closes it
/// or opens it again.
BreakerConfig gobreaker();
/// Hystrix 1.5: 20 requests in 10 buckets of 1 s, 50 %, sleeps 5 s, one call half-open.
BreakerConfig hystrix();
/// Polly 8: 10 % of at least 100 calls in 30 s, 5 s open, one call half-open.
BreakerConfig polly();

/// The states. The last three are entered only by force().
enum class BreakerState : std::uint8_t {
  closed,
  open,
  half_open,
  disabled,      ///< all calls pass, and nothing is counted
  forced_open,   ///< no call passes
  metrics_only,  ///< all calls pass and are counted, but it never opens
};
SIM_DESCRIBE_ENUM(BreakerState, closed, open, half_open, disabled, forced_open, metrics_only)

/// The result of a call, for a breaker.
enum class Outcome : std::uint8_t {
  success,
  failure,
  ignored,  ///< says nothing about the dependency's health: a refusal by its business rules, or a call that was never sent
};
SIM_DESCRIBE_ENUM(Outcome, success, failure, ignored)

/// Permission for one call. It must be reported exactly once.
struct Permit {
  std::uint64_t generation = 0;
  SIM_DESCRIBE(Permit, generation)
};

/// Calls in a window.
struct Tally {
  std::uint32_t calls = 0;
  std::uint32_t failures = 0;
  std::uint32_t slow = 0;
  SIM_DESCRIBE(Tally, calls, failures, slow)
  Tally& operator+=(const Tally& o) { return *this = {calls + o.calls, failures + o.failures, slow + o.slow}; }
  Tally& operator-=(const Tally& o) { return *this = {calls - o.calls, failures - o.failures, slow - o.slow}; }
};

struct CircuitBreaker {
  BreakerConfig config;
  Mutant mutant = Mutant::none;
  BreakerState state = BreakerState::closed;
  std::uint64_t generation = 0;  ///< rises with every change of state
  sim::Time since{};             ///< start of the present state
  std::uint32_t probes = 0;      ///< half-open: places taken
  std::uint32_t out = 0;         ///< permits of this generation that are not reported yet
  std::uint32_t failed_in_a_row = 0;
  Ring<Tally> window;
  SIM_DESCRIBE(CircuitBreaker, config, mutant, state, generation, since, probes, out, failed_in_a_row, window)

  CircuitBreaker() : CircuitBreaker(BreakerConfig{}) {}
  explicit CircuitBreaker(const BreakerConfig& settings, Mutant bug = Mutant::none);

  /// Permission for a call now, or nothing if none is allowed.
  std::optional<Permit> acquire(sim::Time now);
  /// Reports the result and the duration of the permit's call.
  void report(Permit permit, Outcome outcome, sim::Duration took, sim::Time now);
  /// Makes the changes of state that depend only on time.
  void advance(sim::Time now);
  /// Enters a state by hand.
  void force(BreakerState to, sim::Time now) { enter(to, now); }

  /// The number of calls that the window must hold before it is judged, in this state.
  std::uint32_t minimum() const;

 private:
  void enter(BreakerState to, sim::Time now);
  void record(Outcome outcome, sim::Duration took, sim::Time now);
  void judge(sim::Time now);
};

}  // namespace protocols::resilience
