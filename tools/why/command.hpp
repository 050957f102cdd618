// simulate why.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `why`.
struct WhyOptions {
  std::string path;
  std::uint64_t events = 0;  ///< maximum number of events in all continuations
  unsigned jobs = 0;         ///< number of threads; 0: one per processor
  std::string time_limit;    ///< a duration in wall-clock time; empty: no limit
  bool json = false;
  std::optional<std::uint64_t> seed{};  ///< with it, `path` is a scenario
  std::vector<std::string> sets{};      ///< changes of that scenario
};

extern "C" Exit explain_failure(const WhyOptions& options, const Registry& registry);

}  // namespace sim::cli
