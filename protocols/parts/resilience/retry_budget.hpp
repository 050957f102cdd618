// A retry budget, after Finagle's RetryBudget. Retries may be a share of the requests in a window. A few more are allowed, so
// that a client with few requests can retry at all.
//
// Why: a retry on every failure multiplies the load just when the dependency cannot bear it. With R retries at each of d layers,
// one request becomes (R + 1)^d calls at the bottom (Google SRE book, ch. 21). A budget limits the factor to 1 + share.
//
// In any span that the window covers: retries <= share * requests + min_per_second * window.
#pragma once

#include <cstdint>

#include "protocols/parts/resilience/mutant.hpp"
#include "protocols/parts/resilience/ring.hpp"

namespace protocols::resilience {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// Settings; the defaults are Finagle's (RetryBudget.apply).
struct BudgetConfig {
  sim::Duration window = 10'000_ms;
  std::uint32_t min_per_second = 10;           ///< retries that are always allowed, on average over the window
  sim::Ratio share = sim::Ratio::percent(20);  ///< of requests
  SIM_DESCRIBE(BudgetConfig, window, min_per_second, share)
};

/// The balance over a window of ten buckets: requests add to it, and retries take from it.
struct RetryBudget {
  static constexpr std::int64_t kBuckets = 10;

  BudgetConfig config;
  Mutant mutant = Mutant::none;
  Ring<std::int64_t> paid{kBuckets};  ///< in billionths of a retry
  SIM_DESCRIBE(RetryBudget, config, mutant, paid)

  RetryBudget() = default;
  explicit RetryBudget(const BudgetConfig& settings, Mutant bug = Mutant::none) : config(settings), mutant(bug) {}

  /// Counts a request that is not a retry.
  void request(sim::Time now) {
    move_to(now);
    paid.add(static_cast<std::int64_t>(config.share.billionths));
  }
  /// Asks for one retry. False: the budget is spent, and nothing changes.
  bool try_retry(sim::Time now) {
    if (reserve() + paid.total_at(bucket(now)) < kRetry) return false;
    move_to(now);
    paid.add(-kRetry);
    SIM_BUG(retries_earn_budget) request(now);
    return true;
  }
  /// The number of retries that are allowed at once, now.
  std::int64_t balance() const { return (reserve() + paid.total) / kRetry; }

 private:
  static constexpr auto kRetry = static_cast<std::int64_t>(sim::Ratio::kOne);
  std::int64_t reserve() const { return config.window.ns * static_cast<std::int64_t>(config.min_per_second); }  // (ns/s = 1e9)
  std::int64_t bucket(sim::Time now) const { return stretch(now, config.window / kBuckets); }
  void move_to(sim::Time now) { paid.advance_to(bucket(now)); }
};

}  // namespace protocols::resilience
