// The game day: the trials in which two things go wrong together, or in which a controller must do its part.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/manifests/staging.hpp"
#include "tools/manifests/trials.hpp"

namespace sim::manifests {

/// What follows the colon in each variant; "" for one without. None: the manifests give the trial no meaning.
std::vector<std::string> game_day_targets(const Staging& staging, Trial trial, bool asked_for);

/// Completes "The trial needs ...".
std::string_view game_day_need(Trial trial);

void stage_game_day(Staging& staging, Trial trial, const std::string& target);

}  // namespace sim::manifests
