// The limits of the claims about the progress of clients.
#pragma once

#include "sim/check/caveats.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

/// A protocol's claim `clients-served` does not judge clients whose requests pass a proxy. Adds a caveat for each such group.
void add_clients_behind_proxies(const Scenario& scenario, check::Caveats& caveats);

}  // namespace sim
