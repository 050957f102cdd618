// Limit: why a run is undecided. A limit of Faultline is never a violation.
#pragma once

#include <cstdint>

#include "sim/core/describe.hpp"

namespace sim::verdicts {

enum class Limit : std::uint8_t {
  none,
  checker,        ///< a checker of histories has used up its budget, or cannot read the history
  overtime,       ///< a copy of the run has used up its events before a claim about time was decided
  nothing_owed,   ///< the faults or the settings have left a claim about time nothing to ask for
  not_simulated,  ///< a node has done what Faultline cannot simulate
  diverged,       ///< a program has made another step after the same inputs
  storm,          ///< messages multiply, or timers fire while no time passes
  interrupted,    ///< the run was stopped from outside, as by a signal
};
SIM_DESCRIBE_ENUM(Limit, none, checker, overtime, nothing_owed, not_simulated, diverged, storm, interrupted)

}  // namespace sim::verdicts
