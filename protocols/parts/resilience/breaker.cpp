#include "protocols/parts/resilience/breaker.hpp"

#include <algorithm>

#include "sim/check/bugs.hpp"

namespace protocols::resilience {

namespace {

constexpr sim::Ratio kNever{2 * sim::Ratio::kOne};

bool counts_time(const CircuitBreaker& b) { return b.config.window == WindowKind::time && b.state != BreakerState::half_open; }

}  // namespace

BreakerConfig gobreaker() {
  BreakerConfig c;
  c.failure_rate = kNever;
  c.slow_rate = kNever;
  c.half_open_calls = 1;
  c.consecutive_failures = 6;
  return c;
}

BreakerConfig hystrix() {
  BreakerConfig c;
  c.window = WindowKind::time;
  c.window_size = 10;
  c.minimum_calls = 20;
  c.slow_rate = kNever;
  c.open_for = 5000_ms;
  c.half_open_calls = 1;
  return c;
}

BreakerConfig polly() {
  BreakerConfig c;
  c.window = WindowKind::time;
  c.window_size = 30;
  c.failure_rate = sim::Ratio::percent(10);
  c.slow_rate = kNever;
  c.open_for = 5000_ms;
  c.half_open_calls = 1;
  return c;
}

CircuitBreaker::CircuitBreaker(const BreakerConfig& settings, Mutant bug)
    : config(settings), mutant(bug), window(settings.window_size) {}

std::uint32_t CircuitBreaker::minimum() const {
  if (state == BreakerState::half_open) return std::max(1U, std::min(config.minimum_calls, config.half_open_calls));
  return config.window == WindowKind::count ? std::min(config.minimum_calls, config.window_size) : config.minimum_calls;
}

void CircuitBreaker::enter(BreakerState to, sim::Time now) {
  state = to;
  ++generation;
  since = now;
  probes = 0;
  out = 0;
  failed_in_a_row = 0;
  window = Ring<Tally>(to == BreakerState::half_open ? config.half_open_calls : config.window_size);
}

void CircuitBreaker::advance(sim::Time now) {
  if (now < since) since = now;  // the clock was set back: the wait begins again, so that it does not last longer by that time
  sim::Duration wait = config.open_for;
  BUG(open_too_long) wait = wait * 2;
  if (state == BreakerState::open && now - since >= wait) {
    BUG(open_closes) return enter(BreakerState::closed, now);
    enter(BreakerState::half_open, now);
  } else if (state == BreakerState::half_open && config.half_open_for > sim::Duration{} && now - since >= config.half_open_for) {
    enter(BreakerState::open, now);
  }
}

std::optional<Permit> CircuitBreaker::acquire(sim::Time now) {
  advance(now);
  bool refuses = state == BreakerState::open || state == BreakerState::forced_open;
  BUG(open_is_advice) refuses = refuses && (state == BreakerState::forced_open || now - since < config.open_for / 2);
  if (refuses) return std::nullopt;
  if (state == BreakerState::half_open) {
    bool full = probes >= config.half_open_calls;
    BUG(half_open_flood) full = false;
    if (full) return std::nullopt;
    ++probes;
  }
  ++out;
  return Permit{generation};
}

void CircuitBreaker::report(Permit permit, Outcome outcome, sim::Duration took, sim::Time now) {
  if (state == BreakerState::half_open) advance(now);  // a test call that ends after `half_open_for` came too late to close it
  if (permit.generation == generation) {
    assert(out > 0);
    --out;
  } else {
    UNLESS_BUG(late_result_counts) return;  // the result belongs to an earlier state
  }
  if (outcome == Outcome::ignored) {
    BUG(half_open_leak) return;
    if (state == BreakerState::half_open) --probes;  // its place is free for another call
    return;
  }
  if (state == BreakerState::disabled || state == BreakerState::forced_open) return;
  record(outcome, took, now);
  judge(now);
}

void CircuitBreaker::record(Outcome outcome, sim::Duration took, sim::Time now) {
  const bool failed = outcome == Outcome::failure;
  failed_in_a_row = failed ? failed_in_a_row + 1 : 0;
  window.advance_to(counts_time(*this) ? stretch(now, config.bucket) : window.at + 1);
  window.add({1, failed ? 1U : 0U, took > config.slow_call ? 1U : 0U});
}

void CircuitBreaker::judge(sim::Time now) {
  if (state != BreakerState::closed && state != BreakerState::half_open) return;
  const Tally& seen = window.total;
  const std::uint32_t too_many = state == BreakerState::half_open ? 1 : config.consecutive_failures;
  if (config.consecutive_failures > 0 && failed_in_a_row >= too_many) {
    enter(BreakerState::open, now);
    return;
  }
  std::uint32_t least = minimum();
  BUG(minimum_ignored) least = 0;
  if (seen.calls < least) return;
  bool slow = at_least(seen.slow, seen.calls, config.slow_rate);
  BUG(slow_calls_ignored) slow = false;
  if (slow || at_least(seen.failures, seen.calls, config.failure_rate)) {
    enter(BreakerState::open, now);
  } else if (state == BreakerState::half_open) {
    enter(BreakerState::closed, now);
  }
}

}  // namespace protocols::resilience
