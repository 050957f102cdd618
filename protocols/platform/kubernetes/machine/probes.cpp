// Startup, readiness and liveness probes (prober/worker.go).
#include <algorithm>

#include "protocols/platform/kubernetes/machine/kubelet.hpp"
#include "protocols/platform/kubernetes/machine/stand_in.hpp"

namespace protocols::kubernetes {

namespace {

const std::optional<Probe>& probe_of(const Container& container, Check check) {
  return check == Check::startup ? container.startup : check == Check::readiness ? container.readiness : container.liveness;
}

Prober& prober_of(Box& box, Check check) { return box.probers[static_cast<std::size_t>(check)]; }

bool listens(const Box& box, Time now) {
  const Image& image = box.behaviour->image;
  const bool closed = box.life == Life::signalled && image.on_term != OnTerm::ignore;
  return now >= box.began + image.start && !closed;
}

/// A stand-in cannot tell its probes apart, so all of them wait with the requests if one does. One that has a port of its own must
/// not fail for that. Asked while the probe is under way.
bool is_excused(const Worker& worker, const Probing& which) {
  const Container& container = worker.container(which.container);
  const Probe& probe = *probe_of(container, which.check);
  const Box& box = worker.boxes[which.container];
  const Time sent = box.probers[static_cast<std::size_t>(which.check)].next - probe.period;
  return container.queues_any_probe() && !container.queues(probe) && listens(box, sent);
}

bool lacks_dependency(const Worker& worker, const Probing& which, const Table& table) {
  if (which.check == Check::startup) return false;
  const Behaviour& behaviour = *worker.boxes[which.container].behaviour;
  const std::vector<std::string>& needs = which.check == Check::liveness ? *behaviour.liveness_needs : *behaviour.readiness_needs;
  return std::any_of(needs.begin(), needs.end(),
                     [&](const std::string& service) { return !table.serves(host_of(service, worker.pod().meta.space)); });
}

}  // namespace

// Its startup probe, or after that the other two. A probe's period has no relation to the container's start.
void Kubelet::begin_probes(sim::Ctx& ctx, Worker& worker, std::size_t n) {
  Box& box = worker.boxes[n];
  const Container& container = worker.container(n);
  box.probers = {};
  box.ready = box.started && !container.readiness;
  for (const Check check : {Check::startup, Check::readiness, Check::liveness}) {
    const Probing timer{worker.pod().meta.uid, static_cast<std::uint32_t>(n), check};
    const std::optional<Probe>& probe = probe_of(container, check);
    // The real prober throws away the result of a probe whose port it cannot find. So the container never counts as started or
    // ready, and is never restarted for it.
    if (!probe || !container.port_of(*probe)) continue;
    const Duration delay = std::max(box.began + probe->initial_delay - ctx.steady_now(), Duration{});
    box.started == (check == Check::startup) ? ctx.cancel_timer(timer)
                                             : ctx.set_timer(timer, delay + ctx.jitter(1_ms, std::max(probe->period, 1_ms)));
  }
}

void Kubelet::on(sim::Ctx& ctx, const Probing& timer) {
  const auto found = workers.find(timer.pod);
  if (found == workers.end()) return;
  Box& box = found->second.boxes[timer.container];
  if (!box.alive() || (box.life != Life::running && timer.check != Check::readiness)) return;
  Prober& prober = prober_of(box, timer.check);
  if (prober.call != 0) return probed(ctx, timer, is_excused(found->second, timer));
  const Container& container = found->second.container(timer.container);
  const Probe& probe = *probe_of(container, timer.check);
  const Image& image = box.behaviour->image;
  prober.next = ctx.steady_now() + probe.period;
  if (timer.check != Check::liveness && !image.ready) return probed(ctx, timer, false);
  if (lacks_dependency(found->second, timer, cache.table)) return probed(ctx, timer, false);
  const bool meshed = found->second.meshed();
  if (probe.kind >= ProbeKind::tcp || (!image.protocol.empty() && !(meshed && timer.container == 0)))
    return probed(ctx, timer, listens(box, ctx.steady_now()));
  prober.call = ++probes;
  const services::Request request{.left = probe.timeout, .key = "probe " + std::to_string(probes), .tenant = ctx.self()};
  const sim::Call<services::Invoke> call{{timer.pod, probes}, {request, std::string(kProbeEndpoint)}};
  meshed ? ctx.send_at_once(*found->second.boxes.front().process, mesh::Probe{*box.process, call})
         : ctx.send_at_once(*box.process, call);
  ctx.set_timer(timer, probe.timeout);
}

void Kubelet::on(sim::Ctx& ctx, NodeId, const sim::Answer& answer) {
  const auto found = workers.find(answer.id.script);
  for (std::uint32_t n = 0; found != workers.end() && n < found->second.boxes.size(); ++n) {
    Box& box = found->second.boxes[n];
    for (const Check check : {Check::startup, Check::readiness, Check::liveness}) {
      if (prober_of(box, check).call != answer.id.step || !box.alive()) continue;
      const Probing which{found->first, n, check};
      const services::Reply& reply = *answer.body.as<services::Reply>();
      const bool refused = reply.body == kStarting || reply.body == kClosed;
      return probed(ctx, which, reply.status == services::Status::ok || (!refused && is_excused(found->second, which)));
    }
  }
}

void Kubelet::probed(sim::Ctx& ctx, const Probing& which, bool passed) {
  Worker& worker = workers.at(which.pod);
  Box& box = worker.boxes[which.container];
  const Probe& probe = *probe_of(worker.container(which.container), which.check);
  Prober& prober = prober_of(box, which.check);
  prober.call = 0;
  prober.streak = passed ? std::max(prober.streak, 0) + 1 : std::min(prober.streak, 0) - 1;
  ctx.set_timer(which, std::max(prober.next - ctx.steady_now(), Duration{}));
  if (passed ? prober.streak < probe.success_threshold : -prober.streak < probe.failure_threshold) return;
  if (which.check == Check::readiness) {
    if (std::exchange(box.ready, passed) == passed) return;
  } else if (box.life != Life::running || (passed && which.check == Check::liveness)) {
    return;
  } else if (passed) {
    box.started = true;
    begin_probes(ctx, worker, which.container);
  } else {
    ctx.note(worker.pod().meta.name + " failed its " + sim::enum_name(which.check) + " probe, and will be restarted");
    box.cause = which.check == Check::liveness ? RestartCause::liveness : RestartCause::startup;
    stop(ctx, worker, which.container, ctx.steady_now() + worker.pod().spec->grace);
  }
  sync(ctx, which.pod);
  flush(ctx);
}

}  // namespace protocols::kubernetes
