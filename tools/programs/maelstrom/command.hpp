// simulate maelstrom.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `maelstrom test`. The defaults are Maelstrom's.
struct MaelstromOptions {
  std::string program;  ///< as in RunCall
  std::string bin;
  std::vector<std::string> args;
  std::string workload = "lin-kv";
  std::uint32_t node_count = 0;  ///< 0: `nodes`, or five
  std::vector<std::string> nodes;
  double time_limit = 60;
  double rate = 5;
  std::string concurrency = "1n";
  double latency = 0;
  std::string latency_dist = "constant";
  std::vector<std::string> nemesis;
  double nemesis_interval = 10;
  std::string topology = "grid";
  std::string availability;
  std::vector<std::string> consistency_models;
  std::uint32_t key_count = 0;  ///< 0: the workload's own
  std::uint32_t max_txn_length = 4;
  std::uint32_t max_writes_per_key = 16;
  bool log_stderr = false;
  bool log_net_send = false;
  bool log_net_recv = false;
  std::uint64_t test_count = 1;

  std::uint64_t seed = 1;
  std::string seeds;
  unsigned jobs = 0;
  std::vector<std::string> sets;
  std::vector<std::string> env;
  bool real_time = false;
  std::string out;  ///< empty: a new folder in store/
  bool json = false;
  std::vector<std::string> without{};
  std::string initial{};  ///< JSON; empty: null
  bool own_files = false;
};

extern "C" Exit maelstrom_test(const MaelstromOptions& options);
/// `maelstrom serve`: lists the tests in store/.
extern "C" Exit maelstrom_serve(const std::string& program);

}  // namespace sim::cli
