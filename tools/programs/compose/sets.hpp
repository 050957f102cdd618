// Changes of a plan's scenario, in the form of `--set`.
#pragma once

#include <string>
#include <vector>

#include "tools/programs/compose/plan.hpp"

namespace sim::servers::compose {

/// An assignment to a setting of that service. A name may have dots.
std::string setting(const Plan& plan, const PlannedService& service, const std::string& assignment);
/// `sets`, and those for a run without the nemesis.
std::vector<std::string> without_faults(const Plan& plan, std::vector<std::string> sets);
/// So that the services meet a real first start of their databases.
std::vector<std::string> fresh_disks(const Plan& plan);

}  // namespace sim::servers::compose
