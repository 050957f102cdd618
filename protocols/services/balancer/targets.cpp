#include "protocols/services/balancer/targets.hpp"

#include <algorithm>
#include <utility>

#include "protocols/services/balancer/node.hpp"

namespace protocols::balancer {

void Node::on(sim::Ctx& ctx, NodeId from, const Targets& targets) {
  const std::uint64_t known = ctx.saved<Targets>().version;
  if (targets.version < known) return;
  if (targets.version > known) {
    ctx.save(targets);
    discover(ctx);
    keep_to(ctx, targets);
  }
  std::vector<NodeId> failing;
  for (std::uint32_t place = 0; place < probes.size(); ++place) {
    if (probes[place].judged && router.pool.hosts[place].failing) failing.push_back(router.pool.hosts[place].node);
  }
  ctx.send(from, TargetHealth{targets.version, std::move(failing), router.next});
}

// A target that is registered again is another machine at the same address: nothing of the last one counts for it.
void Node::keep_to(sim::Ctx& ctx, const Targets& targets) {
  for (std::uint32_t place = 0; place < probes.size(); ++place) {
    Host& host = router.pool.hosts[place];
    const bool drained = host.server.drain > Duration{} && ctx.steady_now() >= Time{} + host.server.drain;
    const bool out = drained || !std::binary_search(targets.nodes.begin(), targets.nodes.end(), host.node);
    if (std::exchange(host.draining, out) == out) continue;
    if (const auto connection = std::exchange(probes[place], {}).connection) ctx.close(*connection);
    ctx.cancel_timer(Checkup{place});
    host.record = {};
    host.failing = config().check != Check::off;
    if (out) continue;
    router.shut_down(ctx, place);
    if (host.failing) ctx.set_timer(Checkup{place}, {});
  }
  router.pool.review(ctx);
  router.pump(ctx);
}

}  // namespace protocols::balancer
