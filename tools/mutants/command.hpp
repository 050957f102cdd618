// simulate mutants.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `mutants`.
struct MutantsOptions {
  std::string program;             ///< as in RunOptions
  std::vector<std::string> paths;  ///< scenario files, and folders of them
  std::uint64_t ranges = 0;        ///< number of hunts per mutant; 0: 20, or 3 with `check`
  std::uint64_t limit = 1000;      ///< maximum number of seeds in a hunt
  unsigned jobs = 0;               ///< number of threads; 0: one per processor
  std::string table;               ///< a page whose table is written again; with `check`, it is only compared
  bool check = false;
  bool shrink = false;      ///< also shrink one failing run of each mutant
  bool why = false;         ///< also find the decisive event of one failing run of each mutant
  std::string keep;         ///< with `shrink`: folder for the smallest run of each mutant, as bundles; empty: none
  std::string time_limit;   ///< with `shrink`: wall-clock time for each mutant; empty: no limit
  std::string correct;      ///< "A..B": runs these seeds of each scenario without its mutant, and does not hunt
  std::uint64_t renew = 0;  ///< with `keep`: leaves out scenarios whose kept run shows the bug within so many events; 0: none
  bool json = false;
};

extern "C" Exit hunt_mutants(const MutantsOptions& options, const Registry& registry);
/// `--correct`: runs every scenario without its mutant, with many seeds.
Exit run_correct(const MutantsOptions& options, const Registry& registry);

}  // namespace sim::cli
