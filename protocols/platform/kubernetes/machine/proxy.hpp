// Proxy: takes the requests of one process to the pods of Services, and tells observers how each has ended.
//
// In the mesh it hands them to the process's sidecar. Otherwise it does what kube-proxy's rules do, with the
// routers of `balancer`: a random endpoint for each connection, and no retry. Either way a Returned comes to the node.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/platform/kubernetes/machine/endpoints.hpp"
#include "protocols/services/balancer/router.hpp"

namespace protocols::kubernetes {

/// The body of a 503 that stands for a refused connection: the process runs, and does not listen yet, or no longer.
inline constexpr std::string_view kStarting = "starting";
inline constexpr std::string_view kClosed = "closed";

/// Timer: the sidecar has not answered this request.
struct Overdue {
  sim::CallId call;
  SIM_DESCRIBE(Overdue, call)
};

struct Proxy {
  struct Upstream {
    balancer::Router router;
    std::uint64_t backend = 0;  ///< the digest of what its hosts were taken from
    Time connected{};           ///< when it last chose a host for its connection
    SIM_DESCRIBE(Upstream, router, backend, connected)
  };

  Table table;
  std::string node;  ///< empty: outside the cluster
  Duration keep_alive{};
  std::vector<Upstream> upstreams;                                ///< by the number of the router
  std::map<std::pair<std::string, bool>, std::uint32_t> numbers;  ///< by host, and its session affinity
  std::map<sim::CallId, std::string> open;                        ///< the hosts of requests that have no answer yet
  SIM_DESCRIBE(Proxy, table, node, keep_alive, upstreams, numbers, open)

  /// The request's key has its headers, each as " name=value ".
  void send(sim::Ctx& ctx, std::string host, sim::Call<services::Invoke> call);
  /// The fate of the request. Empty: it has ended before.
  std::optional<Fate> on(sim::Ctx& ctx, const balancer::Returned& returned);
  void on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer);
  static void on(sim::Ctx& ctx, const Overdue& timer);
  void on(sim::Ctx& ctx, const balancer::Due& timer);
  void on(sim::Ctx& ctx, const balancer::Opening& timer);
  void on(sim::Ctx& ctx, const sim::tcp::Connected& news);
  void on(sim::Ctx& ctx, const sim::tcp::Disconnected& news);

 private:
  Upstream& upstream_for(sim::Ctx& ctx, const std::string& host, const Frozen<Backend>& backend);
  void refresh(sim::Ctx& ctx, Upstream& upstream, const Frozen<Backend>& backend) const;
};

}  // namespace protocols::kubernetes
