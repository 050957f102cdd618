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
  bool all_runs = false;  ///< the user has given `runs`; otherwise it is a limit
  bool strict = false;    ///< warnings fail too
  /// Paths of files. Empty: there is none.
  std::string sarif{};
  std::string patch{};
  std::string baseline{};
  std::string write_baseline{};
};

extern "C" Exit drill_manifests(const DrillOptions& options, const Registry& registry);

}  // namespace sim::cli
