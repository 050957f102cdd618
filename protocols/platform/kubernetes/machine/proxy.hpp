// Proxy: takes the requests of one process to the pods of Services, with the routers of `balancer`.
//
// For a plain Service it does what kube-proxy's rules do: a random endpoint for each connection, and no retry. For one in the mesh
// it does what a sidecar of `mesh` does: the route's matches, faults, mirror and weights, then the subset's policy, timeouts and
// retries. It runs inside its caller's process, and its answers come to that node from itself.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocols/platform/kubernetes/machine/endpoints.hpp"
#include "protocols/services/balancer/router.hpp"

namespace protocols::kubernetes {

/// The body of a 503 that stands for a refused connection: the process runs, and does not listen yet, or no longer.
inline constexpr std::string_view kStarting = "starting";
inline constexpr std::string_view kClosed = "closed";

/// Timer: the injected delay of a request is over.
struct Delayed {
  sim::CallId call;
  SIM_DESCRIBE(Delayed, call)
};

struct Proxy {
  struct Upstream {
    balancer::Router router;
    std::uint64_t backend = 0;  ///< the digest of what its hosts were taken from
    bool has_hosts = false;
    Time connected{};  ///< when it last chose a host for its connection
    SIM_DESCRIBE(Upstream, router, backend, has_hosts, connected)
  };
  /// A request that has no answer yet.
  struct Open {
    std::string host;
    sim::Call<services::Invoke> call;
    Time began{};
    Ref route{};  ///< with `rule`: the one that matched
    std::uint32_t rule = 0;
    std::optional<Fate> trouble{};  ///< of its latest attempt
    std::optional<NodeId> server{};
    SIM_DESCRIBE(Open, host, call, began, route, rule, trouble, server)
  };

  Table table;
  std::string node;  ///< empty: outside the cluster
  Labels labels;     ///< of its pod
  Duration keep_alive{};
  std::vector<Upstream> upstreams;                 ///< by the number of the router
  std::map<std::uint64_t, std::uint32_t> numbers;  ///< by the digest of its destination and settings
  std::map<sim::CallId, Open> open;
  SIM_DESCRIBE(Proxy, table, node, labels, keep_alive, upstreams, numbers, open)

  /// The request's key has its headers, each as " name=value ".
  void send(sim::Ctx& ctx, std::string host, sim::Call<services::Invoke> call);
  /// The fate of a request, if this answer ends it.
  std::optional<Fate> on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer);
  void on(sim::Ctx& ctx, const Delayed& timer);
  void on(sim::Ctx& ctx, const balancer::Due& timer);
  void on(sim::Ctx& ctx, const balancer::Opening& timer);
  void on(sim::Ctx& ctx, const balancer::Sweep& timer);
  void on(sim::Ctx& ctx, const sim::tcp::Connected& news);
  void on(sim::Ctx& ctx, const sim::tcp::Disconnected& news);

 private:
  void dispatch(sim::Ctx& ctx, Open& request);
  std::optional<Fate> forward(sim::Ctx& ctx, const Open& request, const Destination& to, bool mirror);
  void refresh(sim::Ctx& ctx, Upstream& upstream, const Frozen<Backend>& backend, const Labels& subset) const;
  void blame(const balancer::Router& router, const Connection& connection, Fate fate);
  void blame(const balancer::Router& router, const balancer::Exchange& exchange, Fate fate);
  void take_answer(sim::Ctx& ctx, NodeId from, const sim::Answer& answer);
};

}  // namespace protocols::kubernetes
