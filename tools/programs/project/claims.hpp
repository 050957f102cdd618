// The promises of the course project that need a view of all nodes. They see only what monitors and clients were told.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/check/cluster.hpp"
#include "tools/programs/project/node.hpp"

namespace sim::project {

using Group = check::Cluster<Node>;

/// The Raft paper's Election Safety (figure 3).
struct OneLeader {
  struct Witness {
    std::string leader;
    NodeId node{};
    std::string trigger{};  ///< as the leader has told it
  };
  std::map<std::uint64_t, Witness> by_term;
  check::Violation operator()(const Group& group, NodeId changed);
};

/// Some node reaches a majority, and all that it reaches name it as the leader of its term.
check::Violation lacks_leader(const Group& group, NodeId changed);

/// The time for an election, and for all that follows the end of faults.
inline constexpr Duration kRecovery = 3_s;

/// Also during faults: a majority whose nodes have reached each other and no other node for kRecovery has a leader.
struct LeaderInTime {
  std::map<NodeId, std::set<NodeId>> reach;
  Time excused_until{};
  check::Violation operator()(const Group& group, NodeId changed);
};

/// From when all nodes agree on a leader until the first fault, the term stays.
struct KeepsLeader {
  bool faulted = false;
  std::optional<Named> first;
  check::Violation operator()(const Group& group, NodeId changed);
};

/// The paper's State Machine Safety. It also holds each index that a client was told, and that no value is invented.
struct LogsAgree {
  struct Witness {
    std::string value;
    NodeId node{};
  };
  std::set<std::string> proposed;
  std::map<std::uint64_t, Witness> by_index;
  check::Violation operator()(const Group& group, NodeId changed);
};

/// Each node commits all that clients were told before this claim was first asked.
struct AllCatchUp {
  std::uint64_t acknowledged = 0;
  std::optional<std::uint64_t> goal;
  void see(const Group& group, NodeId changed);
  check::Violation operator()(const Group& group, NodeId changed);
};

/// Counts what the nodes of a group send to each other.
struct Traffic {
  std::uint64_t requests = 0;
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  std::map<std::string, std::uint64_t> by_type;
  /// Compares them with the budgets of the Config.
  check::Violation operator()(const Group& group, NodeId changed);
  Value value() const { return static_cast<std::int64_t>(messages); }
};

}  // namespace sim::project
