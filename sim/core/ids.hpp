// Strong identifiers: small integers that cannot be mixed up with each other.
#pragma once

#include <cstdint>

#include "sim/core/standard.hpp"

namespace sim {

/// A node of the world. Every server, client and service is a node. Numbers start at 0, in the order of the scenario; nodes that
/// start later get higher numbers. A number is never used again.
enum class NodeId : std::uint32_t {};

/// A host of the world: the machine that nodes run on.
enum class HostId : std::uint32_t {};

/// The number of an event in its run. The first event is 1. 0 means "none": before the first event.
enum class EventId : std::uint64_t {};

/// The plain number, for indexing and printing.
constexpr std::uint32_t index(NodeId id) { return static_cast<std::uint32_t>(id); }
constexpr std::uint32_t index(HostId id) { return static_cast<std::uint32_t>(id); }
constexpr std::uint64_t index(EventId id) { return static_cast<std::uint64_t>(id); }

}  // namespace sim
