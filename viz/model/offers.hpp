// Offers: the order of the picker's list.
#pragma once

#include <string_view>
#include <vector>

#include "viz/model/door.hpp"

namespace viz {

/// Whether a scenario leaves all that happens to the user: it says `"clients": []` and `"faults": []`, and has no nemesis.
bool is_to_play(const sim::Value& scenario);

/// The indices of the offers that contain `filter`. Those of a system of that name come first. Then the order is: clusters to play
/// with, directed scenarios, labs, the rest by system, and planted bugs.
std::vector<std::size_t> matching_offers(const std::vector<Offer>& offers, std::string_view filter);

}  // namespace viz
