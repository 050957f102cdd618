// The settings of the queue and of its consumers.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/messaging/queue/bugs.hpp"
#include "protocols/parts/log/handle.hpp"
#include "sim/core/describe.hpp"

namespace protocols::queue {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// Of the queue: the log and its own settings, and the attributes of an SQS queue. Defaults and limits are those of the Amazon SQS
/// Developer Guide and API reference, 2025.
struct Config {
  log::Protocol log = log::Protocol::raft;
  sim::Duration election_timeout_min = 150_ms;
  sim::Duration election_timeout_max = 300_ms;
  sim::Duration heartbeat_interval = 50_ms;
  std::uint64_t snapshot_after = 1000;
  bool fifo = false;                                   // FifoQueue
  sim::Duration visibility_timeout = 30_s;             // VisibilityTimeout: 0 s to 12 h
  sim::Duration message_retention_period = 345'600_s;  // MessageRetentionPeriod: 4 days; at most 14
  sim::Duration delay = 0_s;                           // DelaySeconds: at most 15 min
  std::uint32_t max_receive_count = 0;                 // RedrivePolicy, maxReceiveCount: 1 to 1000; 0 stands for no policy
  std::uint32_t max_in_flight = 0;                     // 0: see in_flight_limit()
  sim::Duration deduplication_interval = 300_s;        // 5 minutes, not a setting in SQS
  SIM_DESCRIBE(Config, log, election_timeout_min, election_timeout_max, heartbeat_interval, snapshot_after, fifo,
               visibility_timeout, message_retention_period, delay, max_receive_count, max_in_flight, deduplication_interval)

  /// The largest number of leased messages. SQS allows 120,000, in a FIFO queue too.
  std::uint64_t in_flight_limit() const { return max_in_flight != 0 ? max_in_flight : 120'000; }
  /// The first problem with this combination of settings, or "".
  std::string wrong() const;
  std::vector<std::string> starts() const { return {sim::enum_name(log)}; }
};

/// How the time varies that a consumer needs for a message.
enum class Distribution : std::uint8_t { constant, uniform, exponential, log_normal, pareto };
SIM_DESCRIBE_ENUM(Distribution, constant, uniform, exponential, log_normal, pareto)

/// When a consumer deletes a message. `after` the work: a crash repeats it (at least once). `before` the work: a crash loses it (at
/// most once).
enum class Deletes : std::uint8_t { after, before };
SIM_DESCRIBE_ENUM(Deletes, after, before)

/// Of a consumer.
struct ConsumerConfig {
  std::string queue = "queue";
  std::uint32_t max_number_of_messages = 1;  // SQS: 1 to 10, default 1
  sim::Duration wait_time = 20_s;            // SQS, WaitTimeSeconds: at most 20 s; 0 is a short poll
  sim::Duration pause = 1_s;
  sim::Duration service_time = 100_ms;
  Distribution service_distribution = Distribution::exponential;
  sim::Ratio sigma = sim::Ratio::one();
  Deletes deletes = Deletes::after;
  bool extends = false;
  bool releases = false;
  sim::Ratio failures{};
  sim::Ratio poison{};
  sim::Duration repaired_at{};
  sim::Duration retry_after = 200_ms;
  SIM_DESCRIBE(ConsumerConfig, queue, max_number_of_messages, wait_time, pause, service_time, service_distribution, sigma, deletes,
               extends, releases, failures, poison, repaired_at, retry_after)

  std::string wrong() const;
  std::vector<std::string> dependencies() const { return {queue + ":queue"}; }
};

}  // namespace protocols::queue
