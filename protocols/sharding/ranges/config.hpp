// The settings of the sharded store with the sources of their defaults.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "protocols/parts/log/handle.hpp"
#include "protocols/sharding/ranges/bugs.hpp"
#include "sim/check/referee.hpp"
#include "sim/core/describe.hpp"

namespace protocols::ranges {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// When a shard splits and when two merge. The defaults are CockroachDB's (23.1: pkg/kv/kvserver/split, merge_queue.go).
struct Limits {
  std::uint64_t row_size = 1;       // MiB that a key stands for, so that few keys make a large shard
  std::uint64_t split_size = 512;   // MiB: range_max_bytes
  std::uint64_t merge_size = 128;   // MiB: range_min_bytes
  std::uint64_t split_load = 2500;  // requests per second: kv.range_split.load_qps_threshold
  sim::Duration sample_time = 10_s;
  sim::Duration suggest_every = 60_s;
  sim::Duration load_memory = 300_s;
  SIM_DESCRIBE(Limits, row_size, split_size, merge_size, split_load, sample_time, suggest_every, load_memory)
};

/// The settings that a scenario can change.
struct Config {
  log::Protocol log = log::Protocol::raft;
  sim::Duration election_timeout_min = 150_ms;
  sim::Duration election_timeout_max = 300_ms;
  sim::Duration heartbeat_interval = 50_ms;
  std::uint64_t snapshot_after = 1000;
  std::uint32_t replicas = 3;
  std::uint32_t directory = 3;
  std::uint32_t shards = 1;
  std::uint32_t keys = 1000;
  std::uint64_t row_size = Limits{}.row_size;
  std::uint64_t split_size = Limits{}.split_size;
  std::uint64_t merge_size = Limits{}.merge_size;
  std::uint64_t split_load = Limits{}.split_load;
  sim::Duration sample_time = Limits{}.sample_time;
  sim::Duration suggest_every = Limits{}.suggest_every;
  sim::Duration load_memory = Limits{}.load_memory;
  sim::Duration merge_every = 5_s;  // CockroachDB: kv.range_merge.queue_interval
  sim::Duration beat = 100_ms;      // short, so that runs of seconds show what takes minutes in practice
  sim::Duration lost_after = 500_ms;
  sim::Duration replace_after = 3_s;  // CockroachDB: server.time_until_store_dead, 5 minutes
  std::uint32_t changes = 4;
  bool balance = true;
  sim::Duration max_offset = 500_ms;     // CockroachDB: --max-offset. Spanner's bound is a few milliseconds
  bool commit_wait = true;               // as Spanner does. CockroachDB waits only in its global tables
  bool parallel_commits = true;          // CockroachDB: kv.transaction.parallel_commits_enabled
  sim::Duration txn_heartbeat = 100_ms;  // CockroachDB: 1 s. Short for the same reason as `beat`
  sim::Duration route_pause = 25_ms;
  sim::Duration intent_pause = 10_ms;
  sim::Duration keep_versions = 14'400_s;  // CockroachDB: gc.ttlseconds
  sim::Duration lease{};                   // CockroachDB: 6 s (pkg/base/config.go, defaultRangeLeaseDuration)
  sim::Duration clock_check{};             // CockroachDB: 1 s (pkg/base/config.go, PingInterval)
  bool observed_times = false;             // CockroachDB: always (pkg/kv/kvserver/uncertainty)
  SIM_DESCRIBE(Config, log, election_timeout_min, election_timeout_max, heartbeat_interval, snapshot_after, replicas, directory,
               shards, keys, row_size, split_size, merge_size, split_load, sample_time, suggest_every, load_memory, merge_every,
               beat, lost_after, replace_after, changes, balance, max_offset, commit_wait, parallel_commits, txn_heartbeat,
               route_pause, intent_pause, keep_versions, lease, clock_check, observed_times)

  /// The first problem with this combination of settings in a system of `nodes` stores, or "".
  std::string wrong(std::size_t nodes) const;
  /// A new leader waits for the lease of the old one to end.
  sim::check::Pause longest_pause() const { return {"lease", lease}; }
  std::vector<std::string> starts() const { return {sim::enum_name(log)}; }
  Limits limits() const {
    return {.row_size = row_size,
            .split_size = split_size,
            .merge_size = merge_size,
            .split_load = split_load,
            .sample_time = sample_time,
            .suggest_every = suggest_every,
            .load_memory = load_memory};
  }
};

}  // namespace protocols::ranges
