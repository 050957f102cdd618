#include "protocols/consensus/raft/settled.hpp"

#include <algorithm>

namespace protocols::raft {

bool settled(const Cluster& cluster, sim::NodeId changed) {
  if (cluster.founders(changed).empty()) return true;
  bool committed = false;
  for (const sim::NodeId id : cluster.members()) {
    const Node& node = cluster.node(id);
    if (committed && node.role != Role::leader) continue;
    const Members& own = node.members;
    const bool as_wished = own.outgoing.empty() && own.learners.empty() && std::ranges::equal(own.voters, cluster.members());
    if (node.role == Role::leader && (!as_wished || node.successor)) return false;
    committed = committed || (as_wished && own.index <= node.commit_index);
  }
  return committed;
}

}  // namespace protocols::raft
