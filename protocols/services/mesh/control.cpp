#include "protocols/services/mesh/control.hpp"

#include <utility>

namespace protocols::mesh {

void Control::start(sim::Ctx& ctx) {
  Plan plan = config.plan();
  resource(Kind::listener) = ctx.share(std::move(plan.listener));
  set_routes(ctx, plan.clusters, plan.routes);
  on(ctx, Refresh{});
}

void Control::set_routes(sim::Ctx& ctx, const std::map<std::string, balancer::Config>& settings, const Routes& routes) {
  Clusters clusters;
  for (const auto& [name, cluster] : settings) clusters.by_name[name] = ctx.share(cluster);
  resource(Kind::clusters) = resource(Kind::removal) = ctx.share(std::move(clusters));
  resource(Kind::routes) = ctx.share(routes);
}

void Control::on(sim::Ctx& ctx, const Refresh& timer) {
  ctx.set_timer(timer, config.refresh);
  if (!config.source.empty()) {
    for (const NodeId server : ctx.members(config.source)) ctx.send(server, Discover{revision});
    return;
  }
  Endpoints endpoints;
  for (const auto& [name, cluster] : resource(Kind::clusters).as<Clusters>()->by_name) {
    const std::span<const NodeId> members = ctx.members(cluster.as<balancer::Config>()->backends);
    endpoints.by_cluster[name].assign(members.begin(), members.end());
  }
  publish(ctx, std::move(endpoints));
}

void Control::on(sim::Ctx& ctx, NodeId, const Declared& declared) {
  if (declared.revision <= revision) return;
  revision = declared.revision;
  set_routes(ctx, declared.clusters, declared.routes);
  publish(ctx, declared.endpoints);
}

void Control::publish(sim::Ctx& ctx, Endpoints endpoints) {
  resource(Kind::endpoints) = ctx.share(std::move(endpoints));
  version = static_cast<std::uint32_t>(sim::digest_of(resources) % 999'999'999) + 1;
  for (auto& [sidecar, stream] : streams) push_next(ctx, stream);
}

void Control::push_next(sim::Ctx& ctx, Stream& stream) {
  if (stream.nonce != 0 || version == 0) return;
  if (stream.version != version) stream = {.connection = stream.connection, .identity = stream.identity, .version = version};
  std::array order{Kind::clusters, Kind::endpoints, Kind::listener, Kind::routes, Kind::removal};
  BUG(routes_before_clusters) order = {Kind::listener, Kind::routes, Kind::clusters, Kind::endpoints, Kind::removal};
  if (stream.step == order.size() || (stream.rejected && order[stream.step] >= Kind::routes)) return;
  const Kind kind = order[stream.step++];
  stream.nonce = ++nonces;
  ctx.send_on(stream.connection, Push{stream.nonce, version, kind, resource(kind)});
}

// A sidecar that connects again may have left its last connection half-open here.
void Control::on(sim::Ctx& ctx, NodeId from, const Subscribe& subscribe) {
  if (const auto known = streams.find(from); known != streams.end()) {
    const bool late = known->second.connection.number > subscribe.connection.number;
    ctx.close(late ? subscribe.connection : known->second.connection);
    if (late) return;
  }
  push_next(ctx, streams[from] = {.connection = subscribe.connection, .identity = subscribe.identity});
}

void Control::on(sim::Ctx& ctx, NodeId from, const Ack& ack) {
  const auto at = streams.find(from);
  if (at == streams.end() || at->second.nonce != ack.nonce) return;
  Stream& stream = at->second;
  stream.nonce = 0;
  if (!ack.error.empty()) {
    ctx.mark("rejected");
    ctx.note(ctx.name_of(from) + " rejects version " + std::to_string(stream.version) + ": " + ack.error);
    UNLESS_BUG(nack_taken_for_ack) stream.rejected = true;
  }
  push_next(ctx, stream);
}

void Control::on(sim::Ctx& ctx, NodeId from, const Ping& ping) {
  if (const auto at = streams.find(from); at != streams.end()) ctx.send_on(at->second.connection, ping);
}

void Control::on(sim::Ctx& ctx, NodeId from, const Sign&) {
  if (const auto at = streams.find(from); at != streams.end())
    ctx.send_on(at->second.connection, Certificate{at->second.identity, ctx.now(), ctx.now() + config.certificate_lifetime});
}

void Control::on(sim::Ctx&, NodeId, const sim::tcp::Disconnected& news) {
  const auto at = streams.find(news.connection.opener);
  if (at != streams.end() && at->second.connection == news.connection) streams.erase(at);
}

}  // namespace protocols::mesh
