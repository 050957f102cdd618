// simulate soak --vary.
#pragma once

#include <vector>

#include "tools/soak/soaked.hpp"

namespace sim::cli {

/// Gives each scenario one run in each round. The seed chooses the variation, so the result does not depend on `jobs`.
Exit soak_varied(std::vector<Soaked>& all, const SoakOptions& options, double seconds, unsigned jobs);

}  // namespace sim::cli
