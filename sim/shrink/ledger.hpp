// Ledger: the seeds of a sweep that were given out and those that are finished, and the tally of all seeds before the first gap.
//
// Outcomes arrive in any order, from threads and from other machines. But they are added up in the order of their seeds, and a
// report always covers the first seeds without a gap. So a sweep's result does not depend on threads, machines or timing, even if
// it stops at the K-th failure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "sim/shrink/tally.hpp"

namespace sim::explore {

/// Seeds first..last, both included.
struct SeedRange {
  std::uint64_t first = 1;
  std::uint64_t last = 1;  ///< at least `first`
  std::uint64_t size() const { return last - first + 1; }
  friend bool operator==(const SeedRange&, const SeedRange&) = default;
};

/// Not thread-safe.
class Ledger {
 public:
  /// `stop_after`: the tally ends with the seed of this failure number; 0: never. `window`: maximum distance between the first
  /// gap and a new seed. It limits the memory.
  struct Options {
    std::uint64_t stop_after = 0;
    std::uint64_t window = 65'536;
  };
  Ledger(SeedRange seeds, Tally tally, Options options);
  Ledger(SeedRange seeds, Tally tally) : Ledger(seeds, std::move(tally), Options{}) {}

  /// The next seeds to run, at most `most`. Empty: all are given out, or the window is full.
  std::optional<SeedRange> take(std::uint64_t most);
  /// Adds the outcome of a seed that was given out.
  void add(Outcome outcome);

  /// Whether that seed's outcome can still matter. False if it comes after the last failure that was asked for.
  bool wanted(std::uint64_t seed) const { return seed <= last_; }
  /// Whether every seed that matters is in the tally.
  bool complete() const { return tally_.seeds() == last_ - seeds_.first + 1; }
  /// The number of seeds with an outcome, including those after a gap; and how many of them violate a claim.
  std::uint64_t back() const { return tally_.seeds() + waiting_.size(); }
  std::uint64_t failed() const { return tally_.failed() + waiting_failed_; }
  SeedRange seeds() const { return seeds_; }
  const Tally& tally() const { return tally_; }

 private:
  void limit_to_stop_after();

  SeedRange seeds_;
  Options options_;
  std::uint64_t last_;                        // later seeds do not matter
  std::uint64_t given_out_ = 0;               // number of seeds given out, from the first on
  Tally tally_;                               // covers the first tally_.seeds() seeds
  std::map<std::uint64_t, Outcome> waiting_;  // outcomes after a gap
  std::uint64_t waiting_failed_ = 0;
};

}  // namespace sim::explore
