// The protocols `maelstrom` and `maelstrom-service`.
#pragma once

#include "sim/check/catalog.hpp"

namespace sim::maelstrom {

/// A step of a program takes about 100 us, and the start of one in Python 30 ms. An ordinary event takes 0.3 us.
inline constexpr check::Costs kCosts{.event = 300, .start = 100'000};

}  // namespace sim::maelstrom

extern "C" void faultline_add_maelstrom(sim::check::Catalog& catalog);
