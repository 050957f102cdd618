// Migration: turns what earlier releases have stored into today's documents. No other code knows their forms.
#pragma once

#include <string>

#include "sim/core/value.hpp"

namespace sim::migration {

/// For a scenario, also one in a bundle or a link. One of today stays as it is, and so does a mistake.
void upgrade_scenario(Value& scenario);

/// For the fields of a scenario file that say how manifests become a scenario, and that the loader never sees.
void upgrade_manifest_fields(Value& scenario);

/// For the first line of a trace.
void upgrade_trace_header(Value& header);

/// FaultRecord::action, for a line of a trace that has only these words.
std::string action_of_fault(const std::string& words);

}  // namespace sim::migration
