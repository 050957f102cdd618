// Checks what the settings of a system say about the rest of the scenario: nodes, zones, endpoints, and the processes it starts.
#pragma once

#include "sim/scenario/reading.hpp"

namespace sim::reading {

/// A wrong name would show as a violated claim, and look like a bug. The rest of the scenario must be complete.
/// A stored run is exempt: a release has run it, and what it stored opens.
void check_references(const Scenario& scenario, Errors& errors);

}  // namespace sim::reading
