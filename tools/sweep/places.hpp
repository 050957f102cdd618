// The places at which a crash could fall in the seeds of a sweep, and those at which one has (sim/engine/delegated.hpp).
#pragma once

#include "sim/check/caveats.hpp"
#include "sim/shrink/tally.hpp"

namespace sim::cli {

/// Without those that name places.
std::vector<explore::MarkTally> plain_marks(const explore::Tally& tally);
/// Empty if there are no places. `verbose` lists them.
std::string places_text(const explore::Tally& tally, bool verbose);
/// For each place: its "name", and in how many seeds it was "reached" and "hit".
Value::List places_json(const explore::Tally& tally);
/// The calls that faults name, and that they have met in no seed.
check::Caveats unreached_calls(const Scenario& scenario, const explore::Tally& tally);

}  // namespace sim::cli
