// Ledger: what is committed in each partition, as an observer knows it who sees the logs of all brokers. Claims compare with it
// what brokers and clients say. It follows the definition of transactions (KIP-98), and not the code of the broker.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "protocols/messaging/broker/node.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"
#include "sim/core/pair_table.hpp"

namespace protocols::broker {

class Ledger {
 public:
  /// Whether the records of a batch count.
  enum class Fate : std::uint8_t { open, counts, aborted, marker };
  struct Entry {
    sim::Payload batch;
    Fate fate = Fate::open;
    const Batch& get() const { return *batch.as<Batch>(); }
  };
  using Entries = std::vector<Entry>;
  /// Gets a partition, and a batch in it whose records count from now on.
  using Counts = std::function<void(std::uint32_t, const Batch&)>;

  /// Reads what has been committed since the last event. Calls `counts(partition, batch)` for each batch whose records count from
  /// now on. Returns a sentence if a broker has another batch than was committed at that place.
  template <class N>
  sim::check::Violation look(const sim::check::Cluster<N>& cluster, sim::NodeId changed, const Counts& counts) {
    const Node* node = nullptr;
    for (const Touched& touched : cluster.template told<Touched>()) {
      if (node == nullptr) node = cluster.template other<Node>(changed);
      if (node == nullptr) return {};
      if (auto violation = look(cluster, changed, *node, touched.partition, counts)) return violation;
    }
    return {};
  }
  /// Reads one partition of a broker, whether or not something has happened there.
  template <class N>
  sim::check::Violation look(const sim::check::Cluster<N>& cluster, sim::NodeId broker, const Node& node, std::uint32_t partition,
                             const Counts& counts) {
    const auto copy = node.copies.partitions.find(partition);
    if (copy == node.copies.partitions.end()) return {};
    Seen& seen = seen_(index(broker), partition);
    if (seen.batches == copy->second.high_watermark) return {};
    if (seen.log_name.empty()) seen.log_name = isr::log_name(partition);
    const auto* log = cluster.disk(broker).template records<isr::Record>(seen.log_name);
    if (log == nullptr) return {};
    return compare(cluster.name(broker), seen.batches, partition, *log, copy->second.high_watermark, counts);
  }
  /// The same, if nobody needs to know when batches count.
  template <class N>
  sim::check::Violation look(const sim::check::Cluster<N>& cluster, sim::NodeId changed) {
    return look(cluster, changed, Counts());
  }

  const Entries& of(std::uint32_t partition) { return partitions_[partition].entries; }
  /// The place of the batch that has this offset, or of the first one after it.
  std::size_t place(std::uint32_t partition, std::uint64_t offset);
  /// The first batch of each partition whose transaction is open.
  std::map<std::uint32_t, std::size_t> oldest_open() const;

 private:
  struct Partition {
    Entries entries;                                        // by position
    std::map<std::int64_t, std::vector<std::size_t>> open;  // by producer
  };

  struct Seen {
    std::uint64_t batches = 0;  // that were compared
    std::string log_name;
  };

  sim::check::Violation compare(const std::string& name, std::uint64_t& seen, std::uint32_t partition,
                                const sim::CowLog<isr::Record>& log, std::uint64_t high_watermark, const Counts& counts);
  static std::vector<std::size_t> add(Partition& partition, const sim::Payload& batch);
  static std::string differs(const std::string& name, std::uint32_t partition, const Batch& known, const Batch& found);

  std::map<std::uint32_t, Partition> partitions_;
  sim::PairTable<Seen> seen_;  // by broker and partition
};

}  // namespace protocols::broker
