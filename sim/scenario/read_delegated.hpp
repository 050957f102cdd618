// Reads what is special about the faults that only real servers carry out. Internal to sim/scenario.
#pragma once

#include "sim/scenario/reading.hpp"

namespace sim::reading {

/// The rest of the fault is read already.
void read_delegated(const Object& object, const Scenario& scenario, PlannedFault& planned);

}  // namespace sim::reading
