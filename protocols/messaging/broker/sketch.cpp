#include "protocols/messaging/broker/sketch.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "protocols/messaging/broker/measures.hpp"

namespace protocols::broker {

using sim::check::Sketch;

namespace {

using ByPartition = std::map<std::uint32_t, std::uint64_t>;

void raise_offset(ByPartition& offsets, std::uint32_t partition, std::uint64_t offset) {
  offsets[partition] = std::max(offsets[partition], offset);
}

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  // Committed offsets only grow. So a deposed or crashed leader does no harm, and bridges the time without one.
  ByPartition ends;
  std::map<std::string, ByPartition> committed;
  for (const sim::NodeId id : cluster.members()) {
    const Node& node = cluster.node(id);
    for (const auto& [partition, own] : node.led) raise_offset(ends, partition, own.high_watermark);
    for (const auto& [unused, coordinator] : node.groups) {
      for (const auto& [name, group] : coordinator.groups) {
        for (const auto& [partition, offset] : group.offsets) raise_offset(committed[name], partition, offset);
      }
    }
  }
  // Clients without a group commit only now and then.
  committed.erase("");
  for (const auto& [name, offsets] : committed) {
    std::uint64_t lag = 0;
    for (const auto& [partition, offset] : offsets) lag += std::max(ends[partition], offset) - offset;
    out.gauge("lag in records", name, lag);
  }
  out.gauge("records", "committed", committed_records(cluster));
}

}  // namespace protocols::broker
