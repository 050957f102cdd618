#include "protocols/parts/resilience/rate_limiter.hpp"

#include <algorithm>
#include <cassert>
#include <type_traits>

#include "protocols/parts/resilience/ring.hpp"
#include "sim/check/bugs.hpp"

namespace protocols::resilience {

namespace {

// a / b, rounded up; b is above 0.
std::int64_t divided_up(std::int64_t a, std::int64_t b) { return a / b + (a % b > 0 ? 1 : 0); }

sim::Time end_of(std::int64_t number, sim::Duration window) { return sim::Time{} + window * (number + 1); }

}  // namespace

// ---- token bucket ---------------------------------------------------------------------------------------------------

// While the clock is behind, no tokens are added, because that time was already counted.
std::int64_t TokenBucket::level_at(sim::Time now) const {
  if (now <= last) return level;
  const auto rate = static_cast<std::int64_t>(quota.count);
  const std::int64_t elapsed = (now - last).ns;
  return elapsed >= divided_up(full() - level, rate) ? full() : level + elapsed * rate;
}

bool TokenBucket::admits(sim::Time now, std::uint64_t n) { return reserve(now, n, {}).has_value(); }

// The time until `n` tokens are there, if the bucket fills from now on.
sim::Duration TokenBucket::drips(sim::Time now, std::uint64_t n) const {
  const std::int64_t lacking = static_cast<std::int64_t>(n) * quota.per.ns - level_at(now);
  return sim::Duration{lacking <= 0 ? 0 : divided_up(lacking, static_cast<std::int64_t>(quota.count))};
}

std::optional<sim::Duration> TokenBucket::retry_after(sim::Time now, std::uint64_t n) const {
  if (n > quota.burst) return std::nullopt;
  const sim::Duration wait = drips(now, n);
  return wait == sim::Duration{} ? wait : wait + std::max(sim::Duration{}, last - now);
}

std::optional<sim::Duration> TokenBucket::reserve(sim::Time now, std::uint64_t n, sim::Duration max_wait) {
  if (n > quota.burst) return std::nullopt;
  const sim::Duration wait = drips(now, n);
  if (wait > max_wait) return std::nullopt;
  if (n > 0) {
    level = level_at(now) - static_cast<std::int64_t>(n) * quota.per.ns;
    last = now;
  }
  return wait;
}

// ---- GCRA -----------------------------------------------------------------------------------------------------------
//
// In units of 1/count ns, the emission interval is per.ns and the delay variation tolerance is burst * per.ns. Both are whole
// numbers.

Gcra::Reply Gcra::ask(sim::Time now, std::uint64_t n) {
  const std::int64_t interval = quota.per.ns;
  std::int64_t tolerance = static_cast<std::int64_t>(quota.burst) * interval;
  BUG(last_place_refused) tolerance -= interval;
  const auto count = static_cast<std::int64_t>(quota.count);
  // max(TAT, now): this request counts from there. If the clock was set back, TAT stays the same.
  bool idle = !tat || *tat < now;
  BUG(tat_max_omitted) idle = !tat;
  sim::Time next = idle ? now : *tat;
  std::int64_t part = idle ? 0 : static_cast<std::int64_t>(tat_part);
  Reply out;
  out.limit = quota.burst;
  out.limited = n > quota.burst;
  if (!out.limited) {
    const std::int64_t then = part + static_cast<std::int64_t>(n) * interval;
    const sim::Duration wait = next - now + sim::Duration{divided_up(then - tolerance, count)};
    out.limited = wait > sim::Duration{};
    if (out.limited) {
      out.retry_after = wait;
    } else if (n > 0) {
      next = next + sim::Duration{then / count};
      part = then % count;
      tat = next;
      tat_part = static_cast<std::uint64_t>(part);
    }
  }
  const std::int64_t ahead = (next - now).ns;
  if (ahead <= tolerance / count) {
    out.remaining = static_cast<std::uint64_t>(std::max<std::int64_t>(tolerance - ahead * count - part, 0) / interval);
  }
  out.reset_after = std::max(sim::Duration{}, sim::Duration{ahead + (part > 0 ? 1 : 0)});
  return out;
}

std::optional<sim::Duration> Gcra::retry_after(sim::Time now, std::uint64_t n) const {
  if (n > quota.burst) return std::nullopt;
  Gcra copy = *this;
  const Reply reply = copy.ask(now, n);
  return reply.limited ? reply.retry_after : sim::Duration{};
}

// ---- windows --------------------------------------------------------------------------------------------------------

// The state at that time: in the window of that time, unless requests were admitted in a later one.
FixedWindow FixedWindow::moved_to(sim::Time now) const {
  const std::int64_t at = stretch(now, window);
  if (at <= number && used > 0) return *this;
  return {.limit = limit, .window = window, .number = at, .used = 0};
}

bool FixedWindow::admits(sim::Time now, std::uint64_t n) {
  const FixedWindow then = moved_to(now);
  if (n > limit || then.used > limit - n) return false;
  if (n == 0) return true;
  *this = then;
  used += n;
  return true;
}

std::optional<sim::Duration> FixedWindow::retry_after(sim::Time now, std::uint64_t n) const {
  if (n > limit) return std::nullopt;
  const FixedWindow then = moved_to(now);
  return then.used <= limit - n ? sim::Duration{} : end_of(then.number, window) - now;
}

// The number of admitted requests that are no longer in the window. While the clock is behind, the window stays where it was.
std::size_t SlidingLog::fallen_out(sim::Time now) const {
  std::size_t old = 0;
  BUG(edge_of_windows) old = !admitted.empty() && stretch(admitted.back(), window) < stretch(now, window) ? admitted.size() : 0;
  while (old < admitted.size() && now - admitted[old] >= window) ++old;
  return old;
}

bool SlidingLog::admits(sim::Time now, std::uint64_t n) {
  const std::size_t old = fallen_out(now);
  if (n > limit || admitted.size() - old > limit - n) return false;
  if (n == 0) return true;
  admitted.erase(admitted.begin(), admitted.begin() + static_cast<std::ptrdiff_t>(old));
  const sim::Time at = admitted.empty() ? now : std::max(now, admitted.back());  // in order, even if the clock was set back
  admitted.insert(admitted.end(), n, at);
  return true;
}

std::optional<sim::Duration> SlidingLog::retry_after(sim::Time now, std::uint64_t n) const {
  if (n > limit) return std::nullopt;
  if (admitted.size() - fallen_out(now) <= limit - n) return sim::Duration{};
  return admitted[admitted.size() + n - limit - 1] + window - now;
}

// The state at that time: in the window of that time, unless requests were admitted in a later one.
SlidingCounter SlidingCounter::moved_to(sim::Time now) const {
  const std::int64_t at = stretch(now, window);
  if (at <= number && previous + current > 0) return *this;
  return {.limit = limit, .window = window, .number = at, .previous = at == number + 1 ? current : 0, .current = 0};
}

bool SlidingCounter::admits(sim::Time now, std::uint64_t n) {
  const auto wait = retry_after(now, n);
  if (!wait || *wait > sim::Duration{}) return false;
  if (n == 0) return true;
  *this = moved_to(now);
  current += n;
  return true;
}

std::optional<sim::Duration> SlidingCounter::retry_after(sim::Time now, std::uint64_t n) const {
  if (n > limit) return std::nullopt;
  const SlidingCounter then = moved_to(now);
  // The point in a window from which the previous window, with `weighing` requests, counts for at most `room`.
  const auto from = [this](std::uint64_t room, std::uint64_t weighing) {
    if (room >= weighing) return sim::Duration{};
    return sim::Duration{divided_up(static_cast<std::int64_t>(weighing - room) * window.ns, static_cast<std::int64_t>(weighing))};
  };
  const sim::Time began = sim::Time{} + window * then.number;
  if (then.current > limit - n) return began + window + from(limit - n, then.current) - now;
  const std::uint64_t room = limit - n - then.current;
  return room >= then.previous ? sim::Duration{} : std::max(sim::Duration{}, began + from(room, then.previous) - now);
}

// ---- any of them ----------------------------------------------------------------------------------------------------

RateLimiter::RateLimiter(LimiterKind kind, const Quota& quota, Mutant bug) {
  switch (kind) {
    case LimiterKind::off: break;
    case LimiterKind::token_bucket: how = TokenBucket(quota); break;
    case LimiterKind::gcra: how = Gcra(quota, bug); break;
    case LimiterKind::fixed_window: how = FixedWindow{.limit = quota.count, .window = quota.per}; break;
    case LimiterKind::sliding_log:
      how = SlidingLog{.limit = quota.count, .window = quota.per, .admitted = {}, .mutant = bug};
      break;
    case LimiterKind::sliding_counter: how = SlidingCounter{.limit = quota.count, .window = quota.per}; break;
  }
}

bool RateLimiter::admits(sim::Time now, std::uint64_t n) {
  return std::visit(
      [&](auto& limiter) {
        if constexpr (std::is_same_v<std::remove_reference_t<decltype(limiter)>, std::monostate>) {
          return true;
        } else {
          return limiter.admits(now, n);
        }
      },
      how);
}

std::optional<sim::Duration> RateLimiter::retry_after(sim::Time now, std::uint64_t n) const {
  return std::visit(
      [&](const auto& limiter) -> std::optional<sim::Duration> {
        if constexpr (std::is_same_v<std::remove_cvref_t<decltype(limiter)>, std::monostate>) {
          return sim::Duration{};
        } else {
          return limiter.retry_after(now, n);
        }
      },
      how);
}

}  // namespace protocols::resilience
