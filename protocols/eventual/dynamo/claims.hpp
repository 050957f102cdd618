// The claims of the Dynamo store. Their cost depends on what has changed, and not on the size of the store.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/eventual/dynamo/node.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"
#include "sim/core/pair_table.hpp"

namespace protocols::dynamo {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;

/// The reads that a host has begun, with what claims want to remember of that moment.
class OpenReads {
 public:
  struct Open {
    std::uint64_t operation = 0;
    SharedRow known;      ///< what a client had been told of this key
    sim::Duration age{};  ///< of the last write that was confirmed then
  };
  void begin(Open read) {
    if (!open_.empty() && open_.back().operation > read.operation) open_.clear();  // the host has started again
    open_.push_back(std::move(read));
  }
  /// The read ends. Empty if it was not remembered.
  std::optional<Open> end(std::uint64_t operation);

 private:
  std::vector<Open> open_;  // in the order of their numbers
};

/// Every replica gets everything that another replica has. A row must be there after a second, also while clients write.
class ReplicasAgree {
 public:
  static constexpr sim::Duration kSoon{1'000'000'000};

  void see(const Cluster& cluster, sim::NodeId changed);
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Open {
    sim::Time since{};
    std::uint32_t key = 0;
    SharedRow row;
  };
  static Violation lacks(const Cluster& cluster, const Open& open);
  Violation lacks_any(const Cluster& cluster);

  sim::PairTable<bool> waits_;  // by 0 and key: whether it is in open_
  std::deque<Open> open_;       // the oldest first
  std::uint32_t lacking_ = 0;   // a key
};

/// A write that a client knows to be done stays, until it is replaced. With last-writer-wins, a later time stamp replaces it. With
/// siblings, only a writer that knew it.
class NothingLost {
 public:
  void see(const Cluster& cluster, sim::NodeId changed);
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Key {
    std::vector<Version> done;      // writes that must be there
    Clock known;                    // with siblings: what writers knew
    Clock issued;                   // with siblings: the writes of which the claim was told
    std::int64_t deleted = kNever;  // the latest deletion that began
    bool open = false;              // it is in open_
  };
  bool there(const Cluster& cluster, std::uint32_t number, Key& key) const;

  void restarted(const Cluster& cluster, sim::NodeId host);

  sim::PairTable<Key> keys_;      // by 0 and key
  std::set<std::uint32_t> open_;  // keys that must be looked at
  sim::Time looked_{};            // when all keys were put there last
  sim::check::Restarts restarts_;
};

/// A replica never goes back to a version that it had replaced. One instance looks at replaced values, and one at deletions.
class NeverBack {
 public:
  explicit NeverBack(bool deletions) : deletions_(deletions) {}
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Open {
    std::uint64_t number = 0;  // of the disk's newest write then
    std::uint32_t key = 0;
    SharedRow row;
  };
  struct Host {
    std::map<std::uint32_t, SharedRow> safe;
    std::vector<Open> open;  // not yet on disk
  };
  void settle(const Cluster& cluster, sim::NodeId id, Host& host);

  bool deletions_;
  sim::check::PerNode<Host> hosts_;
  sim::check::Restarts restarts_;
};

/// With strict quorums and R + W > N, a read gets every write that was confirmed before it began. If reads repair before they
/// answer, it also gets what an earlier read had returned.
class ReadsMeetWrites {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::map<std::uint32_t, SharedRow> told_;  // by key
  sim::check::PerNode<OpenReads> open_;
};

/// No replica has and no read returns a version that is newer than all that clients have written to this key.
class OnlyWritten {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Newest {
    std::int64_t at = kNever;
  };
  void add(std::uint32_t key, const Version* version);
  bool written(std::uint32_t key, const Row& row) const;

  sim::PairTable<Newest> newest_;  // by 0 and key
  sim::check::Restarts restarts_;
};

/// Siblings are versions whose writers did not know of each other.
class SiblingsAreConcurrent {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::map<std::pair<std::uint32_t, Dot>, Clock> contexts_;
};

/// A dot names one write, also after a server has lost its disk.
class DotsAreUnique {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::map<std::pair<std::uint32_t, Dot>, std::string> values_;  // of writes that another host has got
};

/// A hint for a replica that can be reached is delivered soon. New ones may come at any time.
class HintsDelivered {
 public:
  static constexpr sim::Duration kSoon{2'000'000'000};

  void see(const Cluster& cluster, sim::NodeId changed);
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Watched {
    sim::NodeId host{};
    Hint hint;
    SharedRow row;
    sim::Time since{};
  };
  static bool waits(const Cluster& cluster, const Watched& it);

  std::set<sim::NodeId> hosts_;  // with hints
  std::optional<Watched> watched_;
};

}  // namespace protocols::dynamo
