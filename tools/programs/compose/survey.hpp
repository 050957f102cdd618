// The survey: one start of the application, without faults, that shows what "as before" will mean after each fault.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "tools/programs/compose/live_run.hpp"

namespace sim::servers::compose {

struct Survey {
  Observed observed{};
  Traffic traffic{};  ///< each request has the statuses that it gets
  /// The round goes on with it. nullptr: a service has failed or has not become ready, which a rehearsal will show.
  std::unique_ptr<LiveRun> live{};
};

/// `plan` was made without anything observed. Nothing: its scenario has a mistake, which is reported.
std::optional<Survey> survey(const Plan& plan, const cli::TestOptions& options, std::uint64_t seed, const Registry& registry);

}  // namespace sim::servers::compose
