#include "protocols/eventual/crdt/sketch.hpp"

#include <set>
#include <string>

#include "protocols/eventual/crdt/tracker.hpp"

namespace protocols::crdt {

using sim::check::Sketch;

namespace {

std::uint64_t edits_in(const VersionVector& known) {
  std::uint64_t sum = 0;
  for (const auto& [replica, count] : known.counts) sum += count;
  return sum;
}

/// Empty if it is too long for a ribbon: a part of it would hide where the replicas differ.
std::string short_value(const Replica& replica) {
  constexpr std::size_t kLongest = 60;
  const std::string value = replica.state.value_json();
  return value.size() <= kLongest ? value : std::string();
}

}  // namespace

void draw_state(const sim::check::Cluster<Replica>& cluster, Sketch& out) {
  out.tracking = &edit_tracking();
  VersionVector all;
  std::set<std::uint64_t> values;
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    all.join(cluster.node(id).known);
    values.insert(cluster.node(id).state.value_digest());
  }
  out.gauge("distinct values", "among the replicas", values.size());

  constexpr std::size_t kMostLines = 7;
  const bool line_for_each = cluster.members().size() <= kMostLines;
  const std::uint64_t edits = edits_in(all);
  std::uint64_t all_missing = 0;
  for (const sim::NodeId id : cluster.members()) {
    const Replica& replica = cluster.node(id);
    const std::uint64_t known = edits_in(replica.known);
    out.roles.push_back({.node = id, .name = known < edits ? "behind" : "up to date", .detail = short_value(replica)});
    if (out.wants_logs) out.holdings.push_back({.node = id, .text = replica.state.value_json()});
    if (!cluster.up(id)) continue;
    if (line_for_each) out.gauge("missing edits", cluster.name(id), edits - known);
    all_missing += edits - known;
  }
  if (!line_for_each) out.gauge("missing edits", "all replicas", all_missing);
}

}  // namespace protocols::crdt
