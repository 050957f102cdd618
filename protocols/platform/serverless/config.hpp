// The settings. Defaults are those of AWS Lambda's documentation and of Knative's config-autoscaler; times of functions are
// examples.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/parts/billing/bill.hpp"
#include "sim/check/surroundings.hpp"
#include "sim/core/describe.hpp"

namespace protocols::serverless {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

enum class Platform : std::uint8_t { lambda, knative };
SIM_DESCRIBE_ENUM(Platform, lambda, knative)
enum class Distribution : std::uint8_t { constant, exponential, log_normal };
SIM_DESCRIBE_ENUM(Distribution, constant, exponential, log_normal)
enum class Metric : std::uint8_t { concurrency, rps };
SIM_DESCRIBE_ENUM(Metric, concurrency, rps)

struct Config {
  // The whole platform.
  Platform platform = Platform::lambda;
  std::vector<std::string> functions{};
  std::uint32_t function_count = 1;
  std::vector<std::string> triggers{};
  std::uint32_t account_concurrency = 1000;
  sim::Duration worker_timeout = 5_s;
  billing::Prices prices{};
  // Each function.
  std::string route{};
  std::uint32_t percent = 100;
  sim::Duration duration = 100_ms;
  Distribution duration_distribution = Distribution::constant;
  sim::Ratio sigma = sim::Ratio::percent(50);
  sim::Duration cold_start = 200_ms;
  sim::Duration init = 300_ms;
  sim::Duration timeout{};
  sim::Ratio failures{};
  sim::Ratio init_failures{};
  std::uint32_t memory = 128;
  std::uint32_t retry_attempts = 2;
  sim::Duration retry_delay = 60_s;
  sim::Duration max_event_age = 21'600_s;
  // Each function on Lambda.
  sim::Duration keep_alive = 600_s;
  std::int32_t reserved_concurrency = -1;
  std::uint32_t provisioned_concurrency = 0;
  std::uint32_t scaling_rate = 1000;
  // Each function on Knative.
  std::uint32_t millicores = 1000;
  std::uint32_t container_concurrency = 0;
  Metric metric = Metric::concurrency;
  sim::Ratio target{};
  sim::Ratio target_utilization = sim::Ratio::percent(70);
  std::int32_t target_burst_capacity = 211;
  sim::Duration stable_window = 60_s;
  sim::Ratio panic_window = sim::Ratio::percent(10);
  sim::Ratio panic_threshold = sim::Ratio::percent(200);
  sim::Ratio max_scale_up_rate = sim::Ratio::percent(100'000);
  sim::Ratio max_scale_down_rate = sim::Ratio::percent(200);
  std::uint32_t min_scale = 0;
  std::uint32_t max_scale = 0;
  std::uint32_t initial_scale = 1;
  std::uint32_t activation_scale = 1;
  sim::Duration scale_down_delay{};
  bool enable_scale_to_zero = true;
  sim::Duration scale_to_zero_grace_period = 30_s;
  sim::Duration scale_to_zero_pod_retention_period{};
  sim::Duration route_delay = 1_s;
  std::uint32_t overshoot_limit = 10;
  SIM_DESCRIBE(Config, platform, functions, function_count, triggers, account_concurrency, worker_timeout, prices, route, percent,
               duration, duration_distribution, sigma, cold_start, init, timeout, failures, init_failures, memory, retry_attempts,
               retry_delay, max_event_age, keep_alive, reserved_concurrency, provisioned_concurrency, scaling_rate, millicores,
               container_concurrency, metric, target, target_utilization, target_burst_capacity, stable_window, panic_window,
               panic_threshold, max_scale_up_rate, max_scale_down_rate, min_scale, max_scale, initial_scale, activation_scale,
               scale_down_delay, enable_scale_to_zero, scale_to_zero_grace_period, scale_to_zero_pod_retention_period, route_delay,
               overshoot_limit)

  bool knative() const { return platform == Platform::knative; }
  sim::Duration time_limit() const { return timeout > 0_s ? timeout : knative() ? 300_s : 3_s; }
  bool switched_off() const { return !knative() && reserved_concurrency == 0; }
  /// How many requests one instance may run at once. 0: any number.
  std::uint32_t instance_concurrency() const { return knative() ? container_concurrency : 1; }
  /// The load that a pod can carry, and the load at which the autoscaler keeps it.
  sim::Ratio pod_capacity() const;
  sim::Ratio pod_target() const;
  /// The settings that differ from their defaults, but that only the other platform has.
  std::vector<std::string> unused() const;

  std::string wrong(std::size_t nodes) const;
  std::vector<std::string> dependencies() const;
  std::string wrong_references(const sim::check::Surroundings& around) const;
};

/// A line of `triggers` (Lambda: event source mapping).
struct Trigger {
  std::string function{};  ///< empty: the first
  std::string queue{};
  std::string broker{};
  std::string topic = "t0";
  std::uint32_t batch_size = 10;
  std::uint32_t concurrency = 5;      ///< queue: batches at the same time, at first
  std::uint32_t max_concurrency = 0;  ///< and at most; 0: `concurrency` if the line has that, or else the platform's limit
  SIM_DESCRIBE(Trigger, function, queue, broker, topic, batch_size, concurrency, max_concurrency)
};

/// The settings with their lines of text read.
struct Plan {
  std::vector<Config> kinds{};  ///< the first is the scenario's; the others belong to lines of `functions`
  std::vector<std::pair<std::string, std::uint32_t>> functions{};  ///< those that exist from the start, with their kinds
  std::vector<Trigger> triggers{};
  SIM_DESCRIBE(Plan, kinds, functions, triggers)

  /// Returns a sentence about the first mistake, or "".
  std::string read(const Config& config);
};

}  // namespace protocols::serverless
