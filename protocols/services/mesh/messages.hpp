// The resources of a mesh, and the messages between a sidecar and the control plane. They travel on one connection, as xDS does.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocols/services/balancer/messages.hpp"

namespace protocols::mesh {

using sim::Duration;
using sim::NodeId;
using sim::Ratio;
using sim::Time;
using sim::tcp::Connection;
using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// The kinds of resources, in the order in which they are pushed: what is needed comes before what needs it, and goes after it.
enum class Kind : std::uint8_t { clusters, endpoints, listener, routes, removal };
SIM_DESCRIBE_ENUM(Kind, clusters, endpoints, listener, routes, removal)
inline constexpr std::size_t kKinds = 5;

/// Clusters to add or replace, each a balancer::Config. As a removal: the only ones that stay.
struct Clusters {
  std::map<std::string, sim::Payload> by_name;
  SIM_DESCRIBE(Clusters, by_name)
};

struct Endpoints {
  std::map<std::string, std::vector<NodeId>> by_cluster;
  SIM_DESCRIBE(Endpoints, by_cluster)
};

/// What a line of `services` says besides the settings of its clusters.
struct Routing {
  std::string split;   ///< "reviews:90,reviews-v2:10"
  std::string mirror;  ///< a system
  Ratio mirror_share = Ratio::one();
  Duration delay{};
  Ratio delay_share = Ratio::one();
  Ratio abort_share{};
  std::uint32_t abort_status = 503;
  SIM_DESCRIBE(Routing, split, mirror, mirror_share, delay, delay_share, abort_share, abort_status)
};

using Labels = std::map<std::string, std::string>;

/// All of it must hold.
struct Match {
  Labels headers;        ///< exact values
  Labels source_labels;  ///< of the calling sidecar
  SIM_DESCRIBE(Match, headers, source_labels)
};

struct Route {
  std::vector<Match> matches;                    ///< one of them must hold; empty: every request
  std::map<std::string, std::uint32_t> weights;  ///< by cluster
  std::string mirror;                            ///< a cluster; empty: none
  Routing routing;
  SIM_DESCRIBE(Route, matches, weights, mirror, routing)
};
/// The end of the name of a cluster that gets copies.
inline constexpr std::string_view kMirror = "/mirror";

struct Routes {
  std::map<std::string, std::vector<Route>> by_service;  ///< the first that matches decides
  SIM_DESCRIBE(Routes, by_service)
};

/// A line of `authorization`. An identity is the name of a system; "*" is any, and also a caller without a certificate.
struct Rule {
  bool deny = false;
  std::string from = "*";
  std::string to = "*";
  SIM_DESCRIBE(Rule, deny, from, to)
};

enum class Mtls : std::uint8_t { permissive, strict };
SIM_DESCRIBE_ENUM(Mtls, permissive, strict)

/// Who may call.
struct Listener {
  Mtls mtls{};
  std::vector<Rule> rules;
  SIM_DESCRIBE(Listener, mtls, rules)
};

/// The first message on a connection. The sidecar gets everything anew.
struct Subscribe {
  Connection connection;
  std::string identity;
  SIM_DESCRIBE(Subscribe, connection, identity)
};

struct Push {
  std::uint64_t nonce = 0;
  std::uint32_t version = 0;
  Kind kind{};
  sim::Payload resources;
  SIM_DESCRIBE(Push, nonce, version, kind, resources)
};

/// The answer to every push. With an error it is a NACK, and `version` is the last good one, which stays in use.
struct Ack {
  std::uint64_t nonce = 0;
  std::uint32_t version = 0;
  std::string error;
  SIM_DESCRIBE(Ack, nonce, version, error)
};

/// The control plane sends it back.
struct Ping {
  SIM_DESCRIBE(Ping)
};

/// Asks for a certificate.
struct Sign {
  SIM_DESCRIBE(Sign)
};

struct Certificate {
  std::string identity;
  Time issued{};  ///< both by the clock of the control plane
  Time not_after{};
  SIM_DESCRIBE(Certificate, identity, issued, not_after)
};

/// From a control plane to its source, which answers with a Declared if it has a later revision.
struct Discover {
  std::uint64_t revision = 0;
  SIM_DESCRIBE(Discover, revision)
};

/// All services of a platform, as the resources of a mesh.
struct Declared {
  std::uint64_t revision = 0;
  std::map<std::string, balancer::Config> clusters;
  Endpoints endpoints;
  Routes routes;
  SIM_DESCRIBE(Declared, revision, clusters, endpoints, routes)
};

/// A health check from the sidecar's own host, as Istio rewrites those of a kubelet: it needs no certificate, and no rule stops it.
struct Probe {
  NodeId of{};  ///< the process, or the sidecar itself: that passes once it is configured
  sim::Call<services::Invoke> call;
  SIM_DESCRIBE(Probe, of, call)
};

/// The bodies of a sidecar's 503 for a request that its process has not taken, or has died with.
inline constexpr std::string_view kRefused = "connection refused";
inline constexpr std::string_view kReset = "connection reset";

/// Between sidecars: the handshake has failed, so this request has not reached its host.
struct Alert {
  balancer::Tag tag;
  NodeId host{};
  SIM_DESCRIBE(Alert, tag, host)
};

}  // namespace protocols::mesh
