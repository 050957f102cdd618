// StandIn: what runs for an image that is no system of the catalogue. It is a `service` with the life of a container around it: it
// takes time to start, answers probes, reacts to TERM, and calls other Services through a Proxy.
#pragma once

#include <string>

#include "protocols/platform/kubernetes/machine/proxy.hpp"
#include "protocols/services/service/node.hpp"

namespace protocols::kubernetes {

/// The endpoint that probes ask for. It takes no time, but needs a worker.
inline constexpr std::string_view kProbeEndpoint = "(probe)";

/// Timer: its start is over.
struct Listen {
  SIM_DESCRIBE(Listen)
};
/// Timer: it exits by itself.
struct Finish {
  std::int32_t code = 0;
  SIM_DESCRIBE(Finish, code)
};

struct StandIn {
  /// It ends after `run_for`, unless that is 0.
  StandIn(const Behaviour& behaviour, const Pod& pod, const Table& table, Duration run_for);

  services::Node app;
  Proxy proxy;
  bool listening = false;
  bool closing = false;  ///< it has got TERM, and only finishes its requests
  Image image;
  Unhashed<bool> probes_queue{true};  ///< false: its probes have a port of their own, and need no worker
  SIM_DESCRIBE(StandIn, app, proxy, listening, closing, image, probes_queue)

  using Inbox =
      sim::Accepts<sim::Call<services::Invoke>, services::Worked, sim::Answer, balancer::Returned, sim::Call<services::Request>,
                   sim::Wake, services::Again, services::Hedge, services::Cancel, Table, Listen, Finish, sim::Stopping, Overdue,
                   balancer::Due, balancer::Opening, sim::tcp::Connected, sim::tcp::Disconnected>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx&, const Listen&) { listening = !closing; }
  void on(sim::Ctx& ctx, const Finish& timer) { ctx.exit(timer.code); }
  void on(sim::Ctx& ctx, NodeId from, const sim::Stopping&);
  void on(sim::Ctx& ctx, NodeId from, const sim::Call<services::Invoke>& call);
  void on(sim::Ctx& ctx, NodeId from, const sim::Call<services::Request>& call);
  void on(sim::Ctx& ctx, NodeId from, const balancer::Returned& returned);

  void on(sim::Ctx& ctx, const services::Worked& timer) { to_app(ctx, timer); }
  void on(sim::Ctx& ctx, const sim::Wake& timer) { to_app(ctx, timer); }
  void on(sim::Ctx& ctx, const services::Again& timer) { to_app(ctx, timer); }
  void on(sim::Ctx& ctx, const services::Hedge& timer) { to_app(ctx, timer); }
  void on(sim::Ctx&, NodeId, const services::Cancel&) {}  // a proxy passes none on

  void on(sim::Ctx&, NodeId, const Table& table) { proxy.table = table; }
  void on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer) { proxy.on(ctx, from, answer); }
  void on(sim::Ctx& ctx, const Overdue& timer) { Proxy::on(ctx, timer); }
  void on(sim::Ctx& ctx, const balancer::Due& timer) { proxy.on(ctx, timer); }
  void on(sim::Ctx& ctx, const balancer::Opening& timer) { proxy.on(ctx, timer); }
  void on(sim::Ctx& ctx, NodeId, const sim::tcp::Connected& news) { proxy.on(ctx, news); }
  void on(sim::Ctx& ctx, NodeId, const sim::tcp::Disconnected& news) { proxy.on(ctx, news); }

  bool serves() const { return listening && image.ready; }

 private:
  template <class T>
  void to_app(sim::Ctx& ctx, const T& timer) {
    app.on(ctx, timer);
    exit_if_drained(ctx);
  }
  void exit_if_drained(sim::Ctx& ctx) const;
};

}  // namespace protocols::kubernetes
