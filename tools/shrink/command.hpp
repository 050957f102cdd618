// simulate shrink.
#pragma once

#include <cstdint>
#include <string>

#include "sim/scenario/registry.hpp"
#include "sim/shrink/shrink.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `shrink`.
struct ShrinkArguments {
  std::string program;  ///< the name with which the program was called, for the line that replays the result
  std::string path;
  std::string out;         ///< output file; empty: next to the bundle
  std::uint64_t runs = 0;  ///< maximum number of runs
  std::string time_limit;  ///< a duration in wall-clock time; empty: no limit
  bool json = false;
  bool any_cause = false;
  bool keep_nodes = false;
  bool keep_seed = false;
  unsigned jobs = 0;  ///< of the search for the decisive event; 0: one for each core
};

extern "C" Exit shrink_bundle(const ShrinkArguments& arguments, const Registry& registry);
/// How large a run is, for JSON.
Value size_json(const RunSize& size);

}  // namespace sim::cli
