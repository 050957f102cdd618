// Rate limiters. All are exact: a fraction of a token is an integer over a fixed denominator. So nothing is lost by rounding,
// however small the steps of time.
//
//   - token bucket     `count` tokens are added in each `per`, up to `burst`; a request takes one. In any span t: at most burst +
//   rate * t
//   - GCRA             the same decisions from one instant, the theoretical arrival time (ITU-T I.371); this form fits a store
//   - fixed window     `limit` in each aligned window; at the border of two windows, 2 * limit are possible at once
//   - sliding log      `limit` in any window, but it must remember each request
//   - sliding counter  the last window's count, weighted by its share in the present window, plus this one's (Cloudflare)
//
// A refused request changes nothing, whatever its time is; nor does a question (retry_after). So requests with older times
// between others create no tokens. If the clock is set back, each limiter continues from the requests that it has admitted:
//
//   - token bucket     takes the older time as its own when it admits a request, as golang.org/x/time/rate does
//   - all others       if full, refuse until the clock has caught up; their own time never goes back
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "protocols/parts/resilience/mutant.hpp"
#include "sim/core/describe.hpp"

namespace protocols::resilience {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// `count` in each `per`, and `burst` of them at once. All are at least 1; burst * per is below 2^62 ns.
struct Quota {
  std::uint64_t burst = 1;
  std::uint64_t count = 1;
  sim::Duration per = 1000_ms;
  SIM_DESCRIBE(Quota, burst, count, per)
};

/// The model is golang.org/x/time/rate: lazy refill, and reservations that borrow from the future.
struct TokenBucket {
  Quota quota;
  std::int64_t level = 0;  ///< in tokens / per.ns; below 0: reserved ahead
  sim::Time last{};        ///< time of the last update
  SIM_DESCRIBE(TokenBucket, quota, level, last)

  TokenBucket() : TokenBucket(Quota{}) {}
  /// Starts full.
  explicit TokenBucket(const Quota& q) : quota(q), level(full()) {}

  bool admits(sim::Time now, std::uint64_t n = 1);
  /// The time until `n` would be admitted: 0 if they would be now, empty if they never will be.
  std::optional<sim::Duration> retry_after(sim::Time now, std::uint64_t n = 1) const;
  /// Reserves `n`, which may act after the returned time. That is at most `max_wait`. Empty: nothing was reserved.
  std::optional<sim::Duration> reserve(sim::Time now, std::uint64_t n, sim::Duration max_wait);

 private:
  std::int64_t full() const { return static_cast<std::int64_t>(quota.burst) * quota.per.ns; }
  std::int64_t level_at(sim::Time now) const;
  sim::Duration drips(sim::Time now, std::uint64_t n) const;
};

/// The generic cell rate algorithm (virtual scheduling), with the reply of brandur/redis-cell. The whole state of a key is one
/// instant.
struct Gcra {
  struct Reply {
    bool limited = false;
    std::uint64_t limit = 0;
    std::uint64_t remaining = 0;
    std::optional<sim::Duration> retry_after;  ///< set if it is limited now but can be admitted later
    sim::Duration reset_after{};               ///< until all of `limit` is available again
    SIM_DESCRIBE(Reply, limited, limit, remaining, retry_after, reset_after)
  };

  Quota quota;  ///< redis-cell's max_burst is quota.burst - 1
  Mutant mutant = Mutant::none;
  std::optional<sim::Time> tat;  ///< theoretical arrival time; empty: none was admitted yet
  std::uint64_t tat_part = 0;    ///< its fraction, in units of 1 / quota.count ns
  SIM_DESCRIBE(Gcra, quota, mutant, tat, tat_part)

  Gcra() = default;
  explicit Gcra(const Quota& q, Mutant bug = Mutant::none) : quota(q), mutant(bug) {}

  Reply ask(sim::Time now, std::uint64_t n = 1);
  bool admits(sim::Time now, std::uint64_t n = 1) { return !ask(now, n).limited; }
  std::optional<sim::Duration> retry_after(sim::Time now, std::uint64_t n = 1) const;
};

/// `limit` in each window that begins at a multiple of its length.
struct FixedWindow {
  std::uint64_t limit = 1;
  sim::Duration window = 1000_ms;
  std::int64_t number = 0;  ///< of the window
  std::uint64_t used = 0;
  SIM_DESCRIBE(FixedWindow, limit, window, number, used)

  bool admits(sim::Time now, std::uint64_t n = 1);
  std::optional<sim::Duration> retry_after(sim::Time now, std::uint64_t n = 1) const;

 private:
  FixedWindow moved_to(sim::Time now) const;
};

/// `limit` in any span of length `window`.
struct SlidingLog {
  std::uint64_t limit = 1;
  sim::Duration window = 1000_ms;
  std::vector<sim::Time> admitted;  ///< in order; only those in the window that ends at the last one
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(SlidingLog, limit, window, admitted, mutant)

  bool admits(sim::Time now, std::uint64_t n = 1);
  std::optional<sim::Duration> retry_after(sim::Time now, std::uint64_t n = 1) const;

 private:
  std::size_t fallen_out(sim::Time now) const;
};

/// previous * (1 - f) + current. f is the elapsed share of the current window.
struct SlidingCounter {
  std::uint64_t limit = 1;
  sim::Duration window = 1000_ms;
  std::int64_t number = 0;
  std::uint64_t previous = 0;
  std::uint64_t current = 0;
  SIM_DESCRIBE(SlidingCounter, limit, window, number, previous, current)

  bool admits(sim::Time now, std::uint64_t n = 1);
  std::optional<sim::Duration> retry_after(sim::Time now, std::uint64_t n = 1) const;

 private:
  SlidingCounter moved_to(sim::Time now) const;
};

/// The kind of a limiter.
enum class LimiterKind : std::uint8_t { off, token_bucket, gcra, fixed_window, sliding_log, sliding_counter };
SIM_DESCRIBE_ENUM(LimiterKind, off, token_bucket, gcra, fixed_window, sliding_log, sliding_counter)

/// One limiter, chosen by settings. The windows have `per` as their length and `count` as their limit.
struct RateLimiter {
  std::variant<std::monostate, TokenBucket, Gcra, FixedWindow, SlidingLog, SlidingCounter> how;
  SIM_DESCRIBE(RateLimiter, how)

  RateLimiter() = default;
  RateLimiter(LimiterKind kind, const Quota& quota, Mutant bug = Mutant::none);
  bool admits(sim::Time now, std::uint64_t n = 1);
  std::optional<sim::Duration> retry_after(sim::Time now, std::uint64_t n = 1) const;
};

}  // namespace protocols::resilience
