// Electorate: who leads, votes and is fed, for the claims about time (protocols/parts/kv/liveness.hpp).
//
// The members of the system are the operator's wish. Raft's quorums are those of the configurations in the logs (§4.1), which leave
// out learners and may have retired servers. The claims count as Raft does, so no change of the members suspends them.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/consensus/raft/claims.hpp"

namespace protocols::raft {

/// The functions of AllVote.
struct Electorate {
  /// The members, and the retired servers that a configuration still has or that a server still follows.
  static std::vector<sim::NodeId> servers(const Cluster& cluster);
  static bool feeds(const Cluster& cluster, sim::NodeId leader, sim::NodeId id);
  template <class Counts>
  static bool is_quorum(const Cluster& cluster, sim::NodeId leader, const Counts& counts) {
    const Members& own = cluster.node(leader).members;
    return own.voters.empty() ? AllVote<Node>::is_quorum(cluster, leader, counts) : own.is_quorum(counts);
  }
  /// Whether one of them may stand, and a quorum of its configuration among them would vote for its log (§3.6.1).
  static bool can_elect(const Cluster& cluster, const std::vector<sim::NodeId>& electors);
};

/// Whether a server may be elected, by what its disk holds: it votes in its newest configuration (§4.2.1). Or that configuration
/// removes it, and it does not know that this is committed (§4.2.2). Only entries from before `term` count.
bool is_eligible(const Cluster& cluster, sim::NodeId id, std::uint64_t term);

/// Clients may wait in vain because of an operator: a leader that hands over refuses them, and they do not ask a retired one. Each
/// such action excuses kExcused, however long it takes.
class OperatorsExcuse {
 public:
  static constexpr sim::Duration kExcused = 4_s;

  bool holds(const Cluster& cluster);

 private:
  // An action changes one of these. A whole change may lie between two looks, but a new server has the highest address.
  struct Signs {
    std::size_t members = 0;
    sim::NodeId newest{};
    std::uint64_t invited_in = 0;  // the newest term that began with a transfer
    std::optional<sim::NodeId> successor{};
    bool retired_leads = false;
    friend bool operator==(const Signs&, const Signs&) = default;
  };

  std::optional<Signs> seen_;
  sim::Time until_{};
};

/// A claim about clients that knows only faults as excuses.
template <class Claim>
class DespiteOperator {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed) {
    if (cluster.members().empty()) return {};
    const bool excused = excuse_.holds(cluster);
    Violation found = claim_(cluster, changed);
    return excused ? Violation() : found;
  }

 private:
  Claim claim_{};
  OperatorsExcuse excuse_;
};

}  // namespace protocols::raft
