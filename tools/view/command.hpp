// simulate view.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The arguments of `view`.
struct ViewArguments {
  std::string path;                   ///< a scenario, a bundle, a trace, or a folder of scenarios; empty: the project's scenarios
  std::optional<std::uint64_t> seed;  ///< of a scenario; default: 1
  std::vector<std::string> sets;      ///< of a scenario
  std::string beside;                 ///< another run to compare with; empty: none
  std::string screenshot;             ///< file for a picture of the window; empty: the window opens
  std::string size = "1280x800";
  std::string at;  ///< the selected event: a time, an event's number, or "violation"
  std::string zoom;
  std::string panel;
  std::string node;
  std::string find;
  std::string lanes;
  std::string actor;
  std::string fork;
  std::string scale = "time";
  bool light = false;
  bool past = false;
  bool keys = false;
  bool stored = false;  ///< of a bundle: its stored run, without running anything
  bool today = false;   ///< of a bundle: the run of today's code
  std::vector<std::string> curves;
  std::string follow{};
  bool why = false;
  bool scale_given = false;  ///< false: a short run that is illegible over time gets the scale of events
  std::string diagram{};     ///< file for a picture of the diagram alone
  std::string caption{};     ///< a number, or "all"
  std::optional<int> letters{};
};

extern "C" Exit view_run(const ViewArguments& arguments, const Registry& registry);

}  // namespace sim::cli
