// What `test` does before it writes the scenario: it starts the application without faults, and fits the plan to what it sees.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "tools/programs/compose/live_run.hpp"
#include "tools/programs/compose/rehearsal.hpp"

namespace sim::servers::compose {

struct Preparation {
  Plan plan{};                           ///< its scenario has the requests
  std::optional<Rehearsal> rehearsal{};  ///< nothing: this is a dry run, or the survey has shown all that it would
  std::unique_ptr<LiveRun> live{};       ///< of the survey
};

/// Nothing: a mistake, which is reported.
std::optional<Preparation> prepare(const std::vector<cli::TextFile>& files, const cli::TestOptions& options, std::uint64_t seed,
                                   const Registry& registry);

}  // namespace sim::servers::compose
