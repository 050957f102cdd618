// The faults `fire`, `deliver` and `drop`, which decide about a timer that is set or a message in flight.
#pragma once

#include <span>

#include "sim/engine/fault_book.hpp"
#include "sim/engine/stage.hpp"

namespace sim {

/// Takes one event of each of these nodes, or of a node within its process: of those that match, the one that is due first.
/// `planned.others` has the senders that count, if the fault names any.
void take_events(Stage& stage, InjectedFault& planned, std::span<const NodeId> nodes);

}  // namespace sim
