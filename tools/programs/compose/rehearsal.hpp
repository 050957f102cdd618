// The runs without faults that come before a sweep.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/scenario/run.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/compose/plan.hpp"

namespace sim::servers::compose {

/// Starts the services, but not the test. Nothing: the plan's scenario has a mistake, which is reported.
std::optional<Observed> observe_start(const Plan& plan, const cli::SweepOptions& sweep, std::uint64_t seed,
                                      const Registry& registry);

/// The first seed without the nemesis.
struct Rehearsal {
  cli::RunCall call;
  Scenario scenario;
  Report report;
  double wall_seconds = 0;
};

/// `sweep` names the written scenario. Nothing: it has a mistake, which is reported.
std::optional<Rehearsal> rehearse(const Plan& plan, const cli::SweepOptions& sweep, std::uint64_t seed, const Registry& registry);

/// Whether the user's test has failed without any fault, and passes in the scenario `unprobed`. A test may count visits, for
/// example. A server that fails at a probe has a bug, whoever has sent it.
bool is_spoiled_by_probes(const Plan& plan, const Rehearsal& rehearsal, const Value& unprobed, const Registry& registry);

/// What fails without any fault would fail in each seed. It is reported with its likely cause, and is undecided if the service
/// lacks something that it has under Compose. Returns ok if the sweep should follow.
/// If it fails under the faults of the user's test, `sweep` loses its nemesis, which could hide that failure.
cli::Exit judge_rehearsal(const Plan& plan, const Rehearsal& rehearsal, cli::SweepOptions& sweep, const Registry& registry);

}  // namespace sim::servers::compose
