// Patience: clients whose defaults are too tight for the service that they call.
//
// The defaults suit a store that answers in milliseconds. A client of a service drops the answer to an attempt that has timed out,
// so a healthy service that is slower looks dead to it.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace sim::cli {

/// A sentence for each such group, which names the settings. It is an estimate from the scenario, without queues and faults.
std::vector<std::string> impatient_clients(const Scenario& scenario);

}  // namespace sim::cli
