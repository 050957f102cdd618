#include "sim/scenario/watched_claims.hpp"
#include "sim/check/assertion.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/step_results.hpp"

namespace sim::explore {

std::vector<ClaimName> claims_of(const Scenario& scenario) {
  std::vector<ClaimName> out;
  const auto add = [&](std::string name, std::string kind) {
    if (scenario.looks_at(name)) out.push_back({std::move(name), std::move(kind)});
  };
  for (const auto& [name, claim] : scenario.claims()) add(name, enum_name(claim->kind));
  for (const Promise& promise : scenario.promises) add(promise.name, "promise");
  // An assertion that no program even declares is not reached either.
  for (const std::string& name : scenario.required) {
    const bool is_listed = std::ranges::count(out, name, &ClaimName::name) > 0;
    if (name.starts_with(check::programs::kAssertionPrefix) && !is_listed) add(name, "sometimes");
  }
  if (scenario.clients.empty()) return out;
  if (has_steps(scenario)) add(kStepsClaim, "promise");
  add("clients.progress", "eventually");
  for (const SystemPlan& system : scenario.systems) {
    for (const check::HistoryInfo& history : system.protocol->histories) {
      if (scenario.has_clients_for(system, history)) add(scenario.claim_name(system, history.model), "history");
    }
  }
  return out;
}

}  // namespace sim::explore
