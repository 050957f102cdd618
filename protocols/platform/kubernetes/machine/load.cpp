#include "protocols/platform/kubernetes/machine/load.hpp"

#include <utility>

#include "sim/check/workload.hpp"

namespace protocols::kubernetes {

void Load::start(sim::Ctx& ctx) {
  session.control = config.control;
  proxy.keep_alive = config.keep_alive;
  call.script = static_cast<std::uint64_t>(ctx.steady_now().ns);  // no answer to an earlier life matches
  if (ctx.sidecar_of(ctx.self())) {
    on(ctx, Reopen{});
  } else {
    session.dial(ctx, {});
    ctx.set_timer(Heartbeat{}, 5_s);
  }
  await_next(ctx);
}

void Load::await_next(sim::Ctx& ctx) const {
  sim::check::Workload times;
  times.from = config.from;
  times.until = config.until;
  times.rate = config.rate;
  if (const auto wait = times.wait(ctx.steady_now(), sim::exponential(ctx.stream("arrivals"), config.interval)))
    ctx.set_timer(NextRequest{}, *wait);
}

void Load::on(sim::Ctx& ctx, const NextRequest&) {
  await_next(ctx);
  ++call.step;
  services::Request request{
      .left = config.timeout, .key = std::to_string(call.step) + " ", .payload = call.step, .tenant = ctx.self()};
  for (const std::string& header : config.headers) request.key += header + " ";
  ctx.tell(sim::SpanEvent{.phase = services::Phase::asked, .call = call, .peer = config.service});
  proxy.send(ctx, host_of(config.service, "default"), {call, {.request = std::move(request), .endpoint = {}}});
}

void Load::on(sim::Ctx& ctx, NodeId, const balancer::Returned& returned) {
  const std::optional<Fate> fate = proxy.on(ctx, returned);
  if (!fate) return;
  const sim::Answer& answer = *returned.answer.as<sim::Answer>();
  ctx.tell(services::span_end(services::Phase::heard, answer.body.as<services::Reply>()->status, 0, answer.id));
  ++ended;
  if (*fate == Fate::ok) return;
  ++failed;
  last_failure = *fate;
}

void Load::on(sim::Ctx& ctx, NodeId, const Events& events) {
  session.on(ctx, events);
  if (!events.listed || !events.listed->mesh) return cache.on(ctx, events);
  session.hang_up(ctx);
  ctx.cancel_timer(Heartbeat{});
  on(ctx, Reopen{});
}

void Load::on(sim::Ctx& ctx, const Reopen&) {
  if (const std::optional<NodeId> earlier = ctx.sidecar_of(ctx.self())) ctx.stop(*earlier);
  const sim::Launch::Program gateway = sidecar_program(sidecar_behaviour({}, "").image, ctx.group(), {});
  ctx.replace_sidecar(ctx.self(), ctx.spawn(gateway, {.name = ctx.name() + "/gateway"}));
}

void Load::on(sim::Ctx& ctx, NodeId from, const sim::Exited&) {
  if (from == ctx.sidecar_of(ctx.self())) ctx.set_timer(Reopen{}, 1_s);
}

void Load::on(sim::Ctx&, const Lagged& timer) {
  cache.on(timer);
  proxy.table = cache.table;
}

void Load::on(sim::Ctx& ctx, const Heartbeat& timer) {
  session.write(ctx, {});
  ctx.set_timer(timer, 5_s);
}

void Load::on(sim::Ctx& ctx, NodeId, const sim::tcp::Disconnected& news) {
  session.on(ctx, news);
  proxy.on(ctx, news);
}

}  // namespace protocols::kubernetes
