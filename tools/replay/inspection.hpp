// `replay --exec` and `--core`. The protocol `servers` does the work, and leaves the results among the files of its nodes.
#pragma once

#include "sim/scenario/scenario.hpp"
#include "tools/replay/command.hpp"

namespace sim::cli {

/// Before the run. False: the options do not fit the scenario, which it has said.
bool ask_for_inspection(const Scenario& scenario, const ReplayOptions& options);
/// By node: its "output" and its "cores".
Value inspected_in(const std::string& folder);
std::string inspected_text(const Value& inspected, const ReplayOptions& options);

}  // namespace sim::cli
