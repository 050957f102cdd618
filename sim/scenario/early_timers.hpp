// What the fault `fire` means for a verdict: a node whose timer fires early cannot keep the times of its settings.
#pragma once

#include <string>

#include "sim/check/caveats.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

/// Whether a run leaves out this claim, whose full name is `name`, for that reason.
bool is_waived(const Scenario& scenario, const check::SystemInfo& protocol, const check::ClaimInfo& claim, const std::string& name);

void add_early_timers(const Scenario& scenario, check::Caveats& caveats);

}  // namespace sim
