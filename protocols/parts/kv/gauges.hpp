// Charts that compare the servers of a system.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::kv {

using ByNode = std::map<sim::NodeId, std::uint64_t>;

/// A line for each node. If the system has too many nodes to tell their lines apart, only the highest and the lowest value.
/// `nodes` counts also those without a value, so that a crash does not change the kind of the lines.
inline void gauge_by_node(const sim::View& view, const std::string& chart, const ByNode& values, std::size_t nodes,
                          sim::check::Sketch& out) {
  constexpr std::size_t kMostLines = 7;
  if (values.empty()) return;
  if (nodes <= kMostLines) {
    for (const auto& [id, value] : values) out.gauge(chart, view.directory().node_names[sim::index(id)], value);
    return;
  }
  const auto [lowest, highest] = std::ranges::minmax_element(values, {}, &ByNode::value_type::second);
  out.gauge(chart, "highest", highest->second);
  out.gauge(chart, "lowest", lowest->second);
}

/// The same with `value_of(const N&)` of each member that is up.
template <class N, class ValueOf>
void gauge_members(const sim::check::Cluster<N>& cluster, const std::string& chart, const ValueOf& value_of,
                   sim::check::Sketch& out) {
  ByNode values;
  for (const sim::NodeId id : cluster.members()) {
    if (cluster.up(id)) values[id] = value_of(cluster.node(id));
  }
  gauge_by_node(cluster.view(), chart, values, cluster.members().size(), out);
}

}  // namespace protocols::kv
