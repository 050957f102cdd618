#include "tools/sweep/sweep.hpp"

#include "sim/core/numerals.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/sweep/seed_task.hpp"
#include "tools/sweep/worker.hpp"

namespace sim::cli {

Swept sweep(const Scenario& scenario, const SweepBounds& bounds, unsigned jobs, Ranks& ranks, explore::KnownFailures known) {
  const Interrupt interrupt;
  Dispatcher dispatcher(ranks, seed_job(scenario, bounds.seeds.first));
  const double begun = wall_seconds();
  const auto claims = explore::claims_of(scenario);
  explore::Tally tally(claims, {}, std::move(known));
  const auto run = [&](const Ticket& ticket) { return tallied(outcome_of_seed(scenario, claims, ticket), tally); };
  const auto from_worker = [&](std::uint64_t, const Value& result) { return *tallied(*explore::outcome_from(result), tally); };
  const Ended ended = spread_runs({.first = bounds.seeds.first,
                                   .count = bounds.seeds.size(),
                                   .threads = jobs,
                                   .run = run,
                                   .stop_after = bounds.stop_after,
                                   .seconds = bounds.seconds,
                                   .interruptible = true,
                                   .unit = "seeds",
                                   .note = [](std::uint64_t failed) { return plural(failed, "failure"); },
                                   .workers = &dispatcher,
                                   .from_worker = from_worker});
  return {std::move(tally), ended, wall_seconds() - begun};
}

void help_sweep(const Scenario& scenario, unsigned jobs, Ranks& ranks) {
  work_on_next_job(ranks, jobs, [&](const Value& description) { return seed_task(scenario, description); });
}

}  // namespace sim::cli
