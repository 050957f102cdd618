// Unmatched: the faults whose cue never came, or whose message or timer was never there.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "sim/check/caveats.hpp"
#include "sim/fault/plan.hpp"

namespace sim {

/// In how many runs a mark was reached.
using RunsWithMark = std::function<std::uint64_t(const std::string& mark)>;

/// Those of so many runs, up to `end`. A fault that comes at random times is named only if it matched in none of them.
check::Caveats unmatched_faults(const FaultPlan& plan, Time end, std::uint64_t runs, const RunsWithMark& runs_with);

}  // namespace sim
