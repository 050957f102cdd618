#include "tools/explore/search.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "tools/explore/blind_spots.hpp"
#include "tools/explore/durations.hpp"
#include "tools/explore/levels.hpp"
#include "tools/explore/renamings.hpp"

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

/// Takes the renamings out of the plan that are no symmetry. Error: none is left.
std::optional<Error> drop(Plan& plan, const std::map<std::size_t, std::string>& asymmetries) {
  if (asymmetries.size() == plan.renamings.size()) {
    const auto& [number, why] = *asymmetries.begin();
    return Error{"symmetry", "no two servers are equal: with " + text_of(*plan.scenario, plan.renamings[number]) + ", " + why};
  }
  for (auto it = asymmetries.rbegin(); it != asymmetries.rend(); ++it)
    plan.renamings.erase(plan.renamings.begin() + static_cast<std::ptrdiff_t>(it->first));
  return std::nullopt;
}

/// One pass by the plan `fixed`. Nothing: it has learnt something, and must begin again.
std::optional<Result<Searched>> pass(Plan& plan, const Plan& fixed, Levels& levels) {
  const auto ended = [&](Searched::End end) { return Searched{end, levels.tally(), {}, levels.uses(), levels.notes()}; };
  while (levels.advance()) {
    const Notes notes = levels.notes();
    // This comes first: how far a mirror has run before it broke, and so what it has noted, depends on the order of the work.
    if (!notes.asymmetries.empty()) {
      if (auto error = drop(plan, notes.asymmetries)) return *std::move(error);
      return std::nullopt;
    }
    if (!notes.refused.empty()) return ended(Searched::End::stopped);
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
    return Error{"changes", "no membership change can be tried, because those of each system are fixed"};
  Plan plan{.scenario = &scenario, .seed = seed, .bounds = bounds};
  if (bounds.symmetry) {
    if (bounds.changes > 0) return Error{"symmetry", "servers cannot be renamed while their members change"};
    Result<std::vector<Renaming>> renamings = all_renamings(scenario);
    if (!renamings) return renamings.error();
    plan.renamings = *std::move(renamings);
  }
  std::optional<Result<Searched>> result;
  while (!result) {
    const Plan fixed = plan;
    auto levels = std::make_unique<Levels>(fixed, effort);
    result = pass(plan, fixed, *levels);
    if (result && effort.leave) effort.leave(std::move(levels));
  }
  if (!*result) return *std::move(result);
  Searched out = **std::move(result);
  if (!out.notes.refused.empty()) return Error{"", *out.notes.refused.begin() + ", and a search cannot follow that"};
  out.renamings = plan.renamings.size() + 1;
  out.renamed = renamed_nodes(scenario, plan.renamings);
  if (!out.counterexample) add_blind_spots(plan, out);
  return out;
}

}  // namespace sim::states
