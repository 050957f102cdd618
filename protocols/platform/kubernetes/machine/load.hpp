// Load: the callers of one Service, with their ingress. They are outside the cluster, come at random times whether or not earlier
// requests were answered, and do not retry. In a mesh, their ingress is a gateway: a sidecar of `mesh`, which takes the place of
// their watch.
#pragma once

#include <cstdint>

#include "protocols/platform/kubernetes/machine/proxy.hpp"
#include "protocols/platform/kubernetes/machine/session.hpp"

namespace protocols::kubernetes {

/// Timer.
struct NextRequest {
  SIM_DESCRIBE(NextRequest)
};

/// Timer: start the gateway again.
struct Reopen {
  SIM_DESCRIBE(Reopen)
};

struct Load {
  explicit Load(LoadConfig settings) : config(std::move(settings)) {}

  Session session;
  EndpointCache cache;
  Proxy proxy;
  sim::CallId call;  ///< the latest
  std::uint64_t ended = 0;
  std::uint64_t failed = 0;
  Fate last_failure{};
  LoadConfig config;
  SIM_DESCRIBE(Load, session, cache, proxy, call, ended, failed, last_failure, config)

  using Inbox = sim::Accepts<NextRequest, sim::Answer, balancer::Returned, Events, Lagged, Heartbeat, Redial, TooOld, Overdue,
                             Reopen, sim::Exited, balancer::Due, balancer::Opening, sim::tcp::Connected, sim::tcp::Disconnected>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, const NextRequest&);
  void on(sim::Ctx& ctx, NodeId from, const balancer::Returned& returned);

  void on(sim::Ctx& ctx, NodeId from, const Events& events);
  void on(sim::Ctx& ctx, const Lagged& timer);
  void on(sim::Ctx& ctx, const Heartbeat& timer);
  void on(sim::Ctx& ctx, const Reopen&);
  void on(sim::Ctx& ctx, const Redial&) { session.dial(ctx, {}); }
  void on(sim::Ctx& ctx, NodeId, const TooOld& news) { session.on(ctx, news); }
  void on(sim::Ctx& ctx, NodeId from, const sim::Exited&);

  void on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer) { proxy.on(ctx, from, answer); }
  void on(sim::Ctx& ctx, const Overdue& timer) { Proxy::on(ctx, timer); }
  void on(sim::Ctx& ctx, const balancer::Due& timer) { proxy.on(ctx, timer); }
  void on(sim::Ctx& ctx, const balancer::Opening& timer) { proxy.on(ctx, timer); }
  void on(sim::Ctx& ctx, NodeId, const sim::tcp::Connected& news) { proxy.on(ctx, news); }
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Disconnected& news);

 private:
  void await_next(sim::Ctx& ctx) const;
};

}  // namespace protocols::kubernetes
