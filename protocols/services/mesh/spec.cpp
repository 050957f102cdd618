#include "protocols/services/mesh/spec.hpp"

#include "protocols/services/balancer/claims.hpp"
#include "protocols/services/mesh/claims.hpp"
#include "protocols/services/mesh/sketch.hpp"

namespace protocols::mesh {

namespace {

using sim::check::Spec;

void add_claims(Spec<Sidecar>& s) {
  using sim::check::when_told;
  balancer::add_router_claims(s);
  s.always("routes-have-clusters", "make before break: a route never names a cluster that its sidecar lacks", routes_have_clusters,
           sim::check::after<&Sidecar::pushes>());
  s.always("outage-stops-no-traffic",
           "a sidecar that has been configured goes on without the control plane, until its certificate ends",
           OutageStopsNoTraffic{}, when_told());
  s.always("certificates-rotate", "no certificate expires while the control plane can be reached", CertificatesRotate{},
           when_told() | sim::check::every(100_ms));
  s.always("expired-is-refused", "no call gets in with a certificate that has ended", expired_is_refused, when_told());
  s.always("only-authorised-calls", "a call gets in only if no rule denies it, and one allows it if any allows something",
           only_authorised_calls, when_told());
  s.always("mirror-is-unseen", "the answer of a mirror never reaches the caller", mirror_is_unseen, when_told());
  s.eventually("configuration-converges", "every sidecar has the control plane's version, or has rejected it",
               configuration_converges, sim::check::patiently(5_s));
  s.conformance("serves-one-process", "a sidecar stands beside exactly one process");
  s.sometimes("control-plane-lost", "a sidecar loses its connection to the control plane");
  s.sometimes("cluster-replaced", "a push changes or removes a cluster that has had requests");
  s.sometimes("rotated", "a sidecar gets a new certificate");
  s.sometimes("certificate-expired", "a message is refused for a certificate that has ended");
  s.sometimes("denied", "a call is refused by a rule, or for lack of a certificate");
  s.sometimes("aborted", "an injected fault answers a request");
}

sim::Value attempts_by_cluster(const Sidecars& cluster) {
  std::map<std::string, std::uint64_t> attempts;
  for (const NodeId id : cluster.members()) {
    for (const auto& [number, upstream] : cluster.node(id).upstreams) {
      for (const balancer::Host& host : upstream.router.pool.hosts) attempts[upstream.cluster] += host.served;
    }
  }
  std::string out;
  for (const auto& [name, count] : attempts)
    out.append(out.empty() ? "" : ", ").append(name).append(" ").append(std::to_string(count));
  return out.empty() ? "none" : out;
}

sim::Value rejecting(const Sidecars& cluster) {
  std::int64_t count = 0;
  for (const NodeId id : cluster.members()) count += cluster.node(id).accepted.rejected == 0 ? 0 : 1;
  return count;
}

}  // namespace

Spec<Sidecar> spec() {
  Spec<Sidecar> s("mesh", "A sidecar beside each process: routes, retries, ejection, mutual TLS, authorisation");
  s.config<SidecarConfig, Mutant>({
      {"control", "the system of the control plane"},
      {"keepalive",
       "the time between two pings of the control plane, and between two attempts to connect; above 1s, give "
       "configuration-converges more time"},
      {"identity", "the name in its certificate; empty: the system of its process. A kubelet sets it to the pod's workload"},
      {"labels", "what routes know of its process, as in \"version=v2\". A kubelet sets them to the pod's labels"},
  });
  add_claims(s);
  using enum Mutant;
  s.mutants<Mutant>(
      {config_dies_with_stream, keepalive_missing, renewal_at_expiry, expiry_unchecked, first_rule_wins, mirror_answers});
  s.measure("attempts", "attempts at each cluster, since it last changed", attempts_by_cluster);
  s.measure("rejecting", "sidecars that have rejected the latest clusters", rejecting);
  s.sketch<&draw_state>();
  return s;
}

Spec<Control> control_spec() {
  Spec<Control> s("mesh-control",
                  "The control plane of a mesh: it pushes configuration to the sidecars, and signs their certificates");
  s.config<ControlConfig, Mutant>({
      {"services",
       "the services whose requests are routed, as in \"reviews timeout=1s split=reviews:90,reviews-v2:10\": a name, then a "
       "balancer's settings, or split, mirror, mirror_share, delay, delay_share, abort_share, abort_status"},
      {"defaults",
       "such settings for all of them; without any, they are Istio's: policy=least-request attempts=3 previous_hosts, and no "
       "timeout, circuit breaker or panic"},
      {"authorization", "rules such as \"allow from=web to=db\" and \"deny from=clients\", with the names of systems; deny wins"},
      {"mtls", "strict: sidecars refuse callers that have no sidecar"},
      {"certificate_lifetime", "how long a certificate is valid; a sidecar renews it after half of that"},
      {"refresh", "the time between two looks for new nodes of the services, or at the source"},
      {"source", "a system of kubernetes: its Services, VirtualServices, DestinationRules and HTTPRoutes configure the mesh"},
  });
  s.sometimes("rejected", "a sidecar answers a push with a NACK");
  s.mutants<Mutant>({Mutant::routes_before_clusters, Mutant::nack_taken_for_ack});
  return s;
}

}  // namespace protocols::mesh
