// What the reference judge asks of the nodes' state. It reads their members, and uses no claim.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/engine/world.hpp"

namespace tests::recovery {

/// Empty: the answer is yes. Otherwise what is wrong.
using Defect = std::optional<std::string>;
/// Copies of one world, the oldest first.
using Samples = std::span<const sim::World>;

/// Has each server applied what was committed at first, and could a leader commit at some time?
Defect logs_are_applied(Samples samples);
/// Have the sagas ended that ran at first, and has each service released what it held for them?
Defect sagas_end(Samples samples);
/// At some time, has each member of SWIM taken each working member for alive, and each crashed one for dead?
Defect members_are_known(Samples samples);
/// Are the replicas of gossip, Dynamo and the CRDTs equal at all times?
Defect replicas_are_equal(Samples samples);
/// Does Dynamo keep no hint for a host that works?
Defect hints_are_delivered(const sim::World& world);

enum class Breakers : std::uint8_t { closed, open_for_good, flapping };
/// Is each breaker of each service closed at all times, or is one never?
Breakers state_of_breakers(Samples samples);

}  // namespace tests::recovery
