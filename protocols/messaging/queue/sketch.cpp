#include "protocols/messaging/queue/sketch.hpp"

namespace protocols::queue {

using sim::check::Sketch;

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  const Machine* newest = nullptr;
  for (const sim::NodeId id : cluster.members()) {
    const Machine& own = cluster.node(id).machine;
    if (cluster.up(id) && (newest == nullptr || own.applied > newest->applied)) newest = &own;
  }
  if (newest == nullptr) return;
  out.gauge("messages", "visible", newest->visible());
  out.gauge("messages", "in flight", newest->leased);
  out.gauge("messages", "delayed", newest->delayed());
  out.gauge("messages", "dead letters", newest->dead.size());

  const sim::Duration age = newest->ages.empty() ? sim::Duration{} : newest->now - newest->ages.begin()->first;
  out.gauge("age in ms", "oldest message", age.ns / 1'000'000);
}

}  // namespace protocols::queue
