// Evidence: what a violation says about its run, for those who tell its story.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/run.hpp"
#include "sim/trace/timeline.hpp"

namespace sim {

/// With the numbers of the run's events. `run` has had these events; it need not have judged them.
std::vector<Timeline::Conflict> conflicts_of(const Run& run, const ClaimReport& violation);

/// Its message without the quotation of a log, whose lines a story has in their places.
std::string summary_of(const ClaimReport& violation);

}  // namespace sim
