// Variations: a scenario with one of its rates, sizes, service times or durations halved or doubled.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace sim::cli {

struct Variation {
  std::string set;      ///< for `--set`: "clients.0.think=50ms"
  bool easier = false;  ///< it only takes load away, or makes the run longer
};

/// Two for each quantity that the scenario states, and for the defaults of its network, disks and clients. A count of 1 has no
/// half.
std::vector<Variation> variations_of(const Scenario& scenario);

}  // namespace sim::cli
