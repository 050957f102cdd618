#include "protocols/platform/kubernetes/machine/proxy.hpp"

#include <algorithm>
#include <utility>

namespace protocols::kubernetes {

namespace {

using services::Status;

balancer::Tag tag_of(const sim::Ctx& ctx, sim::CallId call) {
  return {ctx.self(), balancer::Dialect::http, call.script, call.step};
}

void fail_request(sim::Ctx& ctx, Proxy::Open& request, Fate fate, Status status = Status::unavailable) {
  request.trouble = fate;
  ctx.send_at_once(ctx.self(), balancer::local_answer(ctx, tag_of(ctx, request.call.id), status));
}

bool has_labels(const Labels& labels, const Labels& wanted) {
  return std::includes(labels.begin(), labels.end(), wanted.begin(), wanted.end());
}

bool rule_matches(const HttpRule& rule, const std::string& key, const Labels& source) {
  const auto has_header = [&](const auto& header) {
    return key.find(" " + header.first + "=" + header.second + " ") != std::string::npos;
  };
  const auto holds = [&](const Match& match) {
    return has_labels(source, match.source_labels) && std::all_of(match.headers.begin(), match.headers.end(), has_header);
  };
  return rule.matches.empty() || std::any_of(rule.matches.begin(), rule.matches.end(), holds);
}

const HttpRule* rule_of(const Proxy::Open& request) {
  return request.route ? &as<Route>(request.route)->rules[request.rule] : nullptr;
}

/// Nullptr: all weights are 0. A single destination needs none.
const Destination* draw_destination(sim::Ctx& ctx, const std::vector<Destination>& all) {
  if (all.size() == 1) return &all.front();
  std::uint64_t total = 0;
  for (const Destination& one : all) total += one.weight;
  std::uint64_t lot = total == 0 ? 0 : ctx.choose("destination", total);
  for (const Destination& one : all) {
    if (lot < one.weight) return &one;
    lot -= one.weight;
  }
  return nullptr;
}

balancer::Config kube_proxy_settings(bool sticky, Duration patience) {
  balancer::Config out = mesh_defaults();
  out.policy = balancer::Policy::random;
  out.sticky = sticky;
  out.timeout = patience;
  return out;
}

balancer::Config sidecar_settings(balancer::Config out, const HttpRule& rule, Duration patience) {
  out.timeout = rule.timeout > Duration{} ? std::min(rule.timeout, patience) : patience;
  out.try_timeout = rule.try_timeout;
  out.attempts = rule.retries + 1;
  out.retry_on = rule.retry_on;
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
  if (reply.body == kClosed) return Fate::refused;
  if (reply.status == Status::unavailable || reply.status == Status::limited) return Fate::overload;
  return reply.status == Status::late ? Fate::dependency : Fate::error;
}

}  // namespace

// ---- requests -------------------------------------------------------------------------------------------------------

void Proxy::send(sim::Ctx& ctx, std::string host, sim::Call<services::Invoke> call) {
  const sim::CallId id = call.id;
  Open& request = open[id] = {.host = std::move(host), .call = std::move(call), .began = ctx.steady_now()};
  Duration& left = request.call.body.request.left = std::min(request.call.body.request.left, 60_s);
  const auto backend = table.by_host.find(request.host);
  if (backend == table.by_host.end()) return fail_request(ctx, request, Fate::no_service);
  if (const auto* route = as<Route>(backend->second->route)) {
    const auto matches = [&](const HttpRule& rule) { return rule_matches(rule, request.call.body.request.key, labels); };
    const auto rule = std::find_if(route->rules.begin(), route->rules.end(), matches);
    if (rule == route->rules.end()) return fail_request(ctx, request, Fate::no_endpoints);
    request.route = backend->second->route;
    request.rule = static_cast<std::uint32_t>(rule - route->rules.begin());
    if (ctx.stream("faults").chance(rule->delay_share)) return ctx.set_timer(Delayed{id}, std::min(rule->delay, left));
  }
  dispatch(ctx, request);
}

void Proxy::on(sim::Ctx& ctx, const Delayed& timer) {
  Open& request = open.at(timer.call);
  if (rule_of(request)->delay >= request.call.body.request.left) return fail_request(ctx, request, Fate::timeout, Status::late);
  dispatch(ctx, request);
}

void Proxy::dispatch(sim::Ctx& ctx, Open& request) {
  const HttpRule* rule = rule_of(request);
  if (rule != nullptr && ctx.stream("faults").chance(rule->abort_share))
    return fail_request(ctx, request, Fate::injected, rule->abort_status == 503 ? Status::unavailable : Status::failed);
  if (rule != nullptr && rule->mirror && ctx.stream("faults").chance(rule->mirror_share))
    forward(ctx, request, *rule->mirror, true);
  const Destination itself{.host = request.host, .subset = {}};
  const Destination* to = rule == nullptr ? &itself : draw_destination(ctx, rule->to);
  if (const std::optional<Fate> fate = to == nullptr ? Fate::no_endpoints : forward(ctx, request, *to, false))
    fail_request(ctx, request, *fate);
}

// Empty: a router has it. A change of the settings makes a new router, and the old one finishes its requests.
std::optional<Fate> Proxy::forward(sim::Ctx& ctx, const Open& request, const Destination& to, bool mirror) {
  const auto found = table.by_host.find(to.host);
  if (found == table.by_host.end()) return Fate::no_service;
  const Backend& backend = *found->second;
  const auto* rule = as<DestinationRule>(backend.rule);
  const Subset* subset = nullptr;
  for (std::size_t n = 0; rule != nullptr && n < rule->subsets.size(); ++n)
    subset = rule->subsets[n].name == to.subset ? &rule->subsets[n] : subset;
  if (subset == nullptr && !to.subset.empty()) return Fate::no_endpoints;
  const bool affinity = as<Service>(backend.service)->client_affinity;
  const Duration patience{(request.call.body.request.left.ns + (100_ms).ns - 1) / (100_ms).ns * (100_ms).ns};
  sim::Digest name;
  hash_into(name, to);
  name.add(request.route.digest() + request.rule, backend.rule.digest());
  name.add(static_cast<std::uint64_t>(patience.ns), (mirror ? 2U : 0U) + (affinity ? 1U : 0U));
  const auto [number, fresh] = numbers.try_emplace(name.value(), static_cast<std::uint32_t>(upstreams.size()));
  if (fresh) {
    HttpRule http = request.route ? *rule_of(request) : HttpRule{};
    if (mirror) http.retries = 0;
    const balancer::Config policy = subset != nullptr ? subset->policy : rule != nullptr ? rule->policy : mesh_defaults();
    const balancer::Config settings = table.mesh || request.route || rule != nullptr
                                          ? sidecar_settings(policy, http, patience)
                                          : kube_proxy_settings(affinity || keep_alive > Duration{}, patience);
    upstreams.push_back({.router = {number->second, settings, balancer::Mutant::none}});
    upstreams.back().router.shadow = mirror;
  }
  Upstream& upstream = upstreams[number->second];
  if (!affinity && ctx.steady_now() - upstream.connected >= keep_alive) hang_up(upstream);
  if (upstream.router.pool.sessions.empty()) upstream.connected = ctx.steady_now();
  if (upstream.backend != found->second.digest())
    refresh(ctx, upstream, found->second, subset == nullptr ? Labels() : subset->labels);
  if (!upstream.has_hosts) return Fate::no_endpoints;

  upstream.router.take(ctx, tag_of(ctx, request.call.id), {.from = ctx.self(), .to = ctx.self(), .what = ctx.share(request.call)});
  return std::nullopt;
}

void Proxy::refresh(sim::Ctx& ctx, Upstream& upstream, const Frozen<Backend>& backend, const Labels& subset) const {
  const bool local = as<Service>(backend->service)->local && !node.empty();
  std::vector<NodeId> ready;
  std::vector<NodeId> terminating;
  for (const Ref& slice : backend->slices) {
    for (const auto& [uid, endpoint] : as<EndpointSlice>(slice)->endpoints) {
      if (has_labels(*endpoint.labels, subset) && (!local || endpoint.node == node))
        (endpoint.terminating ? terminating : ready).push_back(endpoint.address);
    }
  }
  if (ready.empty()) ready = std::move(terminating);
  // Endpoints count only for new connections: one that is open stays with its pod.
  const balancer::Pool& pool = upstream.router.pool;
  if (keep_alive > Duration{} && !pool.sessions.empty()) ready.push_back(pool.hosts[pool.sessions.begin()->second].node);
  upstream.backend = backend.digest();
  upstream.has_hosts = !ready.empty();
  if (ready.empty()) return;
  for (balancer::Host& host : upstream.router.pool.hosts) host.draining = false;  // a pod can become ready again
  upstream.router.pool.set_members(ctx, ready);
}

// ---- answers --------------------------------------------------------------------------------------------------------

std::optional<Fate> Proxy::on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer) {
  if (from != ctx.self()) {
    take_answer(ctx, from, answer);
    return std::nullopt;
  }
  const auto ended = open.extract(answer.id);
  if (ended.empty()) return std::nullopt;
  const Open& request = ended.mapped();
  const Duration took = ctx.steady_now() - request.began;
  Fate fate = request.trouble.value_or(answer.body.as<services::Reply>()->status == Status::late ? Fate::timeout : Fate::overload);
  if (fate == Fate::ok && took > request.call.body.request.left) fate = Fate::timeout;
  ctx.tell(Requested{.host = request.host, .fate = fate, .server = request.server});
  return fate;
}

void Proxy::take_answer(sim::Ctx& ctx, NodeId from, const sim::Answer& answer) {
  const sim::Intercepted message{.from = from, .to = ctx.self(), .what = ctx.share(answer)};
  const std::optional<balancer::Verdict> verdict = balancer::read_answer(ctx.self(), message.what);
  if (!verdict) return;
  const Fate fate = fate_of(*answer.body.as<services::Reply>());
  for (Upstream& upstream : upstreams) {
    balancer::Router& router = upstream.router;
    const auto id = router.ids.find(verdict->tag);
    if (id == router.ids.end()) continue;
    const balancer::Exchange& exchange = router.exchanges.at(id->second);
    if (!exchange.link || exchange.link->acceptor != from) continue;
    blame(router, exchange, fate);
    if (fate == Fate::starting || fate == Fate::refused) {
      hang_up(upstream);
      router.turned_away(ctx, verdict->tag, from);
    } else {
      router.answered(ctx, *verdict, message);
    }
    return router.pump(ctx);
  }
}

// ---- the routers' own events ----------------------------------------------------------------------------------------

void Proxy::blame(const balancer::Router& router, const Connection& connection, Fate fate) {
  for (const auto& [id, exchange] : router.exchanges) {
    if (exchange.link == connection) blame(router, exchange, fate);
  }
}

void Proxy::blame(const balancer::Router& router, const balancer::Exchange& exchange, Fate fate) {
  if (!exchange.link || router.shadow) return;
  Open& request = open.at({exchange.tag.series, static_cast<std::uint32_t>(exchange.tag.number)});
  request.trouble = fate;
  request.server = exchange.link->acceptor;
}

void Proxy::on(sim::Ctx& ctx, const balancer::Due& timer) {
  balancer::Router& router = upstreams[timer.router].router;
  const balancer::Exchange& exchange = router.exchanges.at(timer.exchange);
  if (exchange.link && !router.links.at(*exchange.link).open) hang_up(upstreams[timer.router]);
  blame(router, exchange, Fate::timeout);
  router.on(ctx, timer);
  router.pump(ctx);
}

void Proxy::on(sim::Ctx& ctx, const balancer::Opening& timer) {
  balancer::Router& router = upstreams[timer.router].router;
  hang_up(upstreams[timer.router]);
  blame(router, timer.connection, Fate::timeout);
  router.on(ctx, timer);
  router.pump(ctx);
}

void Proxy::on(sim::Ctx& ctx, const balancer::Sweep& timer) { upstreams[timer.router].router.pool.sweep(ctx); }

void Proxy::on(sim::Ctx& ctx, const sim::tcp::Connected& news) {
  for (Upstream& upstream : upstreams) upstream.router.on(ctx, news);
}

void Proxy::on(sim::Ctx& ctx, const sim::tcp::Disconnected& news) {
  for (Upstream& upstream : upstreams) {
    balancer::Router& router = upstream.router;
    if (!router.links.contains(news.connection)) continue;
    hang_up(upstream);
    blame(router, news.connection, news.why == sim::tcp::Why::refused ? Fate::refused : Fate::reset);
    router.on(ctx, news);
    router.pump(ctx);
  }
}

}  // namespace protocols::kubernetes
