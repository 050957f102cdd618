// Recipe: a run as the smallest bundle that repeats it. It is how runs pass between workers, and into links.
#pragma once

#include "sim/core/value.hpp"
#include "sim/scenario/decisions.hpp"

namespace playground {

inline sim::Value recipe_of(const sim::Scenario& scenario, std::uint64_t seed, const sim::Decisions& decisions) {
  return sim::Value::Map{{"kind", "bundle"},
                         {"seed", static_cast<std::int64_t>(seed)},
                         {"scenario", scenario.source},
                         {"decisions", to_value(decisions, scenario)}};
}

}  // namespace playground
