// What the network and the disks have held back in a span of time.
#pragma once

#include "sim/core/time.hpp"

namespace sim {

/// A message or an fsync that takes longer than this is held back, from then on until it arrives. A message that first waits as
/// long behind others for a thin link is not: its sender has overloaded the link.
inline constexpr Duration kPrompt{50'000'000};

struct HeldBack {
  Duration time{};     ///< in which at least one message or fsync was held back
  Duration longest{};  ///< the longest delay of one of them
};

}  // namespace sim
