// Causes: from what a workload suffered in a trial to the field that is to blame, and the changes that may cure it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/drill/runs.hpp"
#include "tools/manifests/app.hpp"

namespace sim::drill {

inline constexpr std::size_t kNewObject = ~std::size_t{0};

struct Change {
  std::size_t object = 0;  ///< its place among the objects, or kNewObject
  std::string pointer;
  Value value;  ///< nil: the field is removed
};

struct Cure {
  std::string text;
  std::vector<Change> changes;
};

struct Cause {
  std::string what;  ///< one sentence, the same for all workloads
  std::size_t object = 0;
  std::string pointer;
  std::vector<Cure> cures{};  ///< to be tried in this order
  std::size_t run = 0;        ///< the one that shows it best
  std::string detail{};       ///< what that run showed
  bool in_pods = false;       ///< the pods at its end show it, and not its requests
};

/// Harm that no setting can prevent has no cause: requests to a machine that was just lost, or beyond the capacity in a burst.
std::vector<Cause> causes_of(std::string_view trial, const manifests::App& app, const manifests::Workload& workload,
                             const std::vector<Outcome>& outcomes);

/// Whether the workload came to rest, and no budget of it holds up a drain.
bool has_ended(const Outcome& outcome, const manifests::Workload& workload);

}  // namespace sim::drill
