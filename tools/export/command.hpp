// simulate export.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `export`.
struct ExportArguments {
  std::string path;       ///< a trace, a bundle or a scenario
  std::string to;         ///< the format's name
  std::string out = "-";  ///< where to write it
  std::string from;       ///< times, for example "4.2s"; empty: the beginning and the end of the run
  std::string until;
  std::vector<std::string> nodes;     ///< names; empty: all
  std::optional<std::uint64_t> most;  ///< maximum number of events; 0: no limit; default: it depends on the format
  bool embed = false;                 ///< html: for a small frame in another page
  std::optional<std::uint64_t> seed;  ///< of a scenario; default: 1
  std::vector<std::string> sets;      ///< of a scenario
  bool stored = false;                ///< of a bundle: its stored run, without running anything
  bool today = false;                 ///< of a bundle: the run of today's code
};

extern "C" Exit export_run(const ExportArguments& arguments, const Registry& registry);

}  // namespace sim::cli
