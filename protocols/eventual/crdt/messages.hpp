// Messages between replicas in each style, records on disk, and timers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "protocols/eventual/crdt/any.hpp"
#include "sim/core/cow_log.hpp"
#include "sim/core/describe.hpp"

namespace protocols::crdt {

// ---- state-based -----------------------------------------------------------------------------------------------------

/// A replica's whole state and its edits. The op-based style uses it too, for a peer that lacks operations which the sender has
/// forgotten.
struct StateMessage {
  ReplicaId from;
  VersionVector known;
  AnyCrdt state;
  SIM_DESCRIBE(StateMessage, from, known, state)
};

// ---- op-based --------------------------------------------------------------------------------------------------------

/// An operation: its name, the edits that its source knew, and its effect.
struct LoggedOp {
  Dot dot;
  VersionVector past;
  Any op;
  SIM_DESCRIBE(LoggedOp, dot, past, op)
};

/// Operations, each after those that it depends on, and the edits that the sender knows.
struct Ops {
  ReplicaId from;
  VersionVector known;
  std::vector<LoggedOp> ops;
  SIM_DESCRIBE(Ops, from, known, ops)
};

/// Names the edits that the sender knows. The answer contains the missing ones.
struct Have {
  ReplicaId from;
  VersionVector known;
  SIM_DESCRIBE(Have, from, known)
};

// ---- delta-based (Almeida et al. 2018, Algorithm 2) ------------------------------------------------------------------

/// The sender's deltas numbered (since, until], joined. If `since` is 0, this is the whole state.
struct Interval {
  ReplicaId from;
  std::uint64_t since = 0;
  std::uint64_t until = 0;
  VersionVector known;  ///< the edits that the sender knew at `until`
  Any delta;
  SIM_DESCRIBE(Interval, from, since, until, known, delta)
};

/// The acknowledgement: the receiver has joined all deltas of a sender up to that number.
struct Joined {
  ReplicaId from;
  ReplicaId of;  ///< the sender of the deltas
  std::uint64_t until = 0;
  SIM_DESCRIBE(Joined, from, of, until)
};

// ---- clients (editor.hpp) --------------------------------------------------------------------------------------------

struct EditRequest {
  std::uint64_t request = 0;
  Any edit;
  SIM_DESCRIBE(EditRequest, request, edit)
};

struct ReadRequest {
  std::uint64_t request = 0;
  SIM_DESCRIBE(ReadRequest, request)
};

/// The answer to both.
struct Reply {
  std::uint64_t request = 0;
  std::string value;  ///< what the replica shows now, as JSON
  SIM_DESCRIBE(Reply, request, value)
};

// ---- timers ----------------------------------------------------------------------------------------------------------

/// The user at this replica edits.
struct EditTimer {
  SIM_DESCRIBE(EditTimer)
};

/// Time for anti-entropy with one peer.
struct GossipTimer {
  SIM_DESCRIBE(GossipTimer)
};

// ---- for observers ---------------------------------------------------------------------------------------------------

/// The replica looks for differences with another one.
struct Gossips {
  SIM_DESCRIBE(Gossips)
};

// ---- on disk ---------------------------------------------------------------------------------------------------------

/// Everything that a replica must remember, in one record, so that no part survives a crash without the others.
struct Saved {
  std::optional<ReplicaId> id;
  VersionVector known;
  AnyCrdt state;
  std::uint64_t sequence = 0;                 ///< delta: the number of its newest delta
  std::map<ReplicaId, std::uint64_t> joined;  ///< delta: for each sender, the last of its deltas joined
  VersionVector base;                         ///< op: the edits that are no longer in `ops`
  std::vector<LoggedOp> ops;                  ///< op: the others, in the order in which they were applied
  /// op: the beginning of a long log, which `ops` continues. Successive records share it, so a save does not copy the log.
  /// Its operations that `base` has are forgotten.
  sim::CowLog<LoggedOp> older_ops{};
  SIM_DESCRIBE(Saved, id, known, state, sequence, joined, base, ops, older_ops)
};

/// By client: its latest EditRequest, of which the network may deliver another copy.
struct LastRequests {
  std::map<sim::NodeId, std::uint64_t> by_client;
  SIM_DESCRIBE(LastRequests, by_client)
};

}  // namespace protocols::crdt
