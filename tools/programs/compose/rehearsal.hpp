// The run without faults that comes before a sweep, and what its failure means.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/scenario/run.hpp"
#include "tools/programs/compose/outside_names.hpp"
#include "tools/programs/compose/plan.hpp"
#include "tools/sweep/baseline/baseline.hpp"

namespace sim::servers::compose {

/// The first seed without the nemesis.
struct Rehearsal {
  std::vector<std::string> sets;  ///< that make it so
  Scenario scenario;
  Report report;
  double wall_seconds = 0;
  explore::Outcome outcome{};  ///< as a sweep would see it
  std::vector<OutsideName> outside_names{};
};

/// Nothing: the plan's scenario has a mistake, which is reported.
std::optional<Rehearsal> rehearse(const Plan& plan, const cli::SweepOptions& sweep, std::uint64_t seed, const Registry& registry);

/// The service that has ended or has not come to serve, without any fault. nullptr: none.
const PlannedService* failed_without_faults(const Plan& plan, const Rehearsal& rehearsal);
/// The name that may have caused such a failure.
std::optional<OutsideName> suspected_name(const Plan& plan, const Rehearsal& rehearsal);

/// Whether the user's test or a job has failed without any fault. Probes may be the cause, as for a test that counts visits. A
/// server that fails at a request has a bug, whoever has sent it.
bool has_failed_test(const Plan& plan, const Rehearsal& rehearsal);

/// What fails without any fault would fail in each seed. It is reported with its likely cause, and is undecided if the service
/// lacks something that it has under Compose. `sweep` names the written scenario. Returns ok if the sweep should follow.
/// If it fails under the faults of the user's test, `sweep` loses its nemesis, which could hide that failure.
/// A failure that the baseline accepts is noted there, and the sweep follows.
cli::Exit judge_rehearsal(const Plan& plan, const Rehearsal& rehearsal, cli::SweepOptions& sweep, cli::Baseline& baseline,
                          const Registry& registry);

}  // namespace sim::servers::compose
