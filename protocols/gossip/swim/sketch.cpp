#include "protocols/gossip/swim/sketch.hpp"

namespace protocols::swim {

using sim::check::Sketch;

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  std::size_t suspect = 0;
  std::size_t dead = 0;
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    suspect += cluster.node(id).suspicions.size();
    dead += cluster.node(id).dead;
  }
  out.gauge("verdicts of all members", "suspect", suspect);
  out.gauge("verdicts of all members", "dead", dead);
}

}  // namespace protocols::swim
