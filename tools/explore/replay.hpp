// Replay: the moves of a search as a run of the engine.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "tools/explore/search.hpp"
#include "tools/explore/space.hpp"

namespace sim::states {

/// The moves as the engine takes them: it knows a message or a timer by its digest, and by its place among namesakes.
std::vector<search::Move> moves_of(const Plan& plan, std::span<const Made> made);

/// The run of these moves, with that claim alone. An empty one: with the claims that the search asks.
Counterexample run_of(const Plan& plan, std::span<const Made> made, const std::string& claim = {});

}  // namespace sim::states
