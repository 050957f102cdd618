// Clients that no system could serve, because of the scenario itself. clients.progress does not judge them.
#pragma once

#include <set>
#include <string>

#include "sim/engine/world.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

struct HopelessClients {
  std::set<NodeId> clients{};
  std::string why{};  ///< about one of them. Empty if there are none, or if the scenario only cuts some off on purpose
};

/// It may repeat the run, so ask only if a client has waited without success.
HopelessClients hopeless_clients(const Scenario& scenario, const World& world, Time quiet);

}  // namespace sim
