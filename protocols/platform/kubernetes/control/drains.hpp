// `kubectl drain --ignore-daemonsets --delete-emptydir-data --force`, and what keeps one from ending.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/platform/kubernetes/control/controllers.hpp"

namespace protocols::kubernetes {

/// The name of a Drain begins so if an action of the scenario asked for it, and not an autoscaler of the cluster.
inline constexpr std::string_view kDrainOfAction = "action-";

/// A pod that a drain waits for.
struct Holdout {
  std::string node;
  Key pod;
  std::string workload;
  std::optional<Refusal> refusal;  ///< empty: it is terminating, or the next attempt evicts it
  bool blocks = false;             ///< false: the wait ends by itself, as when a pod is still starting or within its grace period
};

/// On the node whose turn it is. `memory` is the leader's, or nullptr if there is none.
std::vector<Holdout> holdouts_of(const Drain& drain, const Store& store, const Controllers* memory, Time now);

}  // namespace protocols::kubernetes
