// Certainty: what passing seeds show about the rate of a failure. They never show that it is 0.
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

/// The probability that this number of seeds all pass, if each fails at that rate.
double chance_of_passing(double rate, std::uint64_t clean);

/// The lowest failure rate at which these seeds would all pass with a probability of at most `chance`, which is in (0, 1). It is
/// the upper end of the exact one-sided confidence interval. With a chance of 5 % it is about 3 / `clean`, and 1 without a seed.
double excluded_rate(std::uint64_t clean, double chance);

}  // namespace sim::explore
