// Measures that runs and reports treat in a special way.
#pragma once

#include <string>
#include <string_view>

namespace sim::check {

/// A measure of this name is a list of texts, which reports print with the scenario's remarks.
inline constexpr std::string_view kRemarks = "remarks";

inline constexpr std::string_view kOfAllNodes = ", as all nodes tell it";

/// The doc for an observer that is also called after each event at which a node of another group has told something. Use it for
/// what short-lived processes tell.
inline std::string of_all_nodes(std::string_view doc) { return std::string(doc).append(kOfAllNodes); }

}  // namespace sim::check
