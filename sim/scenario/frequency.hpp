// Frequency: how often a sweep saw a failure. Bundles store it.
#pragma once

#include <cstdint>

namespace sim::explore {

/// The frequency of a failure.
struct Frequency {
  std::uint64_t seeds = 1;   ///< number of seeds that were run
  std::uint64_t failed = 1;  ///< number of seeds that failed, from 1 to `seeds`
  friend bool operator==(const Frequency&, const Frequency&) = default;
};

}  // namespace sim::explore
