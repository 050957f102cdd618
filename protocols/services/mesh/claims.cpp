#include "protocols/services/mesh/claims.hpp"

#include <algorithm>

#include "protocols/services/mesh/control.hpp"

namespace protocols::mesh {

Violation routes_have_clusters(const Sidecars& cluster, NodeId changed) {
  const Accepted& accepted = cluster.node(changed).accepted;
  // Before its first listener, a sidecar holds all traffic.
  if (!accepted.routes || !accepted.listener) return {};
  const auto missing = [&](const auto& target) {
    return target.second > 0 &&
           !(accepted.clusters.by_name.contains(target.first) && accepted.endpoints.by_cluster.contains(target.first));
  };
  for (const auto& [service, routes] : accepted.routes.as<Routes>()->by_service) {
    for (const Route& route : routes) {
      const auto target = std::find_if(route.weights.begin(), route.weights.end(), missing);
      if (target == route.weights.end()) continue;
      return (cluster.name(changed) + " routes requests for " + service)
          .append(" to the cluster ")
          .append(target->first)
          .append(", which it does not have");
    }
  }
  return {};
}

Violation only_authorised_calls(const Sidecars& cluster, NodeId changed) {
  for (const Admitted& admitted : cluster.told<Admitted>()) {
    const Sidecar& node = cluster.node(changed);
    const Listener& listener = *node.accepted.listener.as<Listener>();
    const auto* certificate = admitted.certificate.as<Certificate>();
    const auto any = [&](bool deny, bool this_caller) {
      return std::any_of(listener.rules.begin(), listener.rules.end(), [&](const Rule& rule) {
        const bool from = rule.from == "*" || (certificate != nullptr && rule.from == certificate->identity);
        return rule.deny == deny && (rule.to == "*" || rule.to == node.identity) && (from || !this_caller);
      });
    };
    const char* why = certificate == nullptr && listener.mtls == Mtls::strict ? "it has no certificate"
                      : any(true, true)                                       ? "a rule denies it"
                      : any(false, false) && !any(false, true)                ? "no rule allows it"
                                                                              : nullptr;
    if (why != nullptr) return cluster.name(changed) + " lets a call of " + cluster.name(admitted.from) + " in, although " + why;
  }
  return {};
}

Violation expired_is_refused(const Sidecars& cluster, NodeId changed) {
  for (const Admitted& admitted : cluster.told<Admitted>()) {
    const auto* certificate = admitted.certificate.as<Certificate>();
    if (certificate == nullptr || cluster.clock(changed) <= certificate->not_after) continue;
    return cluster.name(changed) + " lets a call of " + cluster.name(admitted.from) + " in, whose certificate ended at " +
           to_text(certificate->not_after);
  }
  return {};
}

Violation mirror_is_unseen(const Sidecars& cluster, NodeId changed) {
  for (const balancer::Deed& deed : cluster.told<balancer::Deed>()) {
    if (deed.did != balancer::Did::ended || !deed.plain) continue;
    const std::string& name = cluster.node(changed).upstreams.at(deed.router).cluster;
    if (name.ends_with(kMirror)) return cluster.name(changed) + " gives " + cluster.name(deed.tag.caller) + " an answer of " + name;
  }
  return {};
}

Violation configuration_converges(const Sidecars& cluster, NodeId) {
  for (const NodeId id : cluster.members()) {
    const Sidecar& node = cluster.node(id);
    const auto* control = node.dialled == 0 ? nullptr : cluster.other<Control>(node.control);
    if (control == nullptr || control->version == 0 || !cluster.in_touch(id, node.control)) continue;
    if (node.accepted.rejected == control->version) continue;
    for (const std::uint32_t version : node.accepted.versions) {
      if (version == control->version) continue;
      return cluster.name(id) + " has version " + std::to_string(version) + ", and " + cluster.name(node.control) + " has " +
             std::to_string(control->version);
    }
  }
  return {};
}

Violation OutageStopsNoTraffic::operator()(const Sidecars& cluster, NodeId changed) {
  for (const News& news : cluster.told<News>()) {
    bool& served = served_.of(cluster, changed);
    served = served || news.change == Change::serves;
    if (served && news.change == Change::holds)
      return cluster.name(changed) + " holds a message, although it was configured and has not restarted";
  }
  return {};
}

// A clock that is far from the control plane's sees certificates end at the wrong time.
void CertificatesRotate::look_around(const Sidecars& cluster) {
  next_look_ = cluster.now() + 100_ms;
  for (const NodeId id : cluster.members()) {
    const Sidecar& node = cluster.node(id);
    const auto* certificate = node.certificate.as<Certificate>();
    bool sound = certificate != nullptr;
    for (const NodeId replica : cluster.members(node.config.control)) {
      const Duration skew = std::max(cluster.clock(id) - cluster.clock(replica), cluster.clock(replica) - cluster.clock(id));
      sound = sound && cluster.in_touch(id, replica) && skew < (certificate->not_after - certificate->issued) / 8;
    }
    if (!sound) troubled_[id] = cluster.now();
  }
}

// If nothing was wrong for a whole lifetime, the certificate is from that time, and its second half was enough to renew it.
Violation CertificatesRotate::operator()(const Sidecars& cluster, NodeId changed) {
  if (cluster.now() >= next_look_) look_around(cluster);
  for (const News& news : cluster.told<News>()) {
    if (news.change != Change::expired) continue;
    const Sidecar& node = cluster.node(changed);
    const Certificate& certificate = *node.certificate.as<Certificate>();
    const Duration lifetime = certificate.not_after - certificate.issued;
    if (cluster.now() - troubled_[changed] < lifetime || lifetime / 8 < node.config.keepalive) continue;
    return "the certificate of " + cluster.name(changed) + " ended at " + to_text(certificate.not_after) +
           ", although the control plane could be reached all its life";
  }
  return {};
}

}  // namespace protocols::mesh
