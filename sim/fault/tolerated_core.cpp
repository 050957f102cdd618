#include "sim/fault/tolerated_core.hpp"

#include <algorithm>
#include <vector>

#include "sim/fault/shuffle.hpp"

namespace sim::faults {

// The nodes that stop and those that are cut off come from one order. So together they are no more than the larger limit.
ToleratedCore::ToleratedCore(std::span<const LastingTolerance> systems, std::span<const NodeId> spared, std::uint64_t seed)
    : systems_(systems) {
  Rng rng(seed, "core", 0);
  for (const LastingTolerance& system : systems) {
    std::vector<NodeId> order = system.members;
    std::erase_if(order, [&](NodeId id) { return std::ranges::binary_search(spared, id); });
    shuffle(order, order.size(), rng);
    for (std::size_t i = 0; i < order.size(); ++i) {
      if (i < system.max_stopped) may_stop_.insert(order[i]);
      if (system.has_partitions && i < (system.members.size() - 1) / 2) may_be_cut_.insert(order[i]);
    }
  }
  outside_ = may_stop_;
  outside_.insert(may_be_cut_.begin(), may_be_cut_.end());
}

bool ToleratedCore::may_last_at(NodeId node, FaultKind kind) const {
  if (kind == FaultKind::crash || kind == FaultKind::kill) return may_stop_.contains(node);
  return kind == FaultKind::partition && may_be_cut_.contains(node);
}

Pick ToleratedCore::narrowed(Pick pick, FaultKind kind) const {
  std::erase_if(pick.nodes, [&](NodeId id) { return !may_last_at(id, kind); });
  return pick;
}

// A leader outside the core may keep its role. So clients and other systems must still reach it.
bool ToleratedCore::stays_within_system(const Fault& partition) const {
  const auto has_both_sides = [&](const LastingTolerance& system) {
    const auto is_member = [&](NodeId id) { return std::ranges::binary_search(system.members, id); };
    return std::ranges::all_of(partition.target.nodes, is_member) && std::ranges::all_of(partition.others.nodes, is_member);
  };
  return partition.others.role.empty() && std::ranges::any_of(systems_, has_both_sides);
}

bool ToleratedCore::tolerates(const Fault& fault) const {
  const bool is_decided_later = fault.is_directed() || fault.trap || fault.in_save || !fault.target.role.empty();
  if (is_decided_later || fault.target.nodes.empty()) return false;
  if (!std::ranges::all_of(fault.target.nodes, [&](NodeId id) { return may_last_at(id, fault.kind); })) return false;
  return fault.kind != FaultKind::partition || stays_within_system(fault);
}

}  // namespace sim::faults
