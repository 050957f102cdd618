// Drill: takes a cluster through the trials, finds the causes of what goes wrong, and tries their fixes on the same seeds.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/scenario/registry.hpp"
#include "tools/drill/causes.hpp"
#include "tools/drill/result.hpp"

namespace sim::cli {
class Ranks;
}

namespace sim::drill {

struct DrillPlan {
  const Registry& registry;
  std::vector<std::string> trials{};  ///< in their usual order. Empty: all
  bool asked_for = false;             ///< the user has named them, so one that does not apply leaves the drill undecided
  std::uint64_t runs = 6;             ///< of each trial; more if it has more variants
  unsigned jobs = 1;
  std::function<void(const std::string&)> progress{};
  /// If it is true of an occurrence's object, or of its workload, the occurrence is reported and gets no fix.
  std::function<bool(Rule, const DrilledObject&)> accepted{};
  /// The user has asked for `runs`. Otherwise that is a limit, and a trial ends when further seeds are unlikely to show more.
  bool all_runs = false;
  cli::Ranks* ranks = nullptr;  ///< they share the runs
};

}  // namespace sim::drill
