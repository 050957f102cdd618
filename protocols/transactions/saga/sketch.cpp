#include "protocols/transactions/saga/sketch.hpp"

#include <map>

#include "protocols/transactions/saga/tracker.hpp"

namespace protocols::saga {

using sim::check::Sketch;

namespace {

Sketch::Item item_of(const std::string& name, const Purchase::State& state) {
  if (state.stage == Stage::holding)
    return {.name = name, .phase = "step " + std::to_string(state.steps), .health = Sketch::Health::starting};
  if (state.stage == Stage::undoing) return {.name = name, .phase = "compensating", .health = Sketch::Health::bad};
  return {.name = name, .phase = "settling", .health = Sketch::Health::good};
}

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  out.tracking = &order_tracking();
  std::map<Stage, std::size_t> running;
  std::size_t approved = 0;
  std::size_t undone = 0;
  // Sagas are durable, so those of an orchestrator that is down still count.
  for (const sim::NodeId id : cluster.members()) {
    const Node& node = cluster.node(id);
    for (const auto& [order, saga] : node.sagas.running()) {
      ++running[saga.state().stage];
      out.items.push_back(item_of(order_name(cluster.view().directory(), order), saga.state()));
    }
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
