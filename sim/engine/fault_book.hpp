// FaultBook: the faults of a run, the nodes that each one hit, and the nodes that it still affects.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/cow_table.hpp"
#include "sim/engine/added.hpp"
#include "sim/engine/fault.hpp"
#include "sim/engine/topology.hpp"
#include "sim/trace/record.hpp"

namespace sim {

/// Whether the fault affects messages between hosts, and no host itself.
constexpr bool hits_links(FaultKind kind) {
  return kind == FaultKind::partition || kind == FaultKind::clog || kind == FaultKind::link;
}

/// Whether the fault decides about one timer that is set, or one message in flight.
constexpr bool takes_event(FaultKind kind) {
  return kind == FaultKind::fire || kind == FaultKind::deliver || kind == FaultKind::drop;
}

/// The state in which a fault keeps its nodes. The effects of other kinds add up, so each end can undo its own part.
enum class Hold : std::uint8_t { none, down, paused, twinned };

constexpr Hold hold_of(FaultKind kind) {
  using enum FaultKind;
  if (kind == crash || kind == kill || kind == stop || kind == upgrade) return Hold::down;
  if (kind == pause) return Hold::paused;
  return kind == twin ? Hold::twinned : Hold::none;
}

/// The program of nodes after an upgrade.
struct Version {
  NodeBox node;      ///< each node begins as a copy of this
  std::string name;  ///< for reports: "mutant ack-before-fsync"; empty: the version from the beginning of the run
};

/// A planned fault and its effects.
struct InjectedFault {
  Fault fault;
  Rc<Version> version{};         ///< for an upgrade
  std::vector<NodeId> hit{};     ///< the nodes that it hit when it began
  std::vector<HostId> hosts{};   ///< the hosts that it hit, if it affects hosts
  bool active = false;           ///< it has begun and has not ended
  std::vector<NodeId> others{};  ///< `fault.others` when it began. `fault` is hashed, so it never changes
  std::vector<NodeId> absent{};  ///< the nodes that it names, and that did not exist when it began
  std::string struck_at{};       ///< of a trap that has struck: delegated::Strike::where
  std::optional<NodeId> struck_in{};
  std::optional<NodeId> cued_by{};  ///< the node that gave its cue
  std::string taken{};              ///< the name of the timer or message that it took
  std::vector<NodeId> held{};       ///< those of `hit` that it keeps in the state of hold_of()
  std::vector<NodeId> overlapped{};  ///< those of `hit` that another fault had brought down or into that state
  std::vector<NodeId> outlasting{};  ///< those of `hit` that another fault kept in that state when this one ended
};

/// Faults are numbered from 0 in the order in which they were planned. None is ever deleted.
class FaultBook {
 public:
  std::uint32_t plan(Fault fault, Rc<Version> version = {});
  std::uint32_t size() const { return static_cast<std::uint32_t>(planned_.size()); }
  const InjectedFault& operator[](std::uint32_t number) const { return planned_[number]; }
  InjectedFault& change(std::uint32_t number);
  /// The fault begins or ends.
  void set_active(std::uint32_t number, bool active);
  const std::vector<std::uint32_t>& active() const { return active_; }
  /// What the scenario says about the nodes that faults add. Null: nothing.
  const Rc<Placements>& placements() const { return placements_; }
  void place_added(Rc<Placements> placements) { placements_ = std::move(placements); }

  /// The nodes that a fault still affects. Empty if it has not begun, has ended, was repaired by another, or has only an
  /// immediate effect.
  std::vector<NodeId> ailed_by(std::uint32_t number, const Topology& topology) const;
  /// An active fault that keeps the node in that state.
  std::optional<std::uint32_t> holder(NodeId id, Hold how) const;
  /// Whether one of the two nodes is slow, or has a wrong clock.
  bool disturbs(NodeId a, NodeId b) const;
  /// The latest fault that filled the disk of this host, or kNoFault.
  std::uint32_t filled(HostId host) const;

  /// Each fault whose set of affected nodes has changed since the last call.
  std::vector<FaultRecord::Ailing> changes(const Topology& topology);
  /// The next call of changes() returns all active faults.
  void forget_changes() { known_.clear(); }

  /// See delegated::Preparing.
  struct Postponement {
    std::vector<NodeId> preparing;
    std::vector<std::uint32_t> faults;
  };
  Postponement postponement;

 private:
  CowTable<InjectedFault> planned_;
  Rc<Placements> placements_;
  std::vector<std::uint32_t> active_;       // by number
  std::vector<std::vector<NodeId>> known_;  // by fault: the affected nodes at the last call of changes()
};

}  // namespace sim
