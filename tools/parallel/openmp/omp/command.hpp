// simulate omp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `omp`, as they were written.
struct OmpOptions {
  std::string simulate;  ///< the name with which this program was called
  std::string program;
  std::vector<std::string> arguments;
  std::uint32_t threads = 0;  ///< 0: OMP_NUM_THREADS, or else the seed, chooses
  std::uint64_t seed = 1;
  std::string seeds;  ///< empty: only `seed`
  std::string runtime = "libgomp";
  std::string schedule;
  std::vector<std::string> slow;
  std::string access_cost = "1ns";
  std::string block_cost = "1ns";
  std::string chunk_cost = "50ns";
  std::string cpu_limit = "30s";
  std::string trace;
  bool chunks = false;
  bool json = false;
  std::vector<std::string> suppress;
  bool first_race = false;
  bool outputs_may_differ = false;
  unsigned jobs = 0;  ///< how many seeds run at a time; 0: it was not given
};

extern "C" Exit run_openmp(const OmpOptions& options);

}  // namespace sim::cli
