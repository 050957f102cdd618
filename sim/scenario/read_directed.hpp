// Reads the members of a fault that name messages, timers and roles.
#pragma once

#include "sim/scenario/reading.hpp"

namespace sim::reading {

/// Sets the pattern and the cue of a fault whose kind and target are read.
void read_directed(const Object& object, const Scenario& scenario, PlannedFault& planned);

}  // namespace sim::reading
