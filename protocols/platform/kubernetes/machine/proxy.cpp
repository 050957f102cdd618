#include "protocols/platform/kubernetes/machine/proxy.hpp"

#include <algorithm>

namespace protocols::kubernetes {

namespace {

using balancer::Flag;
using services::Status;

constexpr Duration kWayBack = 1_ms;  // a sidecar's own word on a timeout comes first: it names the pod

balancer::Tag tag_of(const sim::Ctx& ctx, sim::CallId call) {
  return {ctx.self(), balancer::Dialect::http, call.script, call.step};
}

void fail_request(sim::Ctx& ctx, sim::CallId call, Flag flag, Status status) {
  ctx.send_at_once(ctx.self(), balancer::Returned{balancer::local_answer(ctx, tag_of(ctx, call), status), flag});
}

balancer::Config kube_proxy_settings(bool sticky) {
  balancer::Config out = mesh_defaults();
  out.policy = balancer::Policy::random;
  out.sticky = sticky;
  out.timeout = kLongestRequest;
  return out;
}

/// Its next request opens a new connection.
void hang_up(Proxy::Upstream& upstream) {
  if (upstream.router.pool.sessions.empty()) return;
  upstream.router.pool.sessions.clear();
  upstream.backend = 0;
}

Fate fate_of(const services::Reply& reply) {
  if (reply.status == Status::ok || reply.status == Status::rejected) return Fate::ok;
  if (reply.body == kStarting) return Fate::starting;
  if (reply.body == kClosed || reply.body == mesh::kRefused) return Fate::refused;
  if (reply.body == mesh::kReset) return Fate::reset;
  if (reply.status == Status::unavailable || reply.status == Status::limited) return Fate::overload;
  return reply.status == Status::late ? Fate::dependency : Fate::error;
}

Fate fate_of(const balancer::Returned& returned) {
  switch (returned.flag) {
    case Flag::none: break;
    case Flag::no_route: return Fate::no_service;
    case Flag::no_host: return Fate::no_endpoints;
    case Flag::overflow: return Fate::overload;
    case Flag::refused: return Fate::refused;
    case Flag::reset: return Fate::reset;
    case Flag::unreachable:
    case Flag::timeout: return Fate::timeout;
    case Flag::injected: return Fate::injected;
  }
  return fate_of(*returned.answer.as<sim::Answer>()->body.as<services::Reply>());
}

}  // namespace

// ---- requests -------------------------------------------------------------------------------------------------------

void Proxy::send(sim::Ctx& ctx, std::string host, sim::Call<services::Invoke> call) {
  const sim::CallId id = call.id;
  const Duration left = call.body.request.left = std::min(call.body.request.left, kLongestRequest);
  balancer::Named named{
      .authority = open[id] = std::move(host), .request = ctx.share(std::move(call)), .deadline = ctx.steady_now() + left};
  if (const std::optional<NodeId> way = ctx.sidecar_of(ctx.self())) {
    ctx.set_timer(Overdue{id}, left + kWayBack);
    return ctx.send_at_once(*way, std::move(named));
  }
  const auto backend = table.by_host.find(named.authority);
  if (backend == table.by_host.end()) return fail_request(ctx, id, Flag::no_route, Status::unavailable);
  upstream_for(ctx, backend->first, backend->second)
      .router.take(ctx, tag_of(ctx, id), {.from = ctx.self(), .to = ctx.self(), .what = ctx.share(std::move(named))});
}

Proxy::Upstream& Proxy::upstream_for(sim::Ctx& ctx, const std::string& host, const Frozen<Backend>& backend) {
  const bool affinity = as<Service>(backend->service)->client_affinity;
  const auto [number, fresh] = numbers.try_emplace({host, affinity}, static_cast<std::uint32_t>(upstreams.size()));
  if (fresh)
    upstreams.push_back(
        {.router = {number->second, kube_proxy_settings(affinity || keep_alive > Duration{}), balancer::Mutant::none}});
  Upstream& upstream = upstreams[number->second];
  if (!affinity && ctx.steady_now() - upstream.connected >= keep_alive) hang_up(upstream);
  if (upstream.router.pool.sessions.empty()) upstream.connected = ctx.steady_now();
  if (upstream.backend != backend.digest()) refresh(ctx, upstream, backend);
  return upstream;
}

void Proxy::refresh(sim::Ctx& ctx, Upstream& upstream, const Frozen<Backend>& backend) const {
  const bool local = as<Service>(backend->service)->local && !node.empty();
  std::vector<NodeId> ready;
  std::vector<NodeId> terminating;
  for (const Ref& slice : backend->slices) {
    for (const auto& [uid, endpoint] : as<EndpointSlice>(slice)->endpoints) {
      const std::optional<NodeId> address = endpoint.address_for(Endpoint::kMainPort);
      if (address && (!local || endpoint.node == node)) (endpoint.terminating ? terminating : ready).push_back(*address);
    }
  }
  if (ready.empty()) ready = std::move(terminating);
  // Endpoints count only for new connections: one that is open stays with its pod.
  balancer::Pool& pool = upstream.router.pool;
  if (keep_alive > Duration{} && !pool.sessions.empty()) ready.push_back(pool.hosts[pool.sessions.begin()->second].node);
  upstream.backend = backend.digest();
  pool.set_members(ctx, ready);
}

// ---- answers --------------------------------------------------------------------------------------------------------

std::optional<Fate> Proxy::on(sim::Ctx& ctx, const balancer::Returned& returned) {
  auto ended = open.extract(returned.answer.as<sim::Answer>()->id);
  if (ended.empty()) return std::nullopt;
  if (ctx.sidecar_of(ctx.self())) ctx.cancel_timer(Overdue{ended.key()});
  const Fate fate = fate_of(returned);
  ctx.tell(Requested{.host = std::move(ended.mapped()), .fate = fate, .server = returned.host});
  return fate;
}

void Proxy::on(sim::Ctx& ctx, const Overdue& timer) { fail_request(ctx, timer.call, Flag::timeout, Status::late); }

void Proxy::on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer) {
  const sim::Intercepted message{.from = from, .to = ctx.self(), .what = ctx.share(answer)};
  const std::optional<balancer::Verdict> verdict = balancer::read_answer(ctx.self(), message.what);
  if (!verdict) return;
  for (Upstream& upstream : upstreams) {
    if (!upstream.router.answered(ctx, *verdict, message)) continue;
    const Fate fate = fate_of(*answer.body.as<services::Reply>());
    if (fate == Fate::starting || fate == Fate::refused) hang_up(upstream);
    return;
  }
}

// ---- the routers' own events ----------------------------------------------------------------------------------------

// These routers have no limits, so no request waits for a pump().
void Proxy::on(sim::Ctx& ctx, const balancer::Due& timer) {
  balancer::Router& router = upstreams[timer.router].router;
  const balancer::Exchange& exchange = router.exchanges.at(timer.exchange);
  if (exchange.link && !router.links.at(*exchange.link).open) hang_up(upstreams[timer.router]);
  router.on(ctx, timer);
}

void Proxy::on(sim::Ctx& ctx, const balancer::Opening& timer) {
  hang_up(upstreams[timer.router]);
  upstreams[timer.router].router.on(ctx, timer);
}

void Proxy::on(sim::Ctx& ctx, const sim::tcp::Connected& news) {
  for (Upstream& upstream : upstreams) upstream.router.on(ctx, news);
}

void Proxy::on(sim::Ctx& ctx, const sim::tcp::Disconnected& news) {
  for (Upstream& upstream : upstreams) {
    if (!upstream.router.links.contains(news.connection)) continue;
    hang_up(upstream);
    upstream.router.on(ctx, news);
  }
}

}  // namespace protocols::kubernetes
