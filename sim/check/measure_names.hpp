// Measures that runs and reports treat in a special way.
#pragma once

#include <string_view>

namespace sim::check {

/// A measure of this name is a list of texts, which reports print with the scenario's remarks.
inline constexpr std::string_view kRemarks = "remarks";

}  // namespace sim::check
