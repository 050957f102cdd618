// The life cycle of nodes and processes: begin, go down, restart, pause, continue, and end for good.
#pragma once

#include <cstdint>

#include "sim/engine/stage.hpp"

namespace sim {

/// The node begins with this value after a time. Messages that arrive before its start() are lost.
void begin_node(Stage& stage, NodeId id, NodeBox node, Duration after);
/// Reports to the sink a node that did not exist at the beginning of the run.
void record_birth(Stage& stage, NodeId id, NodeId by);

/// The node goes down. Its memory, timers and unsent messages are lost. A power loss also loses unsynced writes, at random. If
/// only the process ends, the operating system still has them. The state stays readable for claims and reports. False: the node
/// was already down.
bool halt_node(Stage& stage, NodeId id, std::uint32_t by_fault, bool power_loss);
/// What a power loss does to the disk of a node that is down.
void lose_unsynced_writes(Stage& stage, NodeId id);
void wipe_disk(Stage& stage, NodeId id);
/// A node of the scenario that is down starts again. False: it was up, or it has ended for good.
bool restart_node(Stage& stage, NodeId id);

bool pause_node(Stage& stage, NodeId id, std::uint32_t by_fault);
/// A paused node continues. Waiting events are handled in the order of their arrival, or after the timers that came due. False:
/// it was not paused.
bool resume_node(Stage& stage, NodeId id, bool timers_first);

/// The process of this node ends. The node that spawned it gets a message if both are on the same host.
void end_process(Stage& stage, NodeId id, Ending how, std::int32_t code);
/// The host loses power, with the machines at its site. Processes that were spawned end for good. The nodes that were up are added
/// to `hit`; false: there were none. `wipe`: their disks are lost too.
bool power_off(Stage& stage, HostId id, std::uint32_t by_fault, bool wipe, std::vector<NodeId>& hit);
/// A process is asked to end, and killed after `grace`. A node that joined a group leaves it.
void ask_to_stop(Stage& stage, NodeId by, NodeId who, Duration grace);
/// The process of this node uses this much memory from now on. If the host does not have it, a process is killed.
void use_memory(Stage& stage, NodeId id, std::uint64_t bytes);

}  // namespace sim
