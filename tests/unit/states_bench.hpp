// For tests of the search: a scenario of one protocol, which can be searched and swept.
#pragma once

#include <algorithm>
#include <string>

#include "sim/core/parse_json.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catch.hpp"
#include "tools/explore/search.hpp"

namespace states_tests {

struct Trial {
  /// `system` and `rest` are more members of the system and of the scenario, each with a comma before it.
  template <class N>
  Trial(const sim::check::Spec<N>& spec, int nodes, const std::string& system = {}, const std::string& rest = {}) {
    registry.add(spec);
    const std::string text = R"({"name": "t", "duration": "2s", "systems": [{"protocol": "case", "nodes": )" +
                             std::to_string(nodes) + system + "}]" + rest + "}";
    sim::Loaded loaded = sim::load_scenario(*sim::parse_json(text), registry);
    for (const sim::Error& error : loaded.errors) FAIL(error.where << ": " << error.what);
    scenario = loaded.scenario.value_or(sim::Scenario());
  }

  sim::states::Searched search(const sim::states::Bounds& bounds = {}, unsigned jobs = 1) const {
    const auto searched = sim::states::search_all(scenario, 1, bounds, {.jobs = jobs});
    if (!searched) FAIL(searched.error().what);
    return *searched;
  }
  int failing_seeds(std::uint64_t seeds) const {
    int failing = 0;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
      sim::Run run(scenario, seed);
      run.finish();
      failing += run.violated() ? 1 : 0;
    }
    return failing;
  }

  sim::Registry registry;
  sim::Scenario scenario;
};

/// Whether the search says that the claim `good` holds.
inline bool calls_it_checked(const sim::states::Searched& searched) {
  const auto is_checked = [](const sim::states::ClaimUse& use) {
    return use.name == "case.good" && use.how != sim::states::ClaimUse::How::unchecked;
  };
  return !searched.counterexample && std::any_of(searched.claims.begin(), searched.claims.end(), is_checked);
}

}  // namespace states_tests
