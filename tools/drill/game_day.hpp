// The causes of what goes wrong in the trials of the game day.
#pragma once

#include <optional>
#include <vector>

#include "tools/drill/causes.hpp"

namespace sim::drill {

/// Each trial looks only for the fault that it is made to show, and leaves the others to the trials that have one trouble alone.
std::vector<Cause> game_day_causes(const Examination& exam, std::size_t workload);

/// The rule that the workload has no safeguard against in that trial, if the seed decides whether it shows.
std::optional<Rule> left_to_luck(manifests::Trial trial, const manifests::App& app, const manifests::Workload& workload);

/// has_ended() for any trial. Some stop while their trouble lasts, so that pods cannot be at rest.
bool has_ended_in(manifests::Trial trial, const Outcome& outcome, const manifests::Workload& workload);

}  // namespace sim::drill
