// FaultInjector: applies the effects of a fault to hosts, processes and links when it begins, and undoes them when it ends.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/engine/fault_book.hpp"
#include "sim/engine/stage.hpp"

namespace sim {

/// Exists for one event. The end of a fault undoes only the effects of that fault.
class FaultInjector {
 public:
  FaultInjector(Stage& stage, FaultBook& book) : stage_(&stage), topology_(&stage.topology), book_(&book) {}

  void begin(std::uint32_t number);
  void end(std::uint32_t number);
  /// What a node has told, if it is about faults (delegated.hpp).
  void hear(NodeId id, const Payload& told);
  /// Whether this event of a fault does not happen now: the fault must wait, or has ended early.
  bool puts_off(std::uint32_t number, FaultPhase phase);
  /// A crash that waited for a save happens now, or a trap strikes.
  void strike(std::uint32_t number, NodeId id);
  /// Whether a crash during a save must still happen. False if the node is down for another reason. Also false if the fault has
  /// ended or the node was healed during the save, because then no event would restart the node.
  bool still_strikes(const Event& event) const;

  /// Reports the effects of the last event's fault to the sink.
  void record(std::uint32_t number) const;

 private:
  NodeSlot& change(NodeId id) { return topology_->change(id); }

  /// The nodes that a target names and that exist, in the target's order.
  std::vector<NodeId> present(std::span<const NodeId> named) const;
  std::vector<NodeId> resolve(const Target& target, Time now = {}) const;

  // A fault begins.
  template <class Act>
  void begin_on_processes(std::uint32_t number, const std::vector<NodeId>& aimed, Act&& act);
  void begin_on_hosts(std::uint32_t number, const std::vector<NodeId>& aimed);
  void begin_on_links(std::uint32_t number, const std::vector<NodeId>& aimed);
  void delegate(std::span<const NodeId> nodes);
  void spring(NodeId id, std::uint32_t number, const std::string& where);
  void strike_trap(std::uint32_t number, NodeId id);
  bool set_trap(NodeId id, std::uint32_t number);
  bool kill(NodeId id, std::uint32_t number);
  bool destroy_data(const Fault& fault, NodeId id);
  bool install(const Version& version, NodeId id, Duration grace);
  void spawn_more(const std::string& group, std::uint32_t count, std::vector<NodeId>& hit);
  void transfer(std::uint32_t number, const std::vector<NodeId>& aimed);
  void retire(const Fault& fault, std::span<const NodeId> aimed, std::vector<NodeId>& hit);
  bool resume(NodeId id);
  bool start_twin(NodeId original);
  Disturbance disturbance(const Fault& fault, std::span<const NodeId> side) const;

  // A fault ends.
  void mend_node(std::uint32_t number, NodeId id);
  void mend_host(std::uint32_t number, HostId id);
  void mend_disk(std::uint32_t number, HostId id);
  void end_earlier_links(std::uint32_t number);
  void end_twin(NodeId original);
  void heal_core(std::span<const NodeId> core);

  // Faults that meet at one node: fault_overlaps.cpp.
  /// After the fault has acted on the node, or has found it in its state already.
  void hold(std::uint32_t number, NodeId id);
  /// No fault keeps the node in that state any more.
  void release(NodeId id, Hold how);
  void cut_power(std::uint32_t number, HostId host, bool wipe);
  void restore_power(std::uint32_t number);
  bool cuts_power(std::uint32_t number, HostId host) const;
  void share_outage(NodeId added);
  bool restart(NodeId id);
  void restart_unless_held(NodeId id);
  void resume_unless_held(NodeId id);

  Stage* stage_;
  Topology* topology_;
  FaultBook* book_;
};

}  // namespace sim
