// The traffic that passes a sidecar.
#include "protocols/services/mesh/node.hpp"

#include <algorithm>
#include <utility>

namespace protocols::mesh {

namespace {

using balancer::Dialect;
using balancer::Flag;
using balancer::Named;
using services::Status;

constexpr std::size_t kMostRemembered = 65'536;  // of each: held messages, and requests that may never be answered
constexpr Duration kKnockAgain = 100_ms;

// To a sidecar, as to Istio, all but HTTP is opaque: a client of a store must reach the very server that it asks.
std::optional<Tag> http_request(const sim::Intercepted& message) {
  const std::optional<Tag> tag = balancer::request_tag(message);
  return tag && tag->dialect == Dialect::http ? tag : std::nullopt;
}

std::optional<balancer::Verdict> http_answer(const sim::Intercepted& message) {
  const auto verdict = balancer::read_answer(message.to, message.what);
  return verdict && verdict->tag.dialect == Dialect::http ? verdict : std::nullopt;
}

void remember(std::set<Tag>& tags, const Tag& tag) {
  if (tags.size() == kMostRemembered) tags.erase(tags.begin());
  tags.insert(tag);
}

}  // namespace

// With an identity of its own, it may start before its process.
void Sidecar::start(sim::Ctx& ctx) {
  identity = config.identity;
  if (identity.empty()) {
    const std::vector<NodeId> served = ctx.sidecar_for();
    ctx.expect("serves-one-process", served.size() == 1);
    if (served.size() != 1) return;
    identity = ctx.group_of(served.front());
    listens(ctx, served.front());
  }
  on(ctx, Keepalive{});
}

void Sidecar::on(sim::Ctx& ctx, NodeId, const sim::Intercepted& message) { handle(ctx, {}, message); }

void Sidecar::on(sim::Ctx& ctx, NodeId, const Tunnel& tunnel) { handle(ctx, tunnel.certificate, tunnel.message); }

void Sidecar::on(sim::Ctx& ctx, NodeId caller, const Named& named) {
  handle(ctx, {}, {.from = caller, .to = ctx.self(), .what = ctx.share(named)});
}

void Sidecar::on(sim::Ctx& ctx, NodeId from, const Probe& probe) {
  if (probe.of != ctx.self()) return ctx.forward(from, probe.of, ctx.share(probe.call));
  sim::answer_at_once(ctx, from, probe.call, {ready() ? Status::ok : Status::unavailable, {}});
}

void Sidecar::handle(sim::Ctx& ctx, const sim::Payload& peer, const sim::Intercepted& message) {
  if (!ready()) {
    ctx.tell(News{Change::holds});
    return held.size() < kMostRemembered ? held.push_back({peer, message}) : ctx.mark("overflow");
  }
  if (ctx.sidecar_of(message.to) != ctx.self()) return send_out(ctx, message);
  if (peer && !handshake(ctx, *peer.as<Certificate>())) {
    ctx.mark("certificate-expired");
    if (const std::optional<Tag> tag = http_request(message)) ctx.send(*ctx.sidecar_of(message.from), Alert{*tag, message.to});
    return;
  }
  const auto verdict = http_answer(message);
  verdict ? take_answer(ctx, *verdict, message) : take_in(ctx, peer, message);
}

void Sidecar::release_held(sim::Ctx& ctx) {
  if (!ready()) return;
  ctx.tell(News{Change::serves});
  for (const Tunnel& one : std::exchange(held, {})) handle(ctx, one.certificate, one.message);
}

// ---- out ------------------------------------------------------------------------------------------------------------

bool Sidecar::matches(const Match& match, const sim::Payload& request) const {
  const auto has_label = [&](const auto& label) {
    return std::find(config.labels.begin(), config.labels.end(), label.first + "=" + label.second) != config.labels.end();
  };
  const auto has_header = [&](const auto& header) { return balancer::has_header(request, header.first, header.second); };
  return std::all_of(match.source_labels.begin(), match.source_labels.end(), has_label) &&
         std::all_of(match.headers.begin(), match.headers.end(), has_header);
}

const Route* Sidecar::route_of(sim::Ctx& ctx, const sim::Intercepted& request) const {
  if (!accepted.routes) return nullptr;
  const auto& routes = accepted.routes.as<Routes>()->by_service;
  const auto* named = request.what.as<Named>();
  const auto at = routes.find(named == nullptr ? ctx.group_of(request.to) : named->authority);
  if (at == routes.end()) return nullptr;
  const auto holds = [&](const Match& match) { return matches(match, request.what); };
  for (const Route& way : at->second) {
    if (way.matches.empty() || std::any_of(way.matches.begin(), way.matches.end(), holds)) return &way;
  }
  return nullptr;
}

void Sidecar::send_out(sim::Ctx& ctx, const sim::Intercepted& message) {
  if (ctx.sidecar_of(message.from) != ctx.self()) return ctx.forward(message);  // the process is a proxy itself
  if (const std::optional<Tag> tag = http_request(message)) {
    const Route* way = route_of(ctx, message);
    if (way != nullptr && way->routing.delay > Duration{} && ctx.stream("fault").chance(way->routing.delay_share))
      return ctx.set_timer(Delayed{*tag, message}, way->routing.delay);
    return route(ctx, *tag, message);
  }
  if (const auto verdict = http_answer(message)) {
    serving.erase(verdict->tag);
  } else {
    opened.emplace(message.to, true);
  }
  tunnel(ctx, message);
}

void Sidecar::on(sim::Ctx& ctx, const Delayed& timer) { route(ctx, timer.tag, timer.request); }

void Sidecar::route(sim::Ctx& ctx, const Tag& tag, const sim::Intercepted& request) {
  const auto* named = request.what.as<Named>();
  if (named != nullptr && named->deadline <= ctx.steady_now()) return;  // its caller has hung up
  const Route* way = route_of(ctx, request);
  if (way == nullptr && named != nullptr) return turn_back(ctx, tag, request, Flag::no_route, Status::unavailable);
  if (way == nullptr) {
    remember(passed, tag);
    return tunnel(ctx, request);
  }
  if (ctx.stream("fault").chance(way->routing.abort_share)) {
    ctx.mark("aborted");
    const std::uint32_t code = way->routing.abort_status;
    return turn_back(ctx, tag, request, Flag::injected,
                     code == 503   ? Status::unavailable
                     : code == 504 ? Status::late
                                   : Status::failed);
  }
  if (!way->mirror.empty() && ctx.stream("mirror").chance(way->routing.mirror_share)) {
    if (Router* mirror = router_of(ctx, way->mirror); mirror != nullptr) mirror->take(ctx, tag, request);
  }
  std::uint64_t total = 0;
  for (const auto& [cluster, weight] : way->weights) total += weight;
  auto chosen = way->weights.begin();
  for (std::uint64_t draw = ctx.choose("split", total); draw >= chosen->second; ++chosen) draw -= chosen->second;
  Router* router = router_of(ctx, chosen->first);
  router == nullptr ? turn_back(ctx, tag, request, Flag::no_host, Status::unavailable) : router->take(ctx, tag, request);
}

// Nullptr: there is no such cluster, or it has no endpoints yet.
Router* Sidecar::router_of(sim::Ctx& ctx, const std::string& cluster) {
  if (const auto known = current.find(cluster); known != current.end()) return &upstreams.at(known->second).router;
  const auto settings = accepted.clusters.by_name.find(cluster);
  const auto members = accepted.endpoints.by_cluster.find(cluster);
  if (settings == accepted.clusters.by_name.end() || members == accepted.endpoints.by_cluster.end()) return nullptr;
  current[cluster] = ++routers;
  Router fresh(routers, *settings->second.as<balancer::Config>(), balancer::Mutant::none);
  fresh.certificate = certificate;
  UNLESS_BUG(mirror_answers) fresh.shadow = cluster.ends_with(kMirror);
  fresh.pool.set_members(ctx, members->second);
  return &upstreams.emplace(routers, Upstream{cluster, std::move(fresh)}).first->second.router;
}

void Sidecar::tunnel(sim::Ctx& ctx, const sim::Intercepted& message) {
  const std::optional<NodeId> peer = ctx.sidecar_of(message.to);
  peer&& peer != ctx.self() ? ctx.send(*peer, Tunnel{certificate, message}) : ctx.forward(message);
}

void Sidecar::turn_back(sim::Ctx& ctx, const Tag& tag, const sim::Intercepted& request, Flag flag, Status status) {
  if (request.what.as<Named>() == nullptr) return refuse(ctx, tag, request.to, status);
  ctx.send_at_once(tag.caller, balancer::Returned{balancer::local_answer(ctx, tag, status), flag});
}

void Sidecar::refuse(sim::Ctx& ctx, const Tag& tag, NodeId in_name_of, Status status, std::string_view body) {
  tunnel(ctx, {.from = in_name_of, .to = tag.caller, .what = balancer::local_answer(ctx, tag, status, body)});
}

// ---- in -------------------------------------------------------------------------------------------------------------

// Each side checks the other's certificate. The receiver does both checks here.
bool Sidecar::handshake(sim::Ctx& ctx, const Certificate& peer) const {
  if (ctx.now() > certificate.as<Certificate>()->not_after) {
    ctx.tell(News{Change::expired});
    return false;
  }
  BUG(expiry_unchecked) return true;
  return ctx.now() <= peer.not_after;
}

void Sidecar::take_answer(sim::Ctx& ctx, const balancer::Verdict& verdict, const sim::Intercepted& answer) {
  for (auto& [number, upstream] : upstreams) {
    if (upstream.router.answered(ctx, verdict, answer)) return upstream.router.pump(ctx);
  }
  passed.erase(verdict.tag) == 1 ? ctx.forward(answer) : ctx.mark("late-answer");
}

void Sidecar::take_in(sim::Ctx& ctx, const sim::Payload& peer, const sim::Intercepted& message) {
  const std::string_view caller = peer ? std::string_view(peer.as<Certificate>()->identity) : "";
  const std::optional<Tag> tag = http_request(message);
  const bool speaks_tls = peer || accepted.listener.as<Listener>()->mtls == Mtls::permissive;
  const bool welcome = speaks_tls && allows(caller, identity);
  if (!welcome) {
    const auto first = opened.find(message.from);
    if (!tag && first != opened.end() && first->second && allows(identity, ctx.group_of(message.from))) return ctx.forward(message);
    ctx.mark("denied");
    if (tag) refuse(ctx, *tag, message.to, Status::rejected);
    return;
  }
  if (tag && !listens(ctx, message.to)) return refuse(ctx, *tag, message.to, Status::unavailable, kRefused);
  if (tag) {
    remember(serving, *tag);
  } else {
    opened.emplace(message.from, false);
  }
  ctx.tell(Admitted{message.from, peer});
  ctx.forward(message);
}

// Istio: any deny refuses. Otherwise a system without allow rules is open to all, and one with some needs one that matches.
bool Sidecar::allows(std::string_view from, std::string_view to) const {
  bool guarded = false;
  bool allowed = false;
  for (const Rule& rule : accepted.listener.as<Listener>()->rules) {
    if (rule.to != "*" && rule.to != to) continue;
    const bool applies = rule.from == "*" || rule.from == from;
    BUG(first_rule_wins)
      if (applies) return !rule.deny;
    if (rule.deny && applies) return false;
    guarded = guarded || !rule.deny;
    allowed = allowed || applies;
  }
  return allowed || !guarded;
}

// ---- routers and connections ----------------------------------------------------------------------------------------

void Sidecar::on(sim::Ctx& ctx, NodeId, const Alert& alert) {
  for (auto& [number, upstream] : upstreams) {
    upstream.router.turned_away(ctx, alert.tag, alert.host);
    upstream.router.pump(ctx);
  }
  if (passed.erase(alert.tag) == 1) refuse(ctx, alert.tag, alert.host, Status::unavailable);
}

void Sidecar::on(sim::Ctx& ctx, const balancer::Due& timer) {
  Router& router = upstreams.at(timer.router).router;
  router.on(ctx, timer);
  router.pump(ctx);
}

void Sidecar::on(sim::Ctx& ctx, const balancer::Opening& timer) {
  Router& router = upstreams.at(timer.router).router;
  router.on(ctx, timer);
  router.pump(ctx);
}

void Sidecar::on(sim::Ctx& ctx, const balancer::Sweep& timer) {
  Router& router = upstreams.at(timer.router).router;
  router.pool.sweep(ctx);
  router.pump(ctx);
}

// A later process has a greater address, and replaces the earlier one.
bool Sidecar::listens(sim::Ctx& ctx, NodeId addressed) {
  const NodeId target = ctx.process_of(addressed);
  if (!process || target > *process) {
    process = target;
    listening = true;
    on(ctx, Knock{});
  }
  return target == process && listening;
}

// The connection carries nothing. Its reset tells that the process has died.
void Sidecar::on(sim::Ctx& ctx, const Knock&) { ctx.connect(*process); }

void Sidecar::on(sim::Ctx& ctx, NodeId, const sim::tcp::Connected& news) {
  if (news.connection.acceptor == process) listening = true;
  if (news.connection == stream) heard = true;
  for (auto& [number, upstream] : upstreams) upstream.router.on(ctx, news);
}

void Sidecar::on(sim::Ctx& ctx, NodeId, const sim::tcp::Disconnected& news) {
  if (news.connection == stream) return lose_stream(ctx);
  if (news.connection.acceptor == process) {
    listening = false;
    for (const Tag& tag : std::exchange(serving, {}))
      refuse(ctx, tag, *process, Status::unavailable, news.why == sim::tcp::Why::refused ? kRefused : kReset);
    return ctx.set_timer(Knock{}, kKnockAgain);
  }
  for (auto& [number, upstream] : upstreams) {
    upstream.router.on(ctx, news);
    upstream.router.pump(ctx);
  }
}

}  // namespace protocols::mesh
