// Tunnel: an envelope between two proxies. Faults that name a message look into it.
#pragma once

#include "sim/node/interception.hpp"

namespace sim::proxy {

/// A message between two sidecars, with the certificate of the sending one.
struct Tunnel {
  Payload certificate;
  Intercepted message;
  SIM_DESCRIBE(Tunnel, certificate, message)
};

}  // namespace sim::proxy
