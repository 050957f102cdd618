// Sweep: runs many seeds of one scenario on all cores, and on the other processes of an mpirun. The result does not depend on
// their number.
#pragma once

#include <cstdint>

#include "sim/shrink/ledger.hpp"
#include "tools/sweep/ranks.hpp"

namespace sim::cli {

/// The conditions for the end of a sweep.
struct SweepBounds {
  explore::SeedRange seeds;
  std::uint64_t stop_after = 0;  ///< number of failures; 0: no limit
  double seconds = 0;            ///< wall-clock time; 0: no limit
};

/// The reason why it ended.
enum class Ended : std::uint8_t { all_run, stop_after, time_limit, interrupted };

/// The result of a sweep.
struct Swept {
  explore::Tally tally;  ///< covers the first seeds, without a gap
  Ended ended{};
  double wall = 0;  ///< seconds
};

/// Runs a sweep with this number of threads, and with the help of other ranks (help_sweep()). For rank 0.
/// Known failures do not count for SweepBounds::stop_after.
Swept sweep(const Scenario& scenario, const SweepBounds& bounds, unsigned jobs, Ranks& ranks, explore::KnownFailures known = {});

/// Runs the seeds that rank 0 gives out, until rank 0 ends the sweep. For the other ranks.
void help_sweep(const Scenario& scenario, unsigned jobs, Ranks& ranks);

}  // namespace sim::cli
