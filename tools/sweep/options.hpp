// What a sweep is asked to do.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace sim::cli {

/// The arguments of `sweep`.
struct SweepOptions {
  std::string program;  ///< as in RunCall
  std::string path;
  std::string seeds = "1..1000";  ///< "A..B", both included, or one seed
  std::vector<std::string> sets;
  unsigned jobs = 0;             ///< number of threads; 0: one per processor
  std::uint64_t stop_after = 0;  ///< number of failures after which it ends; 0: no limit
  std::string time_limit;        ///< wall-clock time, for example "30s"; empty: no limit
  std::string out;               ///< a folder for bundles; empty: none are written
  std::string after;             ///< a bundle whose failure may be fixed; empty: none
  bool as_expected = false;      ///< as in RunCall
  bool json = false;
  bool verbose = false;
  bool seeds_given = false;      ///< `seeds` counts also with `after`, which otherwise chooses them
  std::string junit{};           ///< a file for the report as JUnit XML; empty: none
  std::string baseline{};        ///< a file of known failures; empty: none
  std::string write_baseline{};  ///< the same, to be written
};

}  // namespace sim::cli
