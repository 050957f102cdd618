// Room: where pods may run, and how many nodes that takes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/manifests/app.hpp"

namespace sim::manifests {

/// Nodes of one zone that are alike.
struct NodeGroup {
  std::string zone;
  kubernetes::Labels labels;  ///< besides those that every kubelet sets
  double millicores = 0;
  double mebibytes = 0;
};

/// Whether its node selector and affinity allow a node with these labels. `zone` may be empty: any. Names of nodes do not count.
bool may_run(const Workload& workload, kubernetes::Labels labels, const std::string& zone);
/// Whether a pod of `a` refuses a node that has one of `b`.
bool avoids(const Workload& a, const Workload& b);
/// How many nodes, or else how many zones, its pods need in order to keep apart as they must.
std::int64_t domains_wanted(const Workload& workload, bool of_nodes);

enum class Room : std::uint8_t {
  at_rest,     ///< for the pods that can run in only one zone
  with_spare,  ///< for all that cannot leave their zone, during a rollout at their largest, and with one node drained
};

/// The nodes that each group needs. The others of a default cluster are for pods that can go anywhere.
std::vector<std::int64_t> nodes_wanted(const App& app, const std::vector<const Workload*>& workloads,
                                       const std::vector<NodeGroup>& groups, Room room);

/// Adds nodes to the default cluster of a scenario until it has Room::with_spare, and says so in its remarks. `app` has its
/// objects.
void add_spare_nodes(Value& scenario, const App& app);

}  // namespace sim::manifests
