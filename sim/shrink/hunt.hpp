// Hunt: the number of seeds until a bug is found. It measures claims and faults: if no seed finds a mutant, a claim or a fault is
// missing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/shrink/ledger.hpp"

namespace sim::explore {

/// One hunt: runs seeds in order, until one violates a claim.
struct Hunt {
  std::uint64_t seeds = 0;  ///< number of seeds that were run
  std::string claim;        ///< the claim that the last seed violates; empty: no seed violates any
  bool found() const { return !claim.empty(); }
};

/// Hunts through these seeds. Returns nothing if `goes_on` returned false. It is called every few thousand events.
std::optional<Hunt> hunt(const Scenario& scenario, SeedRange seeds, bool (*goes_on)());

/// The results of several hunts for one bug, with different seeds.
struct Hunts {
  std::vector<Hunt> hunts;

  std::uint64_t found() const;
  /// The smallest number of seeds with which this percentage of the hunts succeeds (nearest rank). Empty: fewer succeeded.
  std::optional<std::uint64_t> seeds_at(std::uint64_t percent) const;
  /// The claims that found it, with their counts: the most frequent first, then by name.
  std::vector<std::pair<std::string, std::uint64_t>> claims() const;
};

/// Range number i (from 0) of the seeds for hunts. It has `limit` seeds, far from those of other ranges.
SeedRange hunting_ground(std::uint64_t i, std::uint64_t limit);

}  // namespace sim::explore
