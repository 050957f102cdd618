// A sweep's report, for people and for machines.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/trace/timeline.hpp"
#include "tools/sweep/after.hpp"
#include "tools/sweep/options.hpp"
#include "tools/sweep/reasons.hpp"
#include "tools/sweep/sweep.hpp"

namespace sim::cli {

struct Baseline;
struct Prelude;

/// The data of a report. For the same seeds, only `swept.wall` differs between sweeps.
struct SweepReport {
  const Scenario& scenario;
  const SweepOptions& options;
  explore::SeedRange asked;
  const Swept& swept;
  std::vector<explore::Group> groups;  ///< without the known failures
  std::vector<std::string> bundles;    ///< one a group (empty: it could not be written), or none at all
  std::optional<Earlier> earlier;
  std::vector<Decisive> decisive{};                    ///< of the first groups
  std::map<std::uint64_t, Value> first_differences{};  ///< by each seed that did not repeat for its bundle
  const Baseline* baseline = nullptr;                  ///< nullptr: none is read or written
  bool search_crashed = false;                         ///< the one for the next decisive events
  const Prelude* prelude = nullptr;                    ///< nullptr: nothing came before the seeds
  std::map<std::uint64_t, std::string> summaries{};    ///< by the seed of each bundle of real servers: its message, without a log
  std::map<std::uint64_t, Timeline::Story> stories{};  ///< the same
};

/// Full names of the required `sometimes` claims that no seed reached.
std::vector<std::string> missed(const Scenario& scenario, const explore::Tally& tally);
/// Those of the scenario, and the claims that its seeds have not judged.
check::Caveats caveats_of_seeds(const Scenario& scenario, const explore::Tally& tally);
/// "violation", "not-reached" (all seeds were run, and none reached a required claim), "undecided" or "ok". Known
/// failures are no violations.
std::string verdict_of(const Scenario& scenario, const Swept& swept);
/// The same, with what `--after` and the prelude add.
std::string verdict_in(const SweepReport& report);
/// As text: on one screen if its causes fit, or in full with `--verbose`.
std::string sweep_text(const SweepReport& report);
/// As one JSON object.
std::string sweep_json(const SweepReport& report);
/// As JUnit XML, with a test for each claim that holds and for each cause of a failure.
std::string sweep_junit(const SweepReport& report);

}  // namespace sim::cli
