// Active health checks. Each opens a connection of its own, and may send a request on it.
#include <algorithm>
#include <string>
#include <utility>

#include "protocols/services/balancer/node.hpp"

namespace protocols::balancer {

void Node::on(sim::Ctx& ctx, const Checkup& timer) {
  Probe& probe = probes[timer.host];
  if (probe.connection) return checked(ctx, timer.host, false);
  probe.connection = ctx.connect(router.pool.hosts[timer.host].node);
  probe.number = static_cast<std::uint64_t>(ctx.steady_now().ns) + 1;  // it rises over restarts too
  ctx.set_timer(timer, config().check_timeout);
  if (config().check == Check::leader) {
    // Only the leader answers a read, as only Patroni's primary answers 200.
    ctx.send_on(*probe.connection, kv::Request{{ctx.self(), timer.host}, probe.number, {}});
  } else if (config().check == Check::http) {
    services::Request request;
    request.left = config().check_timeout;
    request.key = "check." + std::to_string(timer.host) + "." + std::to_string(probe.number);
    request.tenant = ctx.self();
    ctx.send_on(*probe.connection, sim::Call<services::Request>{{probe.number, timer.host}, std::move(request)});
  }
}

// The first request has come, so no check waits for the rest of idle_check_interval.
void Node::end_idleness(sim::Ctx& ctx) const {
  if (config().idle_check_interval == Duration{}) return;
  for (std::uint32_t host = 0; host < probes.size(); ++host) {
    if (probes[host].judged && !probes[host].connection) ctx.set_timer(Checkup{host}, config().check_interval);
  }
}

std::optional<std::uint32_t> Node::probed_on(const Connection& connection) const {
  const auto at = router.pool.places.find(connection.acceptor);
  if (at == router.pool.places.end() || probes[at->second].connection != connection) return std::nullopt;
  return at->second;
}

void Node::on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer) {
  const auto* reply = answer.body.as<services::Reply>();
  probe_answered(ctx, from, answer.id.script, reply != nullptr && reply->status == services::Status::ok);
}

void Node::on(sim::Ctx& ctx, NodeId from, const kv::Reply& reply) {
  probe_answered(ctx, from, reply.sequence, reply.status == kv::Status::ok);
}

void Node::probe_answered(sim::Ctx& ctx, NodeId from, std::uint64_t number, bool passed) {
  const auto at = router.pool.places.find(from);
  if (at == router.pool.places.end() || !probes[at->second].connection || probes[at->second].number != number) return;
  checked(ctx, at->second, passed, !passed && config().bad_status_at_once);
}

void Node::checked(sim::Ctx& ctx, std::uint32_t place, bool passed, bool at_once) {
  Pool& pool = router.pool;
  Probe& probe = probes[place];
  Host& host = pool.hosts[place];
  ctx.close(*std::exchange(probe.connection, std::nullopt));
  const bool idle = router.next == 0 && config().idle_check_interval > Duration{};
  ctx.set_timer(Checkup{place}, idle ? config().idle_check_interval : config().check_interval);

  const bool first = !std::exchange(probe.judged, true);
  probe.against = passed == host.failing ? probe.against + 1 : 0;
  const bool turns = probe.against > 0 && (first || at_once || probe.against >= (passed ? config().rise : config().fall));
  if (turns) {
    host.failing = !passed;
    probe.against = 0;
    if (passed && config().slow_start > Duration{}) host.warming_since = ctx.steady_now();
    ctx.mark(passed ? "marked-up" : "marked-down");
  }
  // Envoy: a check that passes ends an ejection early.
  if (passed && !host.failing && config().ejection == Ejection::outliers) host.record.ejected_until.reset();
  pool.review(ctx);
  if (turns && !passed && config().shutdown_sessions) router.shut_down(ctx, place);
  router.pump(ctx);
}

}  // namespace protocols::balancer
