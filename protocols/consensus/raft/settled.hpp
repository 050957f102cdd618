// WhileSettled: the claims about time count a majority of the system's members. That is Raft's quorum only between changes.
#pragma once

#include <cstdint>

#include "protocols/consensus/raft/claims.hpp"

namespace protocols::raft {

/// Whether all members vote, a committed configuration says so, and no leader among them has another one.
bool settled(const Cluster& cluster, sim::NodeId changed);

/// The claim rests while the members change, and begins anew afterwards and after each transfer of the leadership.
template <class Claim>
class WhileSettled {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed) {
    const Node& node = cluster.node(changed);
    const bool transferred = node.invited && node.role == Role::leader && node.term > invited_in_;
    if (transferred) invited_in_ = node.term;
    const bool steady = settled(cluster, changed);
    if (transferred || !steady || members_ != size_and_newest(cluster)) claim_ = {};
    members_ = size_and_newest(cluster);
    return steady ? claim_(cluster, changed) : Violation();
  }

 private:
  // A whole change may lie between two looks. A new server has the highest address.
  static std::pair<std::size_t, sim::NodeId> size_and_newest(const Cluster& cluster) {
    return {cluster.members().size(), cluster.members().empty() ? sim::NodeId{} : cluster.members().back()};
  }

  Claim claim_{};
  std::uint64_t invited_in_ = 0;
  std::pair<std::size_t, sim::NodeId> members_{};
};

}  // namespace protocols::raft
