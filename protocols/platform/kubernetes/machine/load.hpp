// Load: the callers of one Service, with their ingress. They are outside the cluster, come at random times whether or not earlier
// requests were answered, and do not retry.
#pragma once

#include <cstdint>

#include "protocols/platform/kubernetes/machine/proxy.hpp"
#include "protocols/platform/kubernetes/machine/session.hpp"

namespace protocols::kubernetes {

/// Timer.
struct NextRequest {
  SIM_DESCRIBE(NextRequest)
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

  using Inbox = sim::Accepts<NextRequest, sim::Answer, Events, Lagged, Heartbeat, Redial, TooOld, Delayed, balancer::Due,
                             balancer::Opening, balancer::Sweep, sim::tcp::Connected, sim::tcp::Disconnected>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, const NextRequest&);
  void on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer);

  void on(sim::Ctx& ctx, NodeId from, const Events& events);
  void on(sim::Ctx& ctx, const Lagged& timer);
  void on(sim::Ctx& ctx, const Heartbeat& timer);
  void on(sim::Ctx& ctx, const Redial&) { session.dial(ctx, {}); }
  void on(sim::Ctx& ctx, NodeId, const TooOld& news) { session.on(ctx, news); }

  void on(sim::Ctx& ctx, const Delayed& timer) { proxy.on(ctx, timer); }
  void on(sim::Ctx& ctx, const balancer::Due& timer) { proxy.on(ctx, timer); }
  void on(sim::Ctx& ctx, const balancer::Opening& timer) { proxy.on(ctx, timer); }
  void on(sim::Ctx& ctx, const balancer::Sweep& timer) { proxy.on(ctx, timer); }
  void on(sim::Ctx& ctx, NodeId, const sim::tcp::Connected& news) { proxy.on(ctx, news); }
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Disconnected& news);

 private:
  void await_next(sim::Ctx& ctx) const;
};

}  // namespace protocols::kubernetes
