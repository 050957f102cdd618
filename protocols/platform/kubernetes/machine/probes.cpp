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
    if (!probe) continue;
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
  if (prober.call != 0) return probed(ctx, timer, false);
  const Probe& probe = *probe_of(found->second.container(timer.container), timer.check);
  const Image& image = box.behaviour->image;
  prober.next = ctx.steady_now() + probe.period;
  if (timer.check != Check::liveness && !image.ready) return probed(ctx, timer, false);
  const bool meshed = found->second.meshed();
  if (probe.kind >= ProbeKind::tcp || (!image.protocol.empty() && !(meshed && timer.container == 0))) {
    const bool closed = box.life == Life::signalled && image.on_term != OnTerm::ignore;
    return probed(ctx, timer, ctx.steady_now() >= box.began + image.start && !closed);
  }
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
      if (prober_of(box, check).call == answer.id.step && box.alive())
        return probed(ctx, {found->first, n, check}, answer.body.as<services::Reply>()->status == services::Status::ok);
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
