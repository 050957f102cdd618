// WhileSettled: kept for programs written against a release. No stock claim uses it, because it suspends a claim for as long as a
// change or a transfer takes. Give the claim the Electorate of electorate.hpp instead.
#pragma once

#include <cstdint>
#include <utility>

#include "protocols/consensus/raft/claims.hpp"

namespace protocols::raft {

/// Whether all members vote, a committed configuration says so, and no leader among them has another one or is handing over.
bool settled(const Cluster& cluster, sim::NodeId changed);

/// The claim rests while the members change, and begins anew afterwards and after each transfer of the leadership. What it
/// says in the next `kMuteSeconds` does not count.
template <class Claim, std::int64_t kMuteSeconds = 0>
class WhileSettled {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed) {
    const Node& node = cluster.node(changed);
    const bool transferred = node.invited && node.role == Role::leader && node.term > invited_in_;
    if (transferred) invited_in_ = node.term;
    const bool steady = settled(cluster, changed);
    const auto before = std::exchange(members_, size_and_newest(cluster));
    if (transferred || !steady || (before.first > 0 && before != members_)) {
      claim_ = {};
      muted_until_ = cluster.now() + sim::Duration{kMuteSeconds * 1'000'000'000};
    }
    Violation found = steady ? claim_(cluster, changed) : Violation();
    return cluster.now() < muted_until_ ? Violation() : std::move(found);
  }

 private:
  // A whole change may lie between two looks. A new server has the highest address.
  static std::pair<std::size_t, sim::NodeId> size_and_newest(const Cluster& cluster) {
    return {cluster.members().size(), cluster.members().empty() ? sim::NodeId{} : cluster.members().back()};
  }

  Claim claim_{};
  sim::Time muted_until_{};
  std::uint64_t invited_in_ = 0;
  std::pair<std::size_t, sim::NodeId> members_{};
};

}  // namespace protocols::raft
