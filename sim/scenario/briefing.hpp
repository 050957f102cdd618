// What a node that runs a program learns of its scenario before it starts.
#pragma once

#include "sim/scenario/scenario.hpp"

namespace sim {

/// Hands it the Schedule and the Roster, if its protocol runs programs. It needs no handler for either.
void brief(NodeBox& node, const check::SystemInfo& protocol, const Scenario& scenario);

}  // namespace sim
