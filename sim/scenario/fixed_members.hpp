// Fixed members: the protocols of the catalogue that cannot take the fault `spawn`.
#pragma once

#include <string_view>

#include "sim/scenario/scenario.hpp"

namespace sim {

/// Whether the protocol takes its members from the start of the run for good: for its quorums, its ring, or its replicated log. A
/// new node would break its claims without any bug. False for a protocol from outside the catalogue.
bool has_fixed_members(const check::SystemInfo& protocol);

/// The end of the sentence that refuses `spawn` for such a protocol.
inline constexpr std::string_view kFixedMembers = " cannot take spawn, because its members are fixed";

/// As load_scenario(), for the scenario of a stored run. That run has happened, so it accepts what is only refused to protect an
/// author from a mistake: such a `spawn`, names that match nothing, and a nemesis without time for a fault.
Loaded load_stored_scenario(const Value& document, const Registry& registry);

}  // namespace sim
