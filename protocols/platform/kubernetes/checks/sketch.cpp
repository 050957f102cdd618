#include "protocols/platform/kubernetes/checks/sketch.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "protocols/platform/kubernetes/checks/claims.hpp"
#include "protocols/platform/kubernetes/control/round.hpp"

namespace protocols::kubernetes {

using sim::check::Sketch;

namespace {

/// While no API server is up, pods go on as they were.
const Store& sketched_store(const ControlPlane& cluster) {
  const auto rank = [&](NodeId id) { return std::pair(cluster.up(id), cluster.node(id).store.position.revision); };
  return cluster.node(std::ranges::max(cluster.members(), {}, rank)).store;
}

/// The image alone is not enough: a new setting or `rollout restart` rolls out too.
std::string pod_version(const Store& store, const Pod& pod) {
  const std::string image = pod.spec->containers.empty() ? "" : pod.spec->containers[pod.spec->server()].image;
  const ReplicaSet* set = pod.meta.owners.empty() ? nullptr : as<ReplicaSet>(store.get(pod.meta.owners.front(), pod.meta.space));
  if (set != nullptr && set->revision > 0) return image + " revision " + std::to_string(set->revision);
  const auto hash = pod.meta.labels.find(std::string(kRevisionLabel));
  return hash == pod.meta.labels.end() ? image : image + " " + hash->second;
}

/// The phase is kubectl's STATUS, but says whether a running pod is ready.
Sketch::Item pod_item(const Store& store, const Pod& pod) {
  using Health = Sketch::Health;
  const std::string name = pod.meta.space == "default" ? pod.meta.name : pod.meta.space + "/" + pod.meta.name;
  const auto item = [&](const std::string& phase, Health health) {
    return Sketch::Item{.name = name, .phase = phase, .health = health, .version = pod_version(store, pod)};
  };
  const PodStatus& status = pod.status;
  if (status.phase == Phase::succeeded) return item("Completed", Health::ending);
  if (status.phase == Phase::failed) return item(status.reason.empty() ? "Error" : status.reason, Health::bad);
  if (pod.meta.deleted) return item("Terminating", Health::ending);
  if (status.ready) return item("Ready", Health::good);
  if (pod.node.empty()) return item("Pending", status.obstacles->empty() ? Health::starting : Health::bad);
  const Health health = status.restarts > 0 || status.obstacles->contains(Obstacle::image_pull) ? Health::bad : Health::starting;
  if (!status.reason.empty()) return item(status.reason, health);
  return item(status.phase == Phase::pending ? "Pending" : "NotReady", health);
}

void draw_pods(const Store& store, Sketch& out) {
  std::size_t ready = 0;
  std::size_t not_ready = 0;
  std::size_t pending = 0;
  std::size_t terminating = 0;
  for (const Ref* object : store.all(Kind::pod)) {
    const Pod& pod = *as<Pod>(*object);
    out.items.push_back(pod_item(store, pod));
    if (pod.finished()) continue;
    if (pod.meta.deleted) {
      ++terminating;
    } else if (pod.status.ready) {
      ++ready;
    } else if (pod.status.phase == Phase::pending) {
      ++pending;
    } else {
      ++not_ready;
    }
  }
  out.gauge("pods", "ready", ready);
  out.gauge("pods", "not ready", not_ready);
  out.gauge("pods", "pending", pending);
  out.gauge("pods", "terminating", terminating);
}

/// One workload would repeat the chart of all pods, and many could not be told apart.
void draw_workloads(const Store& store, Sketch& out) {
  constexpr std::size_t kMostLines = 7;
  std::map<std::string, std::int32_t> ready;
  for (const Kind kind : {Kind::deployment, Kind::stateful_set, Kind::daemon_set}) {
    for (const Ref* object : store.all(kind)) {
      if (const auto standing = standing_of(*object)) ready[key_of(**object).text()] = standing->counts.ready;
    }
  }
  if (ready.size() < 2 || ready.size() > kMostLines) return;
  for (const auto& [workload, pods] : ready) out.gauge("ready pods", workload, pods);
}

void draw_nodes(const Store& store, Sketch& out) {
  std::size_t ready = 0;
  std::size_t cordoned = 0;
  const Store::Refs nodes = store.all(Kind::node);
  for (const Ref* object : nodes) {
    ready += as<Node>(*object)->ready ? 1 : 0;
    cordoned += as<Node>(*object)->unschedulable ? 1 : 0;
  }
  out.gauge("nodes", "ready", ready);
  out.gauge("nodes", "not ready", nodes.size() - ready);
  out.gauge("nodes", "cordoned", cordoned);
}

}  // namespace

void draw_state(const sim::check::Cluster<ApiServer>& cluster, Sketch& out) {
  if (cluster.members().empty()) return;
  const Store& store = sketched_store(cluster);
  draw_pods(store, out);
  draw_workloads(store, out);
  draw_nodes(store, out);
}

}  // namespace protocols::kubernetes
