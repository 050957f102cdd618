// ToleratedCore: the nodes at which one seed leaves faults in place, within what each system tolerates.
//
// As in TigerBeetle's liveness mode, the other nodes form a core that is healed, and must make progress on its own.
#pragma once

#include <set>
#include <span>

#include "sim/fault/plan.hpp"

namespace sim::faults {

class ToleratedCore {
 public:
  /// With no node outside it.
  ToleratedCore() = default;
  /// `spared` are the nodes whose data the atlas protects, in order. They are in the core, because the others may need them.
  ToleratedCore(std::span<const LastingTolerance> systems, std::span<const NodeId> spared, std::uint64_t seed);

  const std::set<NodeId>& outside() const { return outside_; }
  /// Those of the pick's nodes at which a fault of that kind may last.
  Pick narrowed(Pick pick, FaultKind kind) const;
  /// Whether this fault may outlast the end of faults.
  bool tolerates(const Fault& fault) const;

 private:
  bool may_last_at(NodeId node, FaultKind kind) const;
  bool stays_within_system(const Fault& partition) const;

  std::span<const LastingTolerance> systems_;
  std::set<NodeId> outside_;
  std::set<NodeId> may_stop_;
  std::set<NodeId> may_be_cut_;
};

}  // namespace sim::faults
