// simulate soak.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `soak`.
struct SoakOptions {
  std::vector<std::string> paths;  ///< scenarios, and folders of them; empty: the stock scenarios that must hold
  std::string out = "soak";        ///< the folder for bundles, and for the next seed of each scenario
  std::string time_limit = "60min";
  std::optional<std::uint64_t> from;  ///< the first seed; default: after those of the last soak
  unsigned jobs = 0;                  ///< number of threads; 0: one per processor
  bool vary = false;                  ///< each run halves or doubles one quantity of its scenario
  std::optional<std::uint64_t> runs;  ///< with `vary`: of each scenario; default: until the time is over
  std::string program = "simulate";   ///< the name with which the program was called
};

extern "C" Exit soak_scenarios(const SoakOptions& options, const Registry& registry);

}  // namespace sim::cli
