// LastSeen: lets a claim skip the part of its work whose inputs have not changed.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/check/cluster.hpp"
#include "sim/check/per_node.hpp"

namespace sim::check {

/// Remembers a T for each node. Prefer an Occasion, which saves the call of the claim too.
template <class T>
class LastSeen {
 public:
  /// Stores `value`, and returns whether the claim must look: the value is new for this node, the node has restarted, or the run is
  /// exhaustive.
  template <class N>
  bool update(const Cluster<N>& cluster, NodeId id, const T& value) {
    Seen& seen = seen_[id];
    const std::uint32_t incarnation = cluster.incarnation(id);
    if (seen.value == value && seen.incarnation == incarnation) return cluster.exhaustive();
    seen.value = value;
    seen.incarnation = incarnation;
    return true;
  }

 private:
  struct Seen {
    std::optional<T> value;
    std::uint32_t incarnation = 0;
  };
  PerNode<Seen> seen_;
};

}  // namespace sim::check
