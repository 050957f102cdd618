// Judges a scenario's own promises at the end of a run. Internal to sim/scenario.
#pragma once

#include <span>

#include "sim/scenario/run.hpp"

namespace sim {

/// `requests` are those to the promise's subject, in the order of their ends.
ClaimReport judge_requests(const Promise& promise, std::span<const SeenRequest> requests);
/// For a promise that is kept: adds a caveat if requests that are still open could break it.
void add_open_requests(const Promise& promise, std::span<const SeenRequest> requests, check::Caveats& caveats);
/// `values` are those of the promise's parts. Each point of a series is judged.
ClaimReport judge_measure(const Promise& promise, std::span<const Value> values);

}  // namespace sim
