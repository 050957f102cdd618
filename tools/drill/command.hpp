// simulate drill.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

/// The arguments of `drill`.
struct DrillOptions : RunCall {
  std::vector<std::string> trials;  ///< empty: all
  std::uint64_t runs = 6;           ///< of each trial
  unsigned jobs = 0;                ///< number of threads; 0: one per processor
  std::string junit;                ///< where to write JUnit XML; empty: nowhere
  bool json = false;
};

extern "C" Exit drill_manifests(const DrillOptions& options, const Registry& registry);

}  // namespace sim::cli
