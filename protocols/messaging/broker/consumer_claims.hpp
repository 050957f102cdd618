// What people expect from a group that turns the records of one topic into records of another one. Each input has the same value as
// its result. So an observer of the logs can count the effects of every input.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "protocols/messaging/broker/consumer.hpp"
#include "protocols/messaging/broker/ledger.hpp"
#include "protocols/messaging/broker/lines.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::broker {

using Consumers = sim::check::Cluster<Consumer>;

/// Counts the results of each input.
class Effects {
 public:
  /// Reads the news. Returns a value that has two results now.
  std::optional<std::int64_t> look(const Consumers& cluster, sim::NodeId changed);
  /// Reads all that is committed.
  void look_at_all(const Consumers& cluster);
  /// Inputs without a result.
  std::vector<std::int64_t> missing() const;
  bool has_result(std::int64_t input) const { return counts_.at(input).results != 0; }
  /// Whether an input was there before the group began to read at the end of its partition (auto_offset_reset).
  bool before_the_group(std::int64_t input) const;
  /// The values of which has_result() or before_the_group() may have changed since the last call. Empty: any, as at the first call.
  std::optional<std::vector<std::int64_t>> take_changed() { return std::exchange(changed_, std::vector<std::int64_t>()); }
  std::int64_t twice() const { return twice_; }

 private:
  struct Count {
    bool input = false;
    std::uint32_t results = 0;
    std::uint32_t partition = 0;  // of an input
    std::uint64_t offset = 0;
  };
  /// The records of a batch count from now on.
  void add(const Consumers& cluster, const Node& broker, std::uint32_t partition, const Batch& batch);

  Ledger ledger_;
  std::map<std::int64_t, Count> counts_;           // by value
  std::map<std::uint32_t, std::uint64_t> begins_;  // by partition: the first offset that a member was to read
  std::int64_t twice_ = 0;
  std::optional<std::int64_t> again_;  // the last value that got a second result
  std::optional<std::vector<std::int64_t>> changed_;
};

/// No input has two results.
class NoEffectTwice {
 public:
  sim::check::Violation operator()(const Consumers& cluster, sim::NodeId changed);

 private:
  Effects effects_;
};

/// Liveness: each input that was there when the claim looked first has a result.
class NothingLost {
 public:
  void see(const Consumers& cluster, sim::NodeId changed) { effects_.look(cluster, changed); }
  sim::check::Violation operator()(const Consumers& cluster, sim::NodeId changed);

 private:
  Effects effects_;
  std::optional<std::set<std::int64_t>> goal_;
};

/// If none of its partitions has news, a consumer waits for fetch_wait before it asks again. A new generation of the group ends the
/// wait, so only many in a row count.
class PollsPatiently {
 public:
  sim::check::Violation operator()(const Consumers& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 5;
  struct Seen {
    std::vector<sim::Time> empty;  // answers without news in a row, by the consumer's clock
    std::uint32_t early = 0;       // in a row
  };
  sim::check::PerNode<Seen> seen_;
};

/// Measures: inputs with more than one result, and inputs without any.
std::int64_t repeated(const Consumers& cluster);
std::int64_t missing(const Consumers& cluster);

/// Measure: for how long members had no partition any more, all together. This is what a rebalance costs.
class Stopped {
 public:
  void operator()(const Consumers& cluster, sim::NodeId changed);
  sim::Value value() const { return sim::Value(total_.ns / 1'000'000); }

 private:
  struct Seen {
    bool had_some = false;
    std::optional<sim::Time> since;  // it has had none
  };
  sim::check::PerLife<Seen> seen_;
  sim::Duration total_{};
};

/// Measure: how many records each member has done, every 100 ms.
class Work {
 public:
  void operator()(const Consumers& cluster, sim::NodeId changed);
  sim::Value value() const { return lines_.value(); }

 private:
  sim::check::PerNode<std::uint64_t> before_;
  Lines lines_;
};

}  // namespace protocols::broker
