#include "protocols/services/balancer/sketch.hpp"

#include <algorithm>
#include <map>

#include "protocols/parts/kv/gauges.hpp"

namespace protocols::balancer {

using sim::check::Sketch;

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  kv::ByNode served;
  kv::ByNode active;
  std::map<NodeId, Standing> standings;
  for (const NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    for (const Host& host : cluster.node(id).router.pool.hosts) {
      if (host.gone) continue;
      served[host.node] += host.served;
      active[host.node] += host.active;
      // A backend counts as available only if all balancers agree.
      standings[host.node] = std::max(standings[host.node], host.standing);
    }
  }
  if (standings.empty()) return;

  kv::gauge_by_node(cluster.view(), "attempts so far", served, served.size(), out);
  std::map<Standing, std::size_t> backends;
  for (const auto& [node, standing] : standings) ++backends[standing];
  for (const Standing standing : {Standing::available, Standing::failing, Standing::ejected, Standing::draining})
    out.gauge("backends", sim::enum_name(standing), backends[standing]);
  kv::gauge_by_node(cluster.view(), "attempts in flight", active, active.size(), out);
}

}  // namespace protocols::balancer
