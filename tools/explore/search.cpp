#include "tools/explore/search.hpp"

#include <algorithm>
#include <utility>

#include "tools/explore/blind_spots.hpp"
#include "tools/explore/durations.hpp"
#include "tools/explore/levels.hpp"

namespace sim::states {

namespace {

std::optional<Error> out_of_reach(const Scenario& scenario) {
  const auto cannot = [](std::string what) { return Error{"", std::move(what) + ", and a search cannot follow that"}; };
  for (const SystemPlan& system : scenario.systems) {
    if (!system.beside.empty() || !system.through.empty()) return cannot(system.name + " has proxies");
    if (system.protocol->programs != nullptr && !system.protocol->programs(system.config).empty())
      return cannot(system.name + " runs a program");
  }
  const auto has_proxies = [](const ClientPlan& group) { return !group.through.empty(); };
  if (std::any_of(scenario.clients.begin(), scenario.clients.end(), has_proxies)) return cannot("the clients have proxies");
  return std::nullopt;
}

/// The engine has the last word: it must show the same violation.
std::optional<Counterexample> confirmed(const Plan& plan, std::span<const Made> made, const Levels::Breach& breach) {
  if (made.empty()) return std::nullopt;
  Counterexample out = run_of(plan, made, breach.claim);
  Run run(out.scenario, plan.seed, {.decisions = out.decisions});
  run.finish();
  const Report report = run.report();
  if (report.violation() == nullptr || report.violation()->name != breach.claim) return std::nullopt;
  return out;
}

/// Adds what the workers have learnt to the plan. False: nothing is new.
bool learn(Plan& plan, Lessons found) {
  const Lessons before = plan.lessons;
  plan.lessons.clocked.merge(found.clocked);
  plan.lessons.unchecked.merge(found.unchecked);
  plan.lessons.namesakes.merge(found.namesakes);
  plan.lessons.sees_down = plan.lessons.sees_down || found.sees_down;
  return plan.lessons != before;
}

/// One pass. Nothing: it has learnt something, and must begin again.
std::optional<Searched> pass(Plan& plan, const Effort& effort) {
  const Plan fixed = plan;
  Levels levels(fixed, effort);
  const auto ended = [&](Searched::End end) { return Searched{end, levels.tally(), {}, levels.uses(), levels.notes()}; };
  while (levels.advance()) {
    const Notes notes = levels.notes();
    if (!notes.refused.empty()) break;
    if (learn(plan, notes.lessons)) return std::nullopt;
    if (const auto breach = levels.breach()) {
      Searched out = ended(Searched::End::violation);
      const std::vector<Made> made = levels.made_until(*breach);
      out.counterexample = confirmed(fixed, made, *breach);
      if (out.counterexample) {
        if (auto forbidden = forbidden_order(fixed, made)) out.caveats.add_assumed(*std::move(forbidden));
        return out;
      }
      plan.lessons.unchecked.emplace(breach->claim, "depends on more than states show");
      return std::nullopt;
    }
    if (levels.exhausted()) return ended(Searched::End::complete);
    if (levels.tally().depth >= plan.bounds.depth) return ended(Searched::End::depth_bound);
  }
  return ended(Searched::End::stopped);
}

}  // namespace

Result<Searched> search_all(const Scenario& scenario, std::uint64_t seed, const Bounds& bounds, const Effort& effort) {
  if (auto error = out_of_reach(scenario)) return *std::move(error);
  if (bounds.changes > kMostChanges) return Error{"changes", "at most " + std::to_string(kMostChanges) + " changes can be tried"};
  if (bounds.changes > 0 && std::none_of(scenario.systems.begin(), scenario.systems.end(), can_change))
    return Error{"changes", "no change of members can be tried, because those of each system are fixed"};
  Plan plan{.scenario = &scenario, .seed = seed, .bounds = bounds};
  std::optional<Searched> out;
  while (!out) out = pass(plan, effort);
  if (!out->notes.refused.empty()) return Error{"", *out->notes.refused.begin() + ", and a search cannot follow that"};
  if (!out->counterexample) add_blind_spots(plan, *out);
  return *std::move(out);
}

}  // namespace sim::states
