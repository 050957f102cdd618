#include "protocols/replication/isr/sketch.hpp"

#include <algorithm>

#include "protocols/parts/kv/gauges.hpp"

namespace protocols::isr {

using sim::check::Sketch;

namespace {

Sketch::Log sketched_copy(const sim::CowLog<Record>& records, const Partition& copy, sim::NodeId id) {
  Sketch::Log out{.node = id, .snapshot = records.first() - 1, .committed = copy.high_watermark};
  for (std::uint64_t i = records.first(); i <= records.last(); ++i) out.add(i, records.at(i).epoch);
  return out;
}

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  kv::ByNode ends;
  std::uint64_t longest = 0;
  const PartitionState* newest = nullptr;
  for (const sim::NodeId id : cluster.members()) {
    const Partition* copy = cluster.node(id).copy();
    if (copy == nullptr) continue;
    const sim::CowLog<Record>& records = cluster.log<Record>(id, log_name(0));
    if (out.wants_logs) out.logs.push_back(sketched_copy(records, *copy, id));
    if (!cluster.up(id)) continue;
    ends[id] = records.last();
    longest = std::max(longest, records.last());
    if (newest == nullptr || copy->state.partition_epoch > newest->partition_epoch) newest = &copy->state;
  }
  if (newest == nullptr) return;

  kv::ByNode lag;
  for (const auto& [id, end] : ends) lag[id] = longest - end;
  kv::gauge_by_node(cluster.view(), "lag in records", lag, cluster.members().size(), out);
  out.gauge("replicas", "in sync", newest->isr.size());
  out.gauge("replicas", "needed", newest->least_isr());
}

}  // namespace protocols::isr
