// simulate run.
#pragma once

#include <cstdint>
#include <string>

#include "sim/scenario/registry.hpp"
#include "sim/scenario/scenario.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

/// The arguments of `run`.
struct RunOptions : RunCall {
  std::string trace;    ///< where to write the trace; empty: nowhere
  std::string history;  ///< where to write the history
  std::string bundle;   ///< where to write the bundle
  std::string junit;    ///< where to write the report as JUnit XML
  bool verify = false;
  bool as_expected = false;  ///< the exit code tells whether the scenario's expectation is met
  bool json = false;
  bool verbose = false;
};

Exit run_scenario(const RunOptions& options, const Registry& registry);
/// `--verify`: runs the seed twice, and compares event by event.
extern "C" Exit verify_run(const Scenario& scenario, std::uint64_t seed);

}  // namespace sim::cli
