// A machine (machine/machine.hpp) as a guest, so that a Journal can keep it as a value.
#pragma once

#include "tools/programs/guest/guest.hpp"

namespace sim::servers {

/// The input of its steps are orders, and each of their lines in `out` is an event (guest/orders.hpp).
std::unique_ptr<guest::Guest> start_machine(const guest::Command& command, std::uint64_t seed);

}  // namespace sim::servers
