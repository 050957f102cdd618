// Runs that show when each service becomes ready, listens or ends.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/compose/plan.hpp"
#include "tools/sweep/options.hpp"

namespace sim::servers::compose {

/// For `--defaults 0.4`, in place of the survey. Starts the services, but not the test.
/// Nothing: the plan's scenario has a mistake, which is reported.
std::optional<Observed> observe_start(const Plan& plan, const cli::SweepOptions& sweep, std::uint64_t seed,
                                      const Registry& registry);

/// The services that it may have needed, if it runs when it starts after them. Otherwise none.
std::vector<std::string> started_too_late_for(const Plan& plan, const PlannedService& service, const ClaimReport& violation,
                                              cli::RunCall call, const Registry& registry);

}  // namespace sim::servers::compose
