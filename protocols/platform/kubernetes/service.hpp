// Services, and the pods behind them.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "protocols/platform/kubernetes/pod.hpp"

namespace protocols::kubernetes {

struct Service {
  Meta meta;
  Labels selector;  ///< empty: it has no endpoints
  bool headless = false;
  bool publish_not_ready = false;
  bool client_affinity = false;  ///< sessionAffinity: ClientIP
  bool local = false;            ///< internalTrafficPolicy: Local
  SIM_DESCRIBE(Service, meta, selector, headless, publish_not_ready, client_affinity, local)
};

struct Endpoint {
  NodeId address{};
  std::string node;
  Frozen<Labels> labels;
  bool terminating = false;  ///< it serves only if no other does
  SIM_DESCRIBE(Endpoint, address, node, labels, terminating)
};

/// Up to 100 of the pods that serve a Service, which is its owner.
struct EndpointSlice {
  Meta meta;
  std::map<std::uint64_t, Endpoint> endpoints;  ///< by the uid of the pod
  SIM_DESCRIBE(EndpointSlice, meta, endpoints)
};

}  // namespace protocols::kubernetes
