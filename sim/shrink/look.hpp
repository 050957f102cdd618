// Look: the state of a node as a tree, and the changes that one event makes to it.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "sim/core/difference.hpp"
#include "sim/scenario/run.hpp"

namespace sim {

/// A node as a tree with three members:
/// - "status": up, paused or down;
/// - "state": its own fields, for a node that is down as they were when it crashed;
/// - "disk": "written" and "synced" (numbers of writes), "slots", "logs" and "files". For a real server these are only the
///   bookkeeping of its node, and "unsynced" has its files, if the scenario's ProgramContext lists them.
Value node_state(const Run& run, NodeId node);

/// Whether it is the node_state() of a real server. Its "disk" has "unsynced", which is nil while the node is down.
bool has_real_files(const Value& state);
/// A member of "unsynced" in words: "the last 38 bytes of 2,451".
std::string unsynced_text(const Value& file);

/// Changes of a node_state(), without the counts of writes if that is of a real server.
std::vector<Difference> without_bookkeeping(std::vector<Difference> changes, const Value& state);

/// A message or a timer as a tree, with the names of nodes. Nil for an empty payload.
Value payload_value(const World& world, const Payload& what);

/// The same tree without its members named "mutant", at any depth.
Value without_mutants(const Value& value);

/// The role of a node ("leader"), or empty.
std::string_view node_role(const Run& run, NodeId node);

/// The active timers of a node, the next one first. It is a list of maps with "type", "value" and "due" (ns).
Value node_timers(const Run& run, NodeId node);

/// The changes that an event made to a node.
struct NodeChange {
  NodeId node{};
  std::vector<Difference> changes;  ///< differences in node_state() between before and after
};

/// One event with its effects.
struct Look {
  Value event;                    ///< the event as its line of a trace
  std::vector<Value> asides;      ///< its other lines: notes, marks, observations, lost or duplicated messages
  std::vector<NodeChange> nodes;  ///< in the order of the request
};

/// Takes the next step of a run that is not over. Returns the event, and its changes to these nodes.
Look look_at_next(Run& run, std::span<const NodeId> nodes);

}  // namespace sim
