// A sweep's report, for people and for machines.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/shrink/certainty.hpp"
#include "tools/sweep/options.hpp"
#include "tools/sweep/reasons.hpp"
#include "tools/sweep/sweep.hpp"

namespace sim::cli {

/// A failure of an earlier sweep that may be fixed (`--after`).
struct Earlier {
  std::string claim;  ///< its full name
  explore::Frequency frequency;
};

/// The data of a report. For the same seeds, only `swept.wall` differs between sweeps.
struct SweepReport {
  const Scenario& scenario;
  const SweepOptions& options;
  explore::SeedRange asked;
  const Swept& swept;
  std::vector<explore::Group> groups;
  std::vector<std::string> bundles;  ///< one a group (empty: it could not be written), or none at all
  std::optional<Earlier> earlier;
  std::vector<Decisive> decisive{};  ///< of the first groups
};

/// Full names of the required `sometimes` claims that no seed reached.
std::vector<std::string> missed(const Scenario& scenario, const explore::Tally& tally);
/// "violation", "not-reached" (all seeds were run, and none reached a required claim), "undecided" or "ok".
std::string verdict_of(const Scenario& scenario, const Swept& swept);
/// The number of seeds that violated a claim.
std::uint64_t violations_of(const explore::Tally& tally, const std::string& claim);
/// The certainty that the earlier failure is gone, because of the clean seeds: from 0 to 99 percent. Empty: it still happens.
std::optional<std::uint64_t> certainty_of(const Earlier& earlier, const explore::Tally& tally);
/// As text: on one screen, or in full with `--verbose`.
std::string sweep_text(const SweepReport& report);
/// As one JSON object.
std::string sweep_json(const SweepReport& report);

}  // namespace sim::cli
