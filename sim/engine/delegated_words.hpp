// The marks and notes by which sweeps and the viewer know what delegated faults have done (delegated.hpp).
#pragma once

#include <string>
#include <string_view>

namespace sim::delegated {

/// A fault has met the call that its "at_call" names.
inline std::string strike_mark(const std::string& call) { return "fault at " + call; }

/// A note with one of these prefixes names bytes or a name that a disk has lost.
inline constexpr std::string_view kLostByPower = "the power loss took ";
inline constexpr std::string_view kLostBySync = "a failed sync took ";

}  // namespace sim::delegated
