// Certainty: the number of passing seeds that show that a rare failure is gone.
#pragma once

#include <cstdint>

#include "sim/scenario/frequency.hpp"

namespace sim::explore {

/// The probability that all failures of two sweeps are in the earlier one, although nothing has changed (Fisher's exact test). It
/// is 1 if no seed was run since, and falls towards 0. The true failure rate counts as unknown: one failure in 100 seeds may come
/// from a rate of 1 in 1,000.
double chance_of_luck(const Frequency& before, std::uint64_t clean);

/// The smallest number of clean seeds that makes this probability at most `chance`, which is in (0, 1). At most 2^40.
std::uint64_t clean_seeds_for(const Frequency& before, double chance);

}  // namespace sim::explore
