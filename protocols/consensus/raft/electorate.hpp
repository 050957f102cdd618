// Electorate: who leads, votes and is fed, for the claims about time (protocols/parts/kv/liveness.hpp).
//
// The members of the system are the operator's wish. Raft's quorums are those of the configurations in the logs (§4.1), which leave
// out learners and may have retired servers. The claims count as Raft does, so no change of the members suspends them.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "protocols/consensus/raft/claims.hpp"

namespace protocols::raft {

/// The members, followed by some retired servers. Claims ask for this list all the time, so it copies the members only if there is
/// a retired server.
class ServerList {
 public:
  explicit ServerList(std::span<const sim::NodeId> members) : members_(members) {}
  /// No effect if it is in the list.
  void add(sim::NodeId id);

  const sim::NodeId* begin() const { return with_retired_.empty() ? members_.data() : with_retired_.data(); }
  const sim::NodeId* end() const { return begin() + size(); }
  std::size_t size() const { return with_retired_.empty() ? members_.size() : with_retired_.size(); }

 private:
  std::span<const sim::NodeId> members_;
  std::vector<sim::NodeId> with_retired_;
};

/// The functions of AllVote.
struct Electorate {
  /// The members, and the retired servers that a configuration still has or that a server still follows.
  static ServerList servers(const Cluster& cluster);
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
