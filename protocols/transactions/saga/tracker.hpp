// Lets the viewer follow one order.
#pragma once

#include "sim/check/tracker.hpp"

namespace protocols::saga {

const sim::check::Tracking& order_tracking();

/// "order c2.7" for the seventh order of c2, because the number that a stock client chooses has 13 digits.
std::string order_name(const sim::Directory& directory, std::uint64_t order);

}  // namespace protocols::saga
