#include "protocols/compute/openmp/sketch.hpp"

#include <optional>
#include <string>

namespace protocols::openmp {

using sim::check::Sketch;

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  // One straggler is enough to show why the barrier is closed. A dead one keeps it so for good.
  std::optional<sim::NodeId> straggler;
  std::size_t working = 0;
  for (const sim::NodeId id : cluster.members()) {
    const Doing doing = cluster.node(id).doing;
    if (!cluster.up(id) || doing == Doing::dead) {
      straggler = id;
    } else if (doing == Doing::working || doing == Doing::serial) {
      straggler = straggler.value_or(id);
      ++working;
    }
  }

  std::size_t at_barrier = 0;
  for (const sim::NodeId id : cluster.members()) {
    const Node& thread = cluster.node(id);
    if (!cluster.up(id)) continue;
    if (thread.doing == Doing::working || thread.doing == Doing::barrier)
      out.roles.push_back({.node = id, .name = sim::enum_name(thread.doing), .detail = "loop " + std::to_string(thread.fork.loop)});
    if (thread.doing != Doing::barrier) continue;
    ++at_barrier;
    if (straggler) out.waits.push_back({.node = id, .on = *straggler});
  }
  out.gauge("threads", "working", working);
  out.gauge("threads", "at the barrier", at_barrier);
}

}  // namespace protocols::openmp
