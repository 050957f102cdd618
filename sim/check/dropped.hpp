// What a client with an open loop tells when a request is due and it has no room for it.
#pragma once

#include "sim/core/describe.hpp"

namespace sim::check {

/// The request is in no history, but its user was not served: it counts as failed.
struct RequestDropped {
  SIM_DESCRIBE(RequestDropped)
};

}  // namespace sim::check
