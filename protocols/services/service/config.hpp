// The settings of a service and the sources of their defaults. Every guard is off by default.
#pragma once

#include <cstdint>
#include <string>

#include "protocols/parts/resilience/backoff.hpp"
#include "protocols/parts/resilience/breaker.hpp"
#include "protocols/parts/resilience/bugs.hpp"
#include "protocols/parts/resilience/bulkhead.hpp"
#include "protocols/parts/resilience/concurrency_limit.hpp"
#include "protocols/parts/resilience/rate_limiter.hpp"
#include "protocols/parts/resilience/retry_budget.hpp"
#include "protocols/services/service/endpoints.hpp"
#include "sim/check/referee.hpp"
#include "sim/check/surroundings.hpp"
#include "sim/core/describe.hpp"

namespace protocols::services {

using resilience::Mutant;
using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// The distribution of the time that work takes.
enum class ServiceTime : std::uint8_t { fixed, exponential, log_normal };
SIM_DESCRIBE_ENUM(ServiceTime, fixed, exponential, log_normal)

/// The order in which queued jobs are taken.
enum class QueueOrder : std::uint8_t { fifo, lifo };
SIM_DESCRIBE_ENUM(QueueOrder, fifo, lifo)

/// The request that a full queue refuses: the one that arrives, or the least important one.
enum class Shedding : std::uint8_t { newest, priority };
SIM_DESCRIBE_ENUM(Shedding, newest, priority)

/// The server that gets a call. Idempotency keys need by_key, because servers do not share them.
enum class Pick : std::uint8_t { by_key, round_robin };
SIM_DESCRIBE_ENUM(Pick, by_key, round_robin)

/// The settings that a scenario can change.
struct Config {
  // Its own work.
  std::uint32_t workers = 10;
  std::uint32_t queue = 100;  // resilience4j 2.x, ThreadPoolBulkhead: queueCapacity 100
  QueueOrder queue_order = QueueOrder::fifo;
  sim::Duration service_time = 10_ms;
  ServiceTime service_distribution = ServiceTime::exponential;
  sim::Ratio sigma = sim::Ratio::percent(50);
  sim::Ratio slow_share{};
  sim::Duration slow_time = 1000_ms;
  sim::Ratio failures{};
  sim::Ratio refusals{};
  sim::Duration brownout_at{};
  sim::Duration brownout_for{};
  std::uint32_t brownout_factor = 10;
  // Incoming requests.
  resilience::LimiterKind limiter = resilience::LimiterKind::off;
  std::uint64_t limit_count = 50;
  sim::Duration limit_per = 1000_ms;
  std::uint64_t limit_burst = 50;
  resilience::ConcurrencyKind concurrency = resilience::ConcurrencyKind::off;  // Netflix, concurrency-limits 0.5
  bool effects = false;
  bool idempotency = false;
  sim::Duration key_retention = 86'400'000_ms;  // 24 h (Stripe)
  // Outgoing calls.
  std::string calls;
  std::uint32_t fan_out = 1;
  bool calls_in_turn = false;
  sim::Duration timeout = 1000_ms;  // resilience4j 2.x, TimeLimiter: 1 s
  bool deadlines = false;
  std::uint32_t attempts = 1;  // resilience4j 2.x, Retry: 3, 500 ms
  resilience::Backoff backoff = resilience::Backoff::fixed;
  sim::Duration backoff_base = 500_ms;
  sim::Duration backoff_cap = 60'000_ms;
  sim::Ratio backoff_factor{1'500'000'000};
  bool budget = false;
  sim::Ratio budget_share = sim::Ratio::percent(20);  // Finagle: 20 %, 10 per second, 10 s
  std::uint32_t budget_min_per_second = 10;
  sim::Duration budget_window = 10'000_ms;
  bool breaker = false;
  resilience::WindowKind breaker_window = resilience::WindowKind::count;  // resilience4j 2.x, CircuitBreakerConfig
  std::uint32_t breaker_window_size = 100;
  std::uint32_t breaker_minimum_calls = 100;
  sim::Ratio breaker_failure_rate = sim::Ratio::percent(50);
  sim::Ratio breaker_slow_rate = sim::Ratio::percent(100);
  sim::Duration breaker_slow_call = 60'000_ms;
  sim::Duration breaker_open_for = 60'000_ms;
  std::uint32_t breaker_half_open_calls = 10;
  sim::Duration breaker_half_open_for{};
  std::uint32_t bulkhead = 0;  // resilience4j 2.x, Bulkhead: 25 calls, without waiting
  bool throttle = false;
  sim::Duration hedge_after{};
  sim::Ratio hedge_share = sim::Ratio::one();
  bool cancellation = false;
  // Its kinds of requests.
  std::vector<Endpoint> endpoints;
  Shedding shedding = Shedding::newest;
  // Discovery.
  Pick pick = Pick::by_key;
  std::string registry;
  sim::Duration heartbeat = 30_s;  // Eureka: lease.renewalInterval
  sim::Duration refresh = 30_s;    // Eureka: client.refresh.interval
  // Memory.
  std::uint64_t memory_base = 0;
  std::uint64_t memory_per_job = 0;
  SIM_DESCRIBE(Config, workers, queue, queue_order, service_time, service_distribution, sigma, slow_share, slow_time, failures,
               refusals, brownout_at, brownout_for, brownout_factor, limiter, limit_count, limit_per, limit_burst, concurrency,
               effects, idempotency, key_retention, calls, fan_out, calls_in_turn, timeout, deadlines, attempts, backoff,
               backoff_base, backoff_cap, backoff_factor, budget, budget_share, budget_min_per_second, budget_window, breaker,
               breaker_window, breaker_window_size, breaker_minimum_calls, breaker_failure_rate, breaker_slow_rate,
               breaker_slow_call, breaker_open_for, breaker_half_open_calls, breaker_half_open_for, bulkhead, throttle, hedge_after,
               hedge_share, cancellation, endpoints, shedding, pick, registry, heartbeat, refresh, memory_base, memory_per_job)

  /// The first problem with this combination of settings, or "".
  std::string wrong() const;

  resilience::BreakerConfig breaker_config() const;
  sim::check::Pause longest_pause() const { return {"breaker_open_for", breaker ? breaker_open_for : sim::Duration{}}; }
  resilience::RetryConfig retry_config() const;
  resilience::BudgetConfig budget_config() const;
  resilience::Quota quota() const { return {limit_burst, limit_count, limit_per}; }
  /// The names in `calls`, or in the calls of its endpoints.
  std::vector<std::string> callees() const;
  /// These, and the registry.
  std::vector<std::string> dependencies() const;
  /// A call to an endpoint that its service does not have, or "".
  std::string wrong_references(const sim::check::Surroundings& around) const;
};

}  // namespace protocols::services
