// The settings of the broker and of its consumers, with Kafka's names and defaults (version 4.1).
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "protocols/messaging/broker/assignor.hpp"
#include "protocols/messaging/broker/bugs.hpp"
#include "protocols/parts/log/handle.hpp"
#include "protocols/replication/isr/config.hpp"
#include "sim/check/referee.hpp"
#include "sim/check/surroundings.hpp"
#include "sim/core/describe.hpp"

namespace protocols::broker {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// What happens to old records: they go after some time, or each key keeps its last one.
enum class Cleanup : std::uint8_t { erase, compact };
SIM_DESCRIBE_ENUM(Cleanup, erase, compact)

/// The settings of the broker that a scenario can change.
struct Config {
  // The controller's log.
  log::Protocol log = log::Protocol::raft;
  sim::Duration election_timeout_min = 150_ms;
  sim::Duration election_timeout_max = 300_ms;
  sim::Duration heartbeat_interval = 50_ms;
  std::uint64_t snapshot_after = 1000;
  // Copies (protocols/replication/isr).
  sim::Duration broker_heartbeat_interval = 2_s;   // broker.heartbeat.interval.ms
  sim::Duration broker_session_timeout = 9_s;      // broker.session.timeout.ms
  std::uint32_t replicas = 3;                      // offsets.topic.replication.factor; default.replication.factor is 1
  std::uint32_t min_insync_replicas = 1;           // min.insync.replicas
  sim::Duration replica_lag_time_max = 30_s;       // replica.lag.time.max.ms
  sim::Duration replica_fetch_wait_max = 500_ms;   // replica.fetch.wait.max.ms
  sim::Duration replica_fetch_backoff = 1_s;       // replica.fetch.backoff.ms
  std::uint32_t replica_fetch_max_batches = 1000;  // replica.fetch.max.bytes is 1 MiB
  sim::Duration high_watermark_checkpoint = 5_s;   // replica.high.watermark.checkpoint.interval.ms
  bool flush = true;                               // flush.messages = 1; Kafka itself never waits for a disk
  // Topics.
  std::uint32_t topics = 1;
  std::uint32_t partitions = 3;                      // num.partitions is 1
  std::uint32_t offsets_topic_partitions = 1;        // offsets.topic.num.partitions is 50
  std::uint32_t transaction_log_partitions = 1;      // transaction.state.log.num.partitions is 50
  isr::Acks acks = isr::Acks::all;                   // acks, of the producers
  std::uint32_t max_partition_fetch_records = 1000;  // max.partition.fetch.bytes is 1 MiB
  // Groups.
  sim::Duration group_initial_rebalance_delay = 3_s;  // group.initial.rebalance.delay.ms
  // Old records.
  Cleanup cleanup_policy = Cleanup::erase;                         // cleanup.policy
  sim::Duration retention = 604'800_s;                             // retention.ms: 7 days
  std::uint64_t retention_records = 0;                             // retention.bytes; 0: no limit
  sim::Duration retention_check_interval = 300_s;                  // log.retention.check.interval.ms
  sim::Duration delete_retention = 86'400_s;                       // delete.retention.ms
  sim::Ratio min_cleanable_dirty_ratio = sim::Ratio::percent(50);  // min.cleanable.dirty.ratio
  sim::Duration cleaner_backoff = 15_s;                            // log.cleaner.backoff.ms
  // Polls.
  std::uint32_t max_poll_records = 0;  // of one partition; 0: no limit. Kafka's max.poll.records is 500, for all together
  SIM_DESCRIBE(Config, log, election_timeout_min, election_timeout_max, heartbeat_interval, snapshot_after,
               broker_heartbeat_interval, broker_session_timeout, replicas, min_insync_replicas, replica_lag_time_max,
               replica_fetch_wait_max, replica_fetch_backoff, replica_fetch_max_batches, high_watermark_checkpoint, flush, topics,
               partitions, offsets_topic_partitions, transaction_log_partitions, acks, max_partition_fetch_records,
               group_initial_rebalance_delay, cleanup_policy, retention, retention_records, retention_check_interval,
               delete_retention, min_cleanable_dirty_ratio, cleaner_backoff, max_poll_records)

  /// The first problem with this combination of settings in a system of `nodes` nodes, or "".
  std::string wrong(std::size_t nodes) const;
  /// A broker that is down leads its partitions for so long.
  sim::check::Pause longest_pause() const { return {"broker_session_timeout", broker_session_timeout}; }
  std::vector<std::string> starts() const { return {sim::enum_name(log)}; }
  /// The settings of the copies.
  isr::Config replication() const;
};

/// A sentence if no version of these brokers has the topic, or "".
inline std::string wrong_topic(const sim::check::Neighbour& brokers, const std::string& topic) {
  std::uint32_t count = 0;
  for (const Config& config : brokers.settings<Config>()) count = std::max(count, config.topics);
  for (std::uint32_t n = 0; n < count; ++n) {
    if (topic == "t" + std::to_string(n)) return {};
  }
  return brokers.name + " has no topic \"" + topic + "\": its \"topics\" is " + std::to_string(count) +
         ", and their names are t0, t1 and so on";
}

/// When a consumer commits its offsets. This decides what a crash does.
enum class Delivery : std::uint8_t {
  at_least_once,  ///< after the work: a crash repeats some of it
  at_most_once,   ///< before the work: a crash loses some of it
  auto_commit,    ///< at regular times, whatever is done: a crash can do both
  exactly_once,   ///< in one transaction with the results
};
SIM_DESCRIBE_ENUM(Delivery, at_least_once, at_most_once, auto_commit, exactly_once)

/// The position of a consumer in a partition for which its group has committed no offset.
enum class Reset : std::uint8_t { latest, earliest };
SIM_DESCRIBE_ENUM(Reset, latest, earliest)

/// The settings of a consumer.
struct ConsumerConfig {
  std::string brokers = "broker";
  std::string group = "group";  // group.id
  std::string reads = "t0";
  std::string writes = "t1";
  Delivery delivery = Delivery::at_least_once;
  Strategy partition_assignment_strategy = Strategy::range;  // partition.assignment.strategy
  bool static_membership = false;                            // group.instance.id
  Reset auto_offset_reset = Reset::latest;                   // auto.offset.reset
  sim::Duration session_timeout = 45_s;                      // session.timeout.ms
  sim::Duration heartbeat_interval = 3_s;                    // heartbeat.interval.ms
  sim::Duration max_poll_interval = 300_s;                   // max.poll.interval.ms
  sim::Duration auto_commit_interval = 5_s;                  // auto.commit.interval.ms
  sim::Duration transaction_timeout = 60_s;                  // transaction.timeout.ms
  sim::Duration request_timeout = 30_s;                      // request.timeout.ms
  sim::Duration fetch_wait = 500_ms;                         // fetch.max.wait.ms
  sim::Duration work = 1_ms;
  SIM_DESCRIBE(ConsumerConfig, brokers, group, reads, writes, delivery, partition_assignment_strategy, static_membership,
               auto_offset_reset, session_timeout, heartbeat_interval, max_poll_interval, auto_commit_interval, transaction_timeout,
               request_timeout, fetch_wait, work)

  std::string wrong() const;
  std::vector<std::string> dependencies() const { return {brokers + ":broker"}; }
  /// A group waits so long for a member that is gone, and a member about as long for a coordinator that is.
  sim::check::Pause longest_pause() const {
    if (request_timeout > session_timeout) return {"request_timeout", request_timeout};
    return {"session_timeout", session_timeout};
  }
  std::string wrong_references(const sim::check::Surroundings& around) const;
};

}  // namespace protocols::broker
