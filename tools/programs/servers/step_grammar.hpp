// What the "steps" of a client of real servers can say.
#pragma once

#include "sim/check/steps.hpp"
#include "tools/programs/servers/operations.hpp"

namespace sim::servers {

/// Not for Load::script, which has no operations.
check::StepGrammar step_grammar_of(Load load, check::WorkloadKind kind);

}  // namespace sim::servers
