#include "protocols/services/mesh/sketch.hpp"

#include <map>
#include <string>

namespace protocols::mesh {

using sim::check::Sketch;

namespace {

Sketch::Role sidecar_role(const sim::check::Cluster<Sidecar>& cluster, NodeId id) {
  const Sidecar& sidecar = cluster.node(id);
  const auto* certificate = sidecar.certificate.as<Certificate>();
  if (certificate == nullptr || !sidecar.accepted.listener || !sidecar.accepted.routes)
    return {.node = id, .name = "not configured"};
  if (certificate->not_after <= cluster.clock(id)) return {.node = id, .name = "certificate expired"};
  if (sidecar.accepted.rejected != 0) return {.node = id, .name = "push rejected"};
  return {.node = id, .name = "serving"};
}

}  // namespace

void draw_state(const sim::check::Cluster<Sidecar>& cluster, Sketch& out) {
  std::map<std::string, std::uint64_t> attempts;
  for (const NodeId id : cluster.members()) {
    out.roles.push_back(sidecar_role(cluster, id));
    if (!cluster.up(id)) continue;
    for (const auto& [number, upstream] : cluster.node(id).upstreams) {
      for (const balancer::Host& host : upstream.router.pool.hosts) attempts[upstream.cluster] += host.served;
    }
  }
  // A push that changes a cluster gives it a new router, which counts from 0.
  for (const auto& [name, count] : attempts) out.gauge("attempts by cluster", name, count);
}

}  // namespace protocols::mesh
