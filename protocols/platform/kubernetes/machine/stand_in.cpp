#include "protocols/platform/kubernetes/machine/stand_in.hpp"

#include <utility>

namespace protocols::kubernetes {

namespace {

constexpr std::int32_t kTerminated = 143;
constexpr std::string_view kAnyEndpoint = "*";

// The service sends every call to its own node, for the proxy. So each must name its Service, as a URL does: "shop/cart/add".
services::Config with_urls(services::Config config, const std::string& space) {
  if (config.endpoints.empty()) {
    services::Endpoint only;
    only.name = kAnyEndpoint;
    for (const std::string& callee : config.callees()) {
      const auto step = static_cast<std::uint32_t>(config.calls_in_turn ? only.calls.size() : 0);
      only.calls.push_back(
          {.to = callee, .endpoint = {}, .times = {config.fan_out * Ratio::kOne}, .step = step, .in_turn = config.calls_in_turn});
    }
    config.endpoints.push_back(std::move(only));
  }
  config.calls.clear();
  config.calls_in_turn = false;
  for (services::Endpoint& endpoint : config.endpoints) {
    for (services::Downstream& call : endpoint.calls) call.endpoint = host_of(call.to, space) + "/" + call.endpoint;
  }
  services::Endpoint& probe = config.endpoints.emplace_back();
  probe.name = kProbeEndpoint;
  probe.share = {};
  probe.time = {};
  return config;
}

}  // namespace

StandIn::StandIn(const Behaviour& behaviour, const Pod& pod, const Table& table, Duration run_for)
    : app(with_urls(behaviour.service, pod.meta.space)), image(behaviour.image) {
  image.run_for = run_for;
  if (app.dependencies.empty()) return;
  proxy.table = table;
  proxy.node = pod.node;
  proxy.keep_alive = image.keep_alive;
}

void StandIn::start(sim::Ctx& ctx) {
  for (services::Dependency& dependency : app.dependencies) dependency.listed = {ctx.self()};
  app.start(ctx);
  ctx.set_timer(Listen{}, image.start);
  if (image.run_for > Duration{}) ctx.set_timer(Finish{image.exit_code}, image.run_for);
  if (image.crash_after > Duration{} && (image.run_for == Duration{} || image.crash_after < image.run_for))
    ctx.set_timer(Finish{image.exit_code == 0 ? 1 : image.exit_code}, image.crash_after);
}

void StandIn::on(sim::Ctx& ctx, NodeId, const sim::Stopping&) {
  if (image.on_term == OnTerm::ignore) return;
  if (image.on_term == OnTerm::exit) return ctx.stop(ctx.self());
  listening = false;
  closing = true;
  exit_if_drained(ctx);
}

// A task that is cut short has not succeeded.
void StandIn::exit_if_drained(sim::Ctx& ctx) const {
  if (closing && app.jobs.empty() && app.queue.empty()) ctx.exit(image.run_for > Duration{} ? kTerminated : 0);
}

void StandIn::on(sim::Ctx& ctx, NodeId from, const sim::Call<services::Request>& call) {
  on(ctx, from, sim::Call<services::Invoke>{call.id, {.request = call.body, .endpoint = {}}});
}

void StandIn::on(sim::Ctx& ctx, NodeId from, const sim::Call<services::Invoke>& call) {
  const std::string& endpoint = call.body.endpoint;
  if (from == ctx.self()) {
    sim::Call<services::Invoke> out = call;
    const std::size_t host_ends = endpoint.find('/', endpoint.find('/') + 1);
    out.body.endpoint.erase(0, host_ends + 1);
    return proxy.send(ctx, endpoint.substr(0, host_ends), std::move(out));
  }
  const bool probe = endpoint == kProbeEndpoint;
  if (!listening || (!image.ready && !probe))
    return sim::answer_at_once(ctx, from, call, {services::Status::unavailable, std::string(closing ? kClosed : kStarting)});
  if (probe && (!*probes_queue || app.jobs.size() < app.config.workers)) return sim::answer_at_once(ctx, from, call, {});
  sim::Call<services::Invoke> in = call;
  if (!probe && app.config.endpoints.front().name == kAnyEndpoint) in.body.endpoint.clear();
  app.on(ctx, from, in);
}

// Whatever a dependency suffers, this service answers 504 for it, so its own callers can tell that from its own overload.
void StandIn::on(sim::Ctx& ctx, NodeId, const balancer::Returned& returned) {
  const std::optional<Fate> fate = proxy.on(ctx, returned);
  if (!fate) return;
  const sim::Answer& answer = *returned.answer.as<sim::Answer>();
  app.on(ctx, ctx.self(),
         *fate == Fate::ok ? answer : sim::Answer{answer.id, ctx.share(services::Reply{services::Status::late, {}})});
  exit_if_drained(ctx);
}

}  // namespace protocols::kubernetes
