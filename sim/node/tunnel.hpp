// Tunnel: an envelope between two proxies. Faults that name a message look into it.
#pragma once

#include "sim/node/interception.hpp"

// Releases have it in this namespace.
namespace protocols::balancer {

/// A message between two sidecars, with the certificate of the sending one.
struct Tunnel {
  sim::Payload certificate;
  sim::Intercepted message;
  SIM_DESCRIBE(Tunnel, certificate, message)
};

}  // namespace protocols::balancer
