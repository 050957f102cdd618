#include "tools/sweep/seed_task.hpp"

#include "sim/check/remarks.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/files/crash_report.hpp"
#include "tools/host/files/image_files.hpp"
#include "tools/host/os/ending.hpp"
#include "tools/sweep/letters.hpp"

namespace sim::cli {

std::optional<explore::Outcome> outcome_of_seed(const Scenario& scenario, const std::vector<explore::ClaimName>& claims,
                                                const Ticket& ticket) {
  const RunningSeed running(ticket.number);
  Run run(scenario, ticket.number);
  for (std::uint64_t steps = 1; run.step(); ++steps) {
    if (is_abandoned(ticket, steps)) return std::nullopt;
  }
  return explore::outcome_of(run, claims);
}

std::optional<FinishedRun> tallied(std::optional<explore::Outcome> outcome, explore::Tally& tally) {
  if (!outcome) return std::nullopt;
  const bool failed = tally.is_new_failure(*outcome);
  auto read = [&tally, outcome = *std::move(outcome)]() mutable {
    tally.add(std::move(outcome));
    return true;
  };
  return FinishedRun{.read = std::move(read), .failed = failed};
}

std::uint64_t digest_of_seed(const Scenario& scenario, std::uint64_t seed) {
  Run run(scenario, seed);
  run.finish();
  const Report report = run.report();
  return has_remark(report.remarks, verdicts::Remark::Kind::real_time) ? 0 : report.digest;
}

Job seed_job(const Scenario& scenario, std::uint64_t first_seed) {
  const auto describe = [&scenario, first_seed] {
    return Value::Map{{"scenario", scenario.source}, {"first_seed", number_value(first_seed)}};
  };
  const auto run = [&scenario, claims = explore::claims_of(scenario)](const Ticket& ticket) {
    const auto outcome = outcome_of_seed(scenario, claims, ticket);
    return outcome ? to_value(*outcome) : Value();
  };
  const auto control = [&scenario, first_seed] { return digest_of_seed(scenario, first_seed); };
  return {.task = {.run = run, .control = control, .interruptible = true}, .describe = describe};
}

Task seed_task(const Scenario& scenario, const Value& description) {
  return seed_job(scenario, number_at(description, "first_seed")).task;
}

Result<std::shared_ptr<const Scenario>> scenario_from_lead(const Value& document, const Registry& registry) {
  Value scenario = document;
  std::vector<Error> errors;
  resolve_images(scenario, {}, errors);  // this machine has a cache of its own
  if (!errors.empty()) return errors.front();
  Loaded loaded = load_scenario(scenario, registry);
  if (!loaded.scenario) return loaded.errors.front();
  return std::make_shared<const Scenario>(*std::move(loaded.scenario));
}

TaskMaker seed_task_maker(const Registry& registry, const std::string& path, const std::vector<std::string>& sets) {
  return [&registry, path, sets](const Value& description) -> Result<Task> {
    const auto scenario = scenario_from_lead(tree::at(description, "scenario"), registry);
    if (!scenario) return scenario.error();
    if (!path.empty()) name_scenario(**scenario, path, sets);
    Task task = seed_task(**scenario, description);
    task.owned = {*scenario};
    return task;
  };
}

}  // namespace sim::cli
