// What chain replication promises, as an observer who sees all servers checks it. §3 of the paper has the first two rules.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocols/parts/kv/calm.hpp"
#include "protocols/replication/chain/node.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"

namespace protocols::chain {

using sim::check::Violation;
using Cluster = sim::check::Cluster<Node>;

/// The newest chain that any server knows. Its joining member is not counted among the members here.
class Newest {
 public:
  /// Whether the event at `changed` has shown a newer one.
  bool see(const Cluster& cluster, sim::NodeId changed);
  const Chain& chain() const { return chain_; }
  const std::vector<sim::NodeId>& members() const { return members_; }

 private:
  Chain chain_;
  std::vector<sim::NodeId> members_;
};

/// Update Propagation Invariant: the history of each member begins with the history of the member behind it.
class UpdatePropagation {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Newest newest_;
  sim::check::PerNode<std::uint64_t> seen_;  // the updates up to here were compared
};

/// Inprocess Requests Invariant: what a member has sent on and need not keep for the others any more, all of them have.
class InProcess {
 public:
  /// The highest number that all its receivers have acknowledged to a server.
  static std::uint64_t done_at(const Node& node);
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Newest newest_;
  std::uint64_t done_ = 0;  // the highest number that was acknowledged to a member
};

/// A client was told that its update is done: from then on every member has it, under the same number.
class AcknowledgedStays {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  void forget(sim::NodeId crashed, std::uint64_t last);
  Violation look_at(const Cluster& cluster, sim::NodeId member, std::uint64_t first) const;

  Newest newest_;
  struct Known {
    sim::Payload request;
    sim::NodeId by{};  // who answered the client
  };
  std::map<std::uint64_t, Known> known_;     // by number
  sim::check::PerNode<std::uint64_t> seen_;  // the last number in the history of a server
};

/// Servers that have applied the same number of updates have the same data, sessions included. It compares some numbers only.
class SameData {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint64_t kEach = 8;
  struct Data {
    std::uint64_t digest = 0;
    sim::NodeId server{};
    std::uint64_t order = 0;  // counts the comparisons
  };
  std::map<std::uint64_t, Data> known_;  // by number
  sim::check::PerNode<std::uint64_t> seen_;
  std::uint64_t compared_ = 0;
  sim::check::PerLife<std::uint64_t> life_begins_;  // the first comparison of a server's life; 0: none yet
};

/// The master keeps `min_length` members with all updates, even if one of them is dead.
class EnoughMembers {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Newest newest_;
};

/// The master removes no member that can work with all others. If two members do not hear each other, one of these two must go.
class MembersStay {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Newest newest_;
  std::vector<sim::NodeId> members_;  // of newest_ at the last call
  Calm<Node> calm_;
};

/// A member that is down leaves the chain soon after `dead_after`, if the others can all work with each other and are enough. Until
/// then no update is done.
class DeadMembersGo {
 public:
  /// Looks every 100 ms.
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr sim::Duration kDecides{1'000'000'000};  // the change goes through the log, and messages can be lost
  static bool calm(const Cluster& cluster, const Chain& chain);
  sim::Time since_{};  // the same chain and no other trouble
  std::uint64_t epoch_ = 0;
};

/// A member with all updates forgets some only when saved data that has them is durable. Otherwise a crash can take both, and then
/// it has to copy everything from the others. If they have crashed too, nobody has the data.
class SavedFirst {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::uint64_t written = 0;  // the newest write
    std::uint64_t first = 0;    // the oldest update that it still has
    std::uint64_t saved = 0;    // updates in its saved data...
    std::uint64_t at = 0;       // ...and the write that saved it
  };
  Newest newest_;
  sim::check::PerNode<Seen> seen_;
  sim::check::Restarts restarts_;
};

/// A server has forgotten updates that its saved data has.
bool has_forgotten(const Cluster& cluster, sim::NodeId changed);

/// A server forgets the updates that its saved data has. Otherwise its disk is full one day.
Violation updates_are_forgotten(const Cluster& cluster, sim::NodeId changed);

/// Liveness: no member is down, and the chain has its full length again, if enough servers are healthy.
class ChainWhole {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void see(const Cluster& cluster, sim::NodeId changed) { newest_.see(cluster, changed); }

 private:
  Newest newest_;
};

/// Liveness: each healthy server learns the newest chain, and each healthy member gets the updates.
class NobodyLeftBehind {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void see(const Cluster& cluster, sim::NodeId changed) { newest_.see(cluster, changed); }

 private:
  Newest newest_;
  std::uint64_t up_to_ = 0;  // what was done at the first look
};

}  // namespace protocols::chain
