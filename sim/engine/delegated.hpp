// Delegated faults: those that fall within a step of a node, such as a crash between two system calls.
//
// The engine plans them like any other, so a swarm or `shrink` can leave each one out. It keeps the active ones on the node's disk,
// where they outlast restarts. The node carries them out, and tells the engine when a trap has struck.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/engine/fault.hpp"
#include "sim/trace/disk_loss.hpp"

namespace sim::delegated {

struct NumberedFault {
  std::uint32_t number = 0;
  Fault fault{};
  SIM_DESCRIBE(NumberedFault, number, fault)
};

/// For Ctx::saved. A trap that has struck is no longer among them.
struct ActiveFaults {
  std::vector<NumberedFault> faults{};
  SIM_DESCRIBE(ActiveFaults, faults)
};

/// For Ctx::tell.
struct Strike {
  std::uint32_t fault = 0;
  std::string where{};  ///< "before rename of /node/a to /node/b"
  SIM_DESCRIBE(Strike, fault, where)
};

/// For Ctx::tell: what a fault has done, as a line for the report's list of faults.
struct Consequence {
  std::string text{};
  SIM_DESCRIBE(Consequence, text)
};

/// For Ctx::tell: while any node prepares its test, faults wait. Afterwards those begin whose end has not come.
struct Preparing {
  bool is_over = false;
  SIM_DESCRIBE(Preparing, is_over)
};

/// Marks with these prefixes name the places at which a crash could fall, and those at which one has.
inline constexpr std::string_view kPlaceReached = "place: ";
inline constexpr std::string_view kPlaceHit = "crash at: ";
inline bool names_place(std::string_view mark) { return mark.starts_with(kPlaceReached) || mark.starts_with(kPlaceHit); }

/// A fault has met the call that its "at_call" names.
inline std::string strike_mark(const std::string& call) { return "fault at " + call; }

/// A note with one of these prefixes names bytes or a name that a disk has lost.
inline constexpr std::string_view kLostByPower = note_prefix(DiskLoss::power_loss);
inline constexpr std::string_view kLostBySync = note_prefix(DiskLoss::failed_sync);

}  // namespace sim::delegated
