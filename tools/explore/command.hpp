// simulate explore.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `explore`.
struct ExploreOptions {
  std::string program;  ///< the name with which the program was called
  std::string path;
  std::vector<std::string> sets;
  std::map<std::string, std::string> bounds;  ///< by name: a number, "any", or empty for the scenario's
  std::uint64_t seed = 1;
  std::string time_limit = "10min";
  std::uint64_t memory = std::uint64_t{4} << 30U;
  unsigned jobs = 0;  ///< 0: one per processor
  std::string bundle = "counterexample.json";
  bool json = false;
};

extern "C" Exit explore_states(const ExploreOptions& options, const Registry& registry);

}  // namespace sim::cli
