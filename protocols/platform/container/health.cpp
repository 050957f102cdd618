// Health checks, after moby's daemon/health.go. An unhealthy container is not restarted.
#include <algorithm>

#include "protocols/platform/container/node.hpp"

namespace protocols::container {

bool Daemon::listens(const sim::Ctx& ctx, const Container& c) const {
  return c.state == State::running && ctx.steady_now() - c.started >= service_of(c).stand_in.startup;
}

void Daemon::on(sim::Ctx& ctx, NodeId from, const Connect& connect) {
  const auto is_caller = [&](const Container& c) { return c.address == from; };
  const auto caller = std::find_if(containers.begin(), containers.end(), is_caller);
  if (caller != containers.end()) refuse_unless_ready(ctx, *caller, connect.service);
}

void Daemon::refuse_unless_ready(sim::Ctx& ctx, const Container& caller, const std::string& service) {
  const auto ready = [&](const Container& c) { return service_of(c).name == service && listens(ctx, c); };
  if (std::any_of(containers.begin(), containers.end(), ready)) return;
  mishaps[number(caller)].lacks = service;
  ctx.send_at_once(caller.address, Refused{service});
}

// A container of the service has ended.
void Daemon::break_connections(sim::Ctx& ctx, const std::string& service) {
  for (const Container& c : containers) {
    const Behaviour& it = service_of(c).stand_in;
    if (it.reconnects || c.state != State::running) continue;
    if (std::count(it.needs.begin(), it.needs.end(), service) > 0) refuse_unless_ready(ctx, c, service);
  }
}

void Daemon::schedule_probe(sim::Ctx& ctx, Container& c) {
  const std::optional<Healthcheck>& check = service_of(c).healthcheck;
  if (!check) return;
  const bool early = c.health == Health::starting && ctx.steady_now() - c.started < check->start_period;
  ctx.set_timer(Due{Step::probe, number(c)}, early ? check->start_interval : check->interval);
}

// A system of the catalogue knows no probes: it passes once it has run for `startup`.
void Daemon::probe(sim::Ctx& ctx, Container& c) {
  c.probe = ++probes;
  c.probe_began = ctx.steady_now();
  if (!service_of(c).protocol.empty()) return conclude_probe(ctx, c, listens(ctx, c));
  ctx.send_at_once(c.address, Probe{c.probe});
  ctx.set_timer(Due{Step::probe_timeout, number(c)}, service_of(c).healthcheck->timeout);
}

void Daemon::on(sim::Ctx& ctx, NodeId from, const Probed& probed) {
  Container* c = at_address(from);
  if (c != nullptr && c->probe != 0 && c->probe == probed.number) conclude_probe(ctx, *c, probed.passed);
}

void Daemon::conclude_probe(sim::Ctx& ctx, Container& c, bool passed) {
  const Healthcheck& check = *service_of(c).healthcheck;
  const Health before = c.health;
  const bool excused = before == Health::starting && c.probe_began - c.started < check.start_period;
  c.probe = 0;
  c.failing_streak = passed || excused ? 0 : c.failing_streak + 1;
  if (passed) c.health = Health::healthy;
  if (c.failing_streak >= check.retries) c.health = Health::unhealthy;
  ctx.cancel_timer(Due{Step::probe_timeout, number(c)});
  schedule_probe(ctx, c);
  if (c.health == before) return;
  if (passed && !c.first_healthy) c.first_healthy = ctx.steady_now();
  if (passed) ctx.tell(Deed{Did::became_healthy, number(c)});
  ctx.note(c.name + " is " + sim::enum_name(c.health));
  up(ctx);
}

}  // namespace protocols::container
