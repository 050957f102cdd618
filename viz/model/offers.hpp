// Offers: the order of the picker's list.
#pragma once

#include <string_view>
#include <vector>

#include "viz/model/door.hpp"

namespace viz {

/// The indices of the offers that contain `filter`. Those of a system of that name come first. Then directed scenarios come before
/// labs, those before the rest by system, and planted bugs last.
std::vector<std::size_t> matching_offers(const std::vector<Offer>& offers, std::string_view filter);

}  // namespace viz
