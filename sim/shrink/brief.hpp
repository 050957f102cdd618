// Brief: a search for one decisive event with about a hundred futures, where a quick one tries thousands.
//
// It draws no curve. It goes back from the violation in growing steps, because futures are short there, until the risk is low. Then
// it bisects. Each moment gets futures only until it is clear on which side it lies. That can err, so the event is only a
// candidate: futures with other random choices must confirm the rise, by the same test as in the full search.
//
// So the event that it names does raise the risk. But another one may raise it more, and a small rise is missed.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/shrink/risks.hpp"

namespace sim::explore {

/// Writes at most one turn into `out`, which must be where `risks` counts its futures. While the futures so far have fewer than
/// `spare` events, it looks for a greater rise, and measures more exactly. It exceeds them for a first answer, unless `out` has a
/// fault that explains the failure. False: there is no turn, and the risk at the start may be `too_often` percent or more.
bool answer_briefly(Risks risks, std::uint64_t too_often, std::uint64_t spare, Reasons& out);

/// The last fault before which few calm futures fail, if it raises their risk. `onsets` are the events at which faults begin.
std::optional<Turn> fault_briefly(Risks risks, const std::vector<std::uint64_t>& onsets, std::uint64_t spare, const Reasons& spent);

}  // namespace sim::explore
