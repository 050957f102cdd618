// The task of a sweep over the seeds of a scenario, whatever its nodes are. The number of a run is its seed.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "sim/shrink/outcome.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/sweep/job.hpp"
#include "tools/sweep/spread.hpp"

namespace sim::cli {

/// Whether a run should be dropped after this many events. Most calls ask nobody.
inline bool is_abandoned(const Ticket& ticket, std::uint64_t events) {
  constexpr std::uint64_t kEventsPerPoll = 4096;      // one or two milliseconds of a protocol
  constexpr std::uint64_t kEventsPerSignalPoll = 16;  // one event of a real program can take longer than that
  if (events % kEventsPerSignalPoll != 0) return false;
  return (events % kEventsPerPoll == 0 || Interrupt::requested()) && !ticket.wanted();
}

/// Empty: it is no longer wanted.
std::optional<explore::Outcome> outcome_of_seed(const Scenario& scenario, const std::vector<explore::ClaimName>& claims,
                                                const Ticket& ticket);
/// A run whose outcome goes into the tally when it is read.
std::optional<FinishedRun> tallied(std::optional<explore::Outcome> outcome, explore::Tally& tally);
/// For Task::control. It is 0 for a run in real time, which no other run repeats.
std::uint64_t digest_of_seed(const Scenario& scenario, std::uint64_t seed);

/// The scenario must outlive these two.
Job seed_job(const Scenario& scenario, std::uint64_t first_seed);
Task seed_task(const Scenario& scenario, const Value& description);

/// For a worker: the scenario of a document that rank 0 has loaded.
Result<std::shared_ptr<const Scenario>> scenario_from_lead(const Value& document, const Registry& registry);
/// The same for a seed_job(). If there is a `path`, the report of a crash names the scenario by it and by `sets`.
TaskMaker seed_task_maker(const Registry& registry, const std::string& path = {}, const std::vector<std::string>& sets = {});

}  // namespace sim::cli
