// The ready-made nemesis. Real servers get the mix of `simulate test`, and simulated systems the faults that they tolerate.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/scenario/tolerated_mix.hpp"

namespace sim::reading {

/// The member "nemesis" for which "default" stands. The systems, clients, hosts, times and faults of the scenario are read
/// already. Its document gets what goes with the nemesis: remarks, a swarm of settings and a core.
std::optional<Value> default_nemesis(Scenario& scenario, std::vector<Error>& errors);

/// Moves all faults of such a member that would begin sooner to that time.
void begin_no_earlier(Value& nemesis, Duration begin);

/// Adds a line to the "not checked" list of every report. It goes into the document too, so that a bundle has it.
void note_left_out(Scenario& scenario, const std::string& line);

/// The scenario's document, with "default" in place of its nemesis if that stands for exactly the same.
Value with_nemesis_by_name(const Scenario& scenario);

}  // namespace sim::reading
