// The mark by which a sweep knows that a fault has met the call that its "at_call" names.
#pragma once

#include <string>

namespace sim::delegated {

inline std::string strike_mark(const std::string& call) { return "fault at " + call; }

}  // namespace sim::delegated
