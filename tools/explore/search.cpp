#include "tools/explore/search.hpp"

#include <algorithm>
#include <utility>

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

/// The scenario of a counterexample. Other claims could end its run earlier, because its times mean nothing.
Scenario scenario_for(const Scenario& scenario, const std::string& claim) {
  Value::Map members = *scenario.source.map();
  std::erase_if(members, [](const auto& member) {
    const std::string& key = member.first;
    return key == "faults" || key == "nemesis" || key == "core" || key == "checks" || key == "requires" || key == "expect";
  });
  const Value without = members;
  members.emplace_back("checks", Value::List{Value(claim)});
  Loaded loaded = load_scenario(Value(std::move(members)), *scenario.registry);
  if (!loaded.scenario) loaded = load_scenario(without, *scenario.registry);  // no spec declares the claim
  return loaded.scenario.value_or(scenario);
}

/// The engine has the last word: it must show the same violation.
std::optional<Counterexample> confirmed(const Plan& plan, const Levels& levels, const Levels::Breach& breach) {
  Counterexample out{scenario_for(*plan.scenario, breach.claim), {.moves = levels.moves_to(breach)}, breach.claim};
  if (out.decisions.moves.empty()) return std::nullopt;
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
      out.counterexample = confirmed(fixed, levels, *breach);
      if (out.counterexample) return out;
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
  Plan plan{.scenario = &scenario, .seed = seed, .bounds = bounds};
  std::optional<Searched> out;
  while (!out) out = pass(plan, effort);
  if (!out->notes.refused.empty()) return Error{"", *out->notes.refused.begin() + ", and a search cannot follow that"};
  return *std::move(out);
}

}  // namespace sim::states
