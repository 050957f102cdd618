// For claims about what one node must get done.
#pragma once

#include <algorithm>
#include <span>

#include "sim/check/cluster.hpp"

namespace sim::check {

/// Whether a claim must excuse the node: it is paused, or cut off from all of those nodes on which it depends.
template <class N>
bool is_out_of_reach(const Cluster<N>& cluster, NodeId id, std::span<const NodeId> others) {
  const auto is_other = [&](NodeId other) { return other != id; };
  const auto reaches = [&](NodeId other) { return is_other(other) && cluster.in_touch(id, other); };
  return !cluster.in_touch(id, id) || (std::ranges::any_of(others, is_other) && std::ranges::none_of(others, reaches));
}

}  // namespace sim::check
