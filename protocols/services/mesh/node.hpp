// The sidecar of a service mesh, after Envoy under Istio. It gets every message from and to one process, which knows nothing of it.
//
// The idea. What every service would need for its calls stands beside it instead, and a control plane (control.hpp) sets it for
// all:
//
//   out   a request to a listed service   match -> delay -> abort -> mirror -> split -> a Router: choice, timeout, retries
//         any other message               to the node that it was meant for
//   in                                    certificates -> an answer goes to its Router; all else: authorisation -> the process
//
// A request is for the system of the node that it addresses, or for a name (balancer::Named), as in Kubernetes.
//
// Between two sidecars a message travels in a Tunnel, with the sender's certificate. That names its identity, and ends at a time. A
// sidecar asks for a new one when half of that time is over.
//
// Why a control plane that is down stops no traffic. No message waits for it: a sidecar decides from the last configuration that it
// accepted. Two things end that. Certificates expire, and a sidecar that restarts has nothing, so it holds the traffic of its
// process.
//
// Deliberately left out: cryptography, matches on paths, rate limits, telemetry. Each message is checked as if it
// opened a connection, so traffic stops as soon as a certificate expires; in Envoy, connections that are open live on.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/services/balancer/router.hpp"
#include "protocols/services/mesh/bugs.hpp"
#include "protocols/services/mesh/config.hpp"
#include "sim/node/node.hpp"

namespace protocols::mesh {

using balancer::Router;
using balancer::Tag;
using balancer::Tunnel;

/// Timer: test the connection to the control plane, or open one.
struct Keepalive {
  SIM_DESCRIBE(Keepalive)
};
/// Timer: ask for a new certificate.
struct Renew {
  SIM_DESCRIBE(Renew)
};
/// Timer: see whether the process listens again.
struct Knock {
  SIM_DESCRIBE(Knock)
};
/// Timer: the injected delay of a request is over.
struct Delayed {
  Tag tag;
  sim::Intercepted request;
  SIM_DESCRIBE(Delayed, tag, request)
};

/// For observers: a message that is no reply went to the process.
struct Admitted {
  NodeId from{};
  sim::Payload certificate;  ///< empty: it came in plain text
  SIM_DESCRIBE(Admitted, from, certificate)
};
/// For observers: the sidecar has begun to serve, holds a message because it cannot, or has refused one for its own certificate.
enum class Change : std::uint8_t { serves, holds, expired };
SIM_DESCRIBE_ENUM(Change, serves, holds, expired)
struct News {
  Change change{};
  SIM_DESCRIBE(News, change)
};

/// The router of a cluster. If the cluster changes, it finishes its requests, and a new one takes the next.
struct Upstream {
  std::string cluster;
  Router router;
  SIM_DESCRIBE(Upstream, cluster, router)
};

/// What the control plane has pushed.
struct Accepted {
  std::array<std::uint32_t, kKinds> versions{};  ///< by Kind; 0: none yet
  std::uint32_t rejected = 0;                    ///< the version of the last NACK, until clusters are accepted again
  Clusters clusters;
  Endpoints endpoints;
  sim::Payload listener;
  sim::Payload routes;
  SIM_DESCRIBE(Accepted, versions, rejected, clusters, endpoints, listener, routes)
};

struct Sidecar {
  explicit Sidecar(SidecarConfig settings, Mutant bug = Mutant::none) : config(std::move(settings)), mutant(bug) {}

  std::optional<NodeId> process;  ///< the latest: in a pod, a container that restarts is a new one
  std::string identity;
  bool listening = true;  ///< its process, as far as a connection to it tells

  std::optional<Connection> stream;  ///< to the control plane
  NodeId control{};
  bool heard = false;  ///< since the last keepalive
  std::uint32_t dialled = 0;
  std::uint64_t pushes = 0;
  Accepted accepted;
  sim::Payload certificate;
  bool renewing = true;

  std::vector<Tunnel> held;  ///< until it is ready
  std::map<std::uint32_t, Upstream> upstreams;
  std::map<std::string, std::uint32_t> current;  ///< by cluster: the number of its upstream, once it has had a request
  std::uint32_t routers = 0;
  std::set<Tag> passed;           ///< requests of the process that have no route
  std::set<Tag> serving;          ///< requests at the process
  std::map<NodeId, bool> opened;  ///< by peer: whether the process sent the first opaque message, so that the peer's are replies

  SidecarConfig config;
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Sidecar, process, identity, listening, stream, control, heard, dialled, pushes, accepted, certificate, renewing,
               held, upstreams, current, routers, passed, serving, opened, config, mutant)

  using Inbox =
      sim::Accepts<sim::Intercepted, Tunnel, balancer::Named, Probe, Alert, Delayed, balancer::Due, balancer::Opening,
                   balancer::Sweep, sim::tcp::Connected, sim::tcp::Disconnected, Knock, Push, Certificate, Ping, Keepalive, Renew>;
  // node.cpp: traffic
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId hop, const sim::Intercepted& message);
  void on(sim::Ctx& ctx, NodeId peer, const Tunnel& tunnel);
  void on(sim::Ctx& ctx, NodeId caller, const balancer::Named& named);
  void on(sim::Ctx& ctx, NodeId from, const Probe& probe);
  void on(sim::Ctx& ctx, NodeId peer, const Alert& alert);
  void on(sim::Ctx& ctx, const Delayed& timer);
  void on(sim::Ctx& ctx, const balancer::Due& timer);
  void on(sim::Ctx& ctx, const balancer::Opening& timer);
  void on(sim::Ctx& ctx, const balancer::Sweep& timer);
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Connected& news);
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Disconnected& news);
  void on(sim::Ctx& ctx, const Knock&);

  // discovery.cpp: the control plane
  void on(sim::Ctx& ctx, NodeId from, const Push& push);
  void on(sim::Ctx& ctx, NodeId from, const Certificate& fresh);
  void on(sim::Ctx& ctx, NodeId from, const Ping&);
  void on(sim::Ctx& ctx, const Keepalive& timer);
  void on(sim::Ctx& ctx, const Renew&);

  const Router& router_numbered(std::uint32_t number) const { return upstreams.at(number).router; }

 private:
  bool ready() const { return certificate && accepted.listener && accepted.routes; }
  const Route* route_of(sim::Ctx& ctx, const sim::Intercepted& request) const;
  bool matches(const Match& match, const sim::Payload& request) const;
  void handle(sim::Ctx& ctx, const sim::Payload& peer, const sim::Intercepted& message);
  void send_out(sim::Ctx& ctx, const sim::Intercepted& message);
  void route(sim::Ctx& ctx, const Tag& tag, const sim::Intercepted& request);
  Router* router_of(sim::Ctx& ctx, const std::string& cluster);
  void tunnel(sim::Ctx& ctx, const sim::Intercepted& message);
  void turn_back(sim::Ctx& ctx, const Tag& tag, const sim::Intercepted& request, balancer::Flag flag, services::Status status);
  void refuse(sim::Ctx& ctx, const Tag& tag, NodeId in_name_of, services::Status status, std::string_view body = {});
  bool listens(sim::Ctx& ctx, NodeId addressed);
  bool handshake(sim::Ctx& ctx, const Certificate& peer) const;
  void take_answer(sim::Ctx& ctx, const balancer::Verdict& verdict, const sim::Intercepted& answer);
  void take_in(sim::Ctx& ctx, const sim::Payload& peer, const sim::Intercepted& message);
  bool allows(std::string_view from, std::string_view to) const;

  void lose_stream(sim::Ctx& ctx);
  std::string apply(sim::Ctx& ctx, const Push& push);
  std::string add_clusters(sim::Ctx& ctx, const Clusters& clusters);
  void retire(sim::Ctx& ctx, const std::string& cluster);
  void drop_retired(sim::Ctx& ctx);
  void release_held(sim::Ctx& ctx);
};

}  // namespace protocols::mesh
