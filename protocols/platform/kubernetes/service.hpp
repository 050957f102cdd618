// Services, and the pods behind them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/platform/kubernetes/pod.hpp"

namespace protocols::kubernetes {

/// By the convention of charts and of Prometheus, such a port is for monitoring and not for the application's callers.
inline bool is_for_metrics(std::string_view port_name) { return port_name.find("metrics") != std::string_view::npos; }

struct ServicePort {
  std::string name{};
  std::int32_t number = 0;
  Transport protocol{};
  PortRef target{};
  SIM_DESCRIBE(ServicePort, name, number, protocol, target)

  bool for_metrics() const { return is_for_metrics(name) || is_for_metrics(target.name); }
};

struct Service {
  Meta meta;
  Labels selector;  ///< empty: it has no endpoints
  bool headless = false;
  bool publish_not_ready = false;
  bool client_affinity = false;  ///< sessionAffinity: ClientIP
  bool local = false;            ///< internalTrafficPolicy: Local
  Unhashed<std::vector<ServicePort>> ports{};
  SIM_DESCRIBE(Service, meta, selector, headless, publish_not_ready, client_affinity, local, ports)

  /// The port that requests use, unless a route names another: the first, with those for metrics last and TCP before the other
  /// protocols. Nullptr: it has no ports.
  const ServicePort* main_port() const;
  /// The TCP port of this number, as a route names it. Nullptr: it has none.
  const ServicePort* port(std::int32_t number) const;
  bool selects(const std::string& space, const Labels& labels) const;
};

/// Where a port of a Service leads in a pod.
struct PortTarget {
  ContainerPlace container;
  std::int32_t number = 0;  ///< 0: it is not known
  bool declared = false;    ///< false: no container declares it, which is legal, and `container` is a presumption
};

/// Empty: its targetPort is a name that no container or sidecar declares with its protocol.
std::optional<PortTarget> target_of(const ServicePort& port, const PodSpec& spec);
/// The same for the main port. Empty: requests to the Service do not reach such a pod. The callers of a headless Service connect to
/// the pods themselves, so it always has a target.
std::optional<PortTarget> target_of(const Service& service, const PodSpec& spec);

struct Endpoint {
  static constexpr std::int32_t kMainPort = 0;  ///< stands for Service::main_port()

  NodeId address{};
  std::string node;
  Frozen<Labels> labels;
  bool terminating = false;  ///< it serves only if no other does
  /// The ports of the Service that do not lead to `address`, but to another container or nowhere.
  Unhashed<std::map<std::int32_t, std::optional<NodeId>>> diverted{};
  SIM_DESCRIBE(Endpoint, address, node, labels, terminating, diverted)

  std::optional<NodeId> address_for(std::int32_t port) const {
    const auto found = diverted->find(port);
    return found == diverted->end() ? address : found->second;
  }
};

/// Up to 100 of the pods that serve a Service, which is its owner.
struct EndpointSlice {
  Meta meta;
  std::map<std::uint64_t, Endpoint> endpoints;  ///< by the uid of the pod
  SIM_DESCRIBE(EndpointSlice, meta, endpoints)
};

}  // namespace protocols::kubernetes
