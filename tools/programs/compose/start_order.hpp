// Runs that show when each service becomes ready, listens or ends.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/compose/plan.hpp"

namespace sim::servers::compose {

/// The services that it may have needed, if it runs when it starts after them. Otherwise none.
std::vector<std::string> started_too_late_for(const Plan& plan, const PlannedService& service, const ClaimReport& violation,
                                              cli::RunCall call, const Registry& registry);

}  // namespace sim::servers::compose
