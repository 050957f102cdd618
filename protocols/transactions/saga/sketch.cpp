#include "protocols/transactions/saga/sketch.hpp"

#include <map>

namespace protocols::saga {

using sim::check::Sketch;

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  std::map<Stage, std::size_t> running;
  std::size_t approved = 0;
  std::size_t undone = 0;
  // Sagas are durable, so those of an orchestrator that is down still count.
  for (const sim::NodeId id : cluster.members()) {
    const Node& node = cluster.node(id);
    for (const auto& [order, saga] : node.sagas.running()) ++running[saga.state().stage];
    for (const auto& [order, is_approved] : node.finished) {
      approved += is_approved ? 1 : 0;
      undone += is_approved ? 0 : 1;
    }
  }
  out.gauge("running sagas", "holding", running[Stage::holding]);
  out.gauge("running sagas", "settling", running[Stage::settling]);
  out.gauge("running sagas", "compensating", running[Stage::undoing]);
  out.gauge("finished sagas", "approved", approved);
  out.gauge("finished sagas", "compensated", undone);
}

}  // namespace protocols::saga
