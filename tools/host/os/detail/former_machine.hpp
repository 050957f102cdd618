// FormerMachine: the machine on which a release up to 0.4 has stored a run of real programs.
#pragma once

#include "sim/core/describe.hpp"

namespace sim::cli {

/// Those releases show programs the real processor and the kernel's own addresses, and each cpuid that traps counts towards a
/// thread's slice. Their runs repeat only under the same rules.
struct FormerMachine {
  bool trapped_cpuid = false;
  bool trapped_counter = false;
  SIM_DESCRIBE(FormerMachine, trapped_cpuid, trapped_counter)
};

}  // namespace sim::cli
