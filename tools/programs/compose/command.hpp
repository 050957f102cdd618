// simulate test.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/sweep/options.hpp"

namespace sim::cli {

/// The arguments of `test`.
struct TestOptions {
  std::vector<std::string> files{};    ///< empty: those that Compose would take in this folder
  std::vector<std::string> run{};      ///< SERVICE=LINE
  std::vector<std::string> without{};  ///< services
  std::string exit_code_from{};        ///< a service; empty: none
  std::string test_at{};               ///< when that starts; empty: after the faults
  bool dry_run = false;
  SweepOptions sweep{
      .program = {}, .path = {}, .seeds = "1..20", .sets = {}, .time_limit = {}, .out = "faultline-test", .after = {}};
  std::string date{};                   ///< of the nodes' clocks; empty: today
  std::vector<std::string> requests{};  ///< SERVICE=REQUEST
  std::vector<std::string> promises{};  ///< MEASURE<BOUND
  bool no_traffic = false;
  std::vector<std::string> env_files{};  ///< empty: .env
  bool shell_env = false;
  std::vector<std::string> images{};    ///< SERVICE=FILE
  std::vector<std::string> profiles{};  ///< empty: those of COMPOSE_PROFILES
  bool pull = false;
  bool crash_first_start = false;
  std::string test_timeout = "30s";
  bool no_nemesis = false;
  bool no_round = false;
  std::string patience{};  ///< empty: the default
  bool store_packets = false;
  std::vector<std::string> without_faults{};  ///< classes
  std::vector<std::string> only_faults{};
};

extern "C" Exit test_compose(const TestOptions& options, const Registry& registry);

}  // namespace sim::cli
