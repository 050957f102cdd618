// Replay: the moves of a search as a run of the engine.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "tools/explore/search.hpp"
#include "tools/explore/space.hpp"
#include "tools/explore/tracer.hpp"

namespace sim::states {

/// The moves of a path from the beginning, and then those of a step that violates the claim, if there is one. Empty: the code is no
/// function of the described state.
std::vector<Made> made_along(const Plan& plan, std::span<const Edge> path, const std::string* claim);

/// The moves as the engine takes them: it knows a message or a timer by its digest, and by its place among namesakes.
std::vector<search::Move> moves_of(const Plan& plan, std::span<const Made> made);

/// The run of these moves, with that claim alone. An empty one: with the claims that the search asks.
Counterexample run_of(const Plan& plan, std::span<const Made> made, const std::string& claim = {});

}  // namespace sim::states
