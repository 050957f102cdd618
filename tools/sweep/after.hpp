// `sweep --after`: what a sweep shows about a failure of an earlier one, which may be fixed by now.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/check/caveats.hpp"
#include "sim/shrink/certainty.hpp"
#include "tools/sweep/sweep.hpp"

namespace sim::cli {

/// A failure of an earlier sweep that may be fixed.
struct Earlier {
  std::string claim;  ///< its full name
  explore::Frequency frequency;
  std::uint64_t seed = 0;  ///< one that failed
  std::string cause{};     ///< of that seed; empty: not known
};

/// The seeds to run if the user names none. They begin with the one that failed. They are enough to exclude a failure rate of 1 %,
/// and to be 99 % certain that the rate has fallen.
explore::SeedRange seeds_after(const Earlier& earlier);

/// The earlier failure must not pass as a known one. If its bundle names no cause, no failure of its claim does.
explore::KnownFailures without_earlier(explore::KnownFailures known, const Earlier& earlier);

/// The number of seeds that violated a claim, without the known failures.
std::uint64_t violations_of(const explore::Tally& tally, const std::string& claim);
/// The certainty that the earlier failure has become rarer: from 0 to 99 percent. Empty: it still happens.
std::optional<std::uint64_t> certainty_of(const Earlier& earlier, const explore::Tally& tally);

// The next three are empty without `--after`.

/// If too few seeds have judged the claim, the question of `--after` was not checked.
check::Caveats after_caveats(const std::optional<Earlier>& earlier, const Swept& swept);
/// The lines below the verdict.
std::string after_text(const std::optional<Earlier>& earlier, const Swept& swept);
/// The member "earlier" of the report.
Value after_json(const std::optional<Earlier>& earlier, const Swept& swept);

}  // namespace sim::cli
