// Internal to sim/scenario.
#pragma once

#include "sim/scenario/reading.hpp"

namespace sim::reading {

/// The member "promises". The systems and the duration must have been read.
void read_promises(const Value& value, Scenario& scenario, Errors& errors);

}  // namespace sim::reading
