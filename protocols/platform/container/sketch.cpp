#include "protocols/platform/container/sketch.hpp"

#include <string>

namespace protocols::container {

using sim::check::Sketch;

namespace {

Sketch::Item container_item(const Daemon& daemon, const Container& container) {
  const Service& service = daemon.service_of(container);
  Sketch::Item out{.name = container.name, .phase = sim::enum_name(container.state), .version = service.image};
  if (container.state == State::running) {
    out.health = Sketch::Health::good;
    if (!service.healthcheck) return out;
    out.phase += " (" + sim::enum_name(container.health) + ")";
    if (container.health == Health::starting) out.health = Sketch::Health::starting;
    if (container.health == Health::unhealthy) out.health = Sketch::Health::bad;
  } else if (container.state == State::restarting || container.state == State::exited) {
    out.phase += " (" + std::to_string(container.exit_code) + ")";
    out.health = container.exit_code == 0 || container.stopped_by_user ? Sketch::Health::ending : Sketch::Health::bad;
  }
  return out;
}

}  // namespace

void draw_state(const sim::check::Cluster<Daemon>& cluster, Sketch& out) {
  std::size_t running = 0;
  std::size_t restarts = 0;
  for (const NodeId id : cluster.members()) {
    const Daemon& daemon = cluster.node(id);
    for (const Container& container : daemon.containers) {
      if (container.state == State::removed) continue;
      Sketch::Item& item = out.items.emplace_back(container_item(daemon, container));
      if (cluster.members().size() > 1) item.name = cluster.name(id) + "/" + item.name;
      restarts += container.restarts;
      if (!cluster.up(id)) {
        item.phase = "its daemon is down";
        item.health = Sketch::Health::bad;
      } else if (container.state == State::running) {
        ++running;
      }
    }
  }
  out.gauge("containers", "running", running);
  out.gauge("containers", "restarts so far", restarts);
}

}  // namespace protocols::container
