// The scenarios of a soak, and the files that it keeps for each.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/check/remarks.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/shrink/tally.hpp"
#include "tools/soak/command.hpp"

namespace sim::cli {

inline constexpr std::uint64_t kFirstSoakSeed = 10'000'001;  // far from the seeds of tests

/// A scenario, and what its seeds have shown in this soak.
struct Soaked {
  std::string path;
  std::string folder;  ///< of its bundles, and of the file with its next seed
  Scenario scenario;
  std::uint64_t next = kFirstSoakSeed;
  std::uint64_t seeds = 0;
  std::uint64_t failed = 0;
  std::uint64_t undecided = 0;
  std::set<explore::GroupKey> causes{};  ///< each has a bundle
  std::vector<std::string> failures{};   ///< a phrase for each of them
  std::string next_file{};               ///< it has the next seed
  verdicts::Remarks remarks{};
};

/// Empty: the mistake was reported on stderr.
std::optional<std::vector<Soaked>> open_soaked(const SoakOptions& options, const Registry& registry);

/// It reports on stderr if it cannot write the file.
bool save_next_seed(const Soaked& one);

/// Those of all scenarios.
verdicts::Remarks remarks_of_soak(const std::vector<Soaked>& all);
/// Prints the advice for a machine that does not let real servers start. Their seeds are left for the next soak.
Exit end_refused_soak(const std::vector<Soaked>& all);

}  // namespace sim::cli
