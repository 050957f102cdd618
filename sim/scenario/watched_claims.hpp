// The claims that the runs of a scenario report.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace sim::explore {

/// A claim that appears in the reports of a scenario.
struct ClaimName {
  std::string name;  ///< full name: "raft.election-safety"
  std::string kind;  ///< always, sometimes, eventually, history or promise
};

/// All claims, in the order of a run's report. A run that ends early reports only some of them. Claims of a protocol that a node
/// starts without declaring it (Spec::config) are missing. A sweep only counts their violations.
std::vector<ClaimName> claims_of(const Scenario& scenario);

}  // namespace sim::explore
