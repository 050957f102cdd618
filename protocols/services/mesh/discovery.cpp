// A sidecar and its control plane: the connection, pushes and certificates.
#include <algorithm>
#include <utility>

#include "protocols/services/mesh/node.hpp"

namespace protocols::mesh {

// ---- the connection -------------------------------------------------------------------------------------------------

// A sidecar mostly listens. Without pings it would never learn that the other end is gone.
void Sidecar::on(sim::Ctx& ctx, const Keepalive& timer) {
  ctx.set_timer(timer, config.keepalive);
  drop_retired(ctx);
  BUG(keepalive_missing)
    if (stream) return;
  if (stream && std::exchange(heard, false)) return ctx.send_on(*stream, Ping{});
  if (stream) lose_stream(ctx);
  const std::span<const NodeId> replicas = ctx.members(config.control);
  if (replicas.empty()) return;
  control = replicas[(index(ctx.self()) + dialled++) % replicas.size()];
  stream = ctx.connect(control);
  ctx.send_on(*stream, Subscribe{*stream, identity});
  if (renewing) ctx.send_on(*stream, Sign{});
}

void Sidecar::on(sim::Ctx&, NodeId, const Ping&) { heard = true; }

void Sidecar::lose_stream(sim::Ctx& ctx) {
  ctx.mark("control-plane-lost");
  ctx.close(*std::exchange(stream, std::nullopt));
  heard = false;
  BUG(config_dies_with_stream) accepted.listener = {};
}

// ---- certificates ---------------------------------------------------------------------------------------------------

void Sidecar::on(sim::Ctx& ctx, const Renew&) {
  renewing = true;
  if (stream) ctx.send_on(*stream, Sign{});
}

void Sidecar::on(sim::Ctx& ctx, NodeId, const Certificate& fresh) {
  if (certificate) ctx.mark("rotated");
  certificate = ctx.share(fresh);
  renewing = false;
  for (auto& [number, upstream] : upstreams) upstream.router.certificate = certificate;
  const Duration lifetime = fresh.not_after - fresh.issued;
  Duration wait = lifetime / 2 + ctx.jitter({}, lifetime / 50) - lifetime / 100;  // Istio: at half its life, give or take 1 %
  BUG(renewal_at_expiry) wait = lifetime;
  ctx.set_timer(Renew{}, wait);
  release_held(ctx);
}

// ---- pushes ---------------------------------------------------------------------------------------------------------

void Sidecar::on(sim::Ctx& ctx, NodeId, const Push& push) {
  heard = true;
  ++pushes;
  std::string error = apply(ctx, push);
  std::uint32_t& version = accepted.versions[static_cast<std::size_t>(push.kind)];
  if (error.empty()) version = push.version;
  if (push.kind == Kind::clusters) accepted.rejected = error.empty() ? 0 : push.version;
  if (!error.empty() && !accepted.routes) accepted.routes = ctx.share(Routes{});  // none will follow, and the traffic must not wait
  if (stream) ctx.send_on(*stream, Ack{push.nonce, version, std::move(error)});
  release_held(ctx);
}

// Returns why it rejects the push. Then nothing has changed.
std::string Sidecar::apply(sim::Ctx& ctx, const Push& push) {
  switch (push.kind) {
    case Kind::clusters: return add_clusters(ctx, *push.resources.as<Clusters>());
    case Kind::endpoints:
      for (const auto& [cluster, members] : push.resources.as<Endpoints>()->by_cluster) {
        if (std::exchange(accepted.endpoints.by_cluster[cluster], members) == members || !current.contains(cluster)) continue;
        Router& router = *router_of(ctx, cluster);
        router.pool.set_members(ctx, members);
        router.pump(ctx);
      }
      break;
    case Kind::listener: accepted.listener = push.resources; break;
    case Kind::routes: accepted.routes = push.resources; break;
    case Kind::removal: {
      const auto gone = [&](const auto& entry) { return !push.resources.as<Clusters>()->by_name.contains(entry.first); };
      for (const auto& entry : accepted.clusters.by_name) {
        if (gone(entry)) retire(ctx, entry.first);
      }
      std::erase_if(accepted.clusters.by_name, gone);
      std::erase_if(accepted.endpoints.by_cluster, gone);
      break;
    }
  }
  return {};
}

std::string Sidecar::add_clusters(sim::Ctx& ctx, const Clusters& clusters) {
  for (const auto& [name, cluster] : clusters.by_name) {
    if (const std::string wrong = cluster.as<balancer::Config>()->wrong(); !wrong.empty())
      return std::string(name).append(": ").append(wrong);
  }
  for (const auto& [name, cluster] : clusters.by_name) {
    if (std::exchange(accepted.clusters.by_name[name], cluster) != cluster) retire(ctx, name);
  }
  return {};
}

// A request keeps the settings with which it began.
void Sidecar::retire(sim::Ctx& ctx, const std::string& cluster) {
  if (current.erase(cluster) == 1) ctx.mark("cluster-replaced");
}

void Sidecar::drop_retired(sim::Ctx& ctx) {
  for (auto at = upstreams.begin(); at != upstreams.end();) {
    auto& [number, upstream] = *at;
    const auto used = current.find(upstream.cluster);
    if ((used != current.end() && used->second == number) || !upstream.router.exchanges.empty()) {
      ++at;
      continue;
    }
    upstream.router.retire(ctx);
    at = upstreams.erase(at);
  }
}

}  // namespace protocols::mesh
