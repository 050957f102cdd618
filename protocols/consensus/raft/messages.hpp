// Messages between Raft servers (Figure 3.1 of the dissertation), messages to oneself, and records on disk.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/payload.hpp"

namespace protocols::raft {

/// One entry of the log. The command is shared by all logs and messages that hold it; a no-op has none. It can be
/// a configuration (members.hpp).
struct Entry {
  std::uint64_t term = 0;
  sim::Payload command;
  SIM_DESCRIBE(Entry, term, command)
};

// ---- on disk --------------------------------------------------------------------------------------------------------

/// Saved before any message of that term is sent. One record, so that a crash cannot separate term and vote.
struct HardState {
  std::uint64_t term = 0;
  std::optional<sim::NodeId> voted_for;
  SIM_DESCRIBE(HardState, term, voted_for)
};

/// Saved by a server whose disk lost entries that it may have acknowledged. It takes no part in elections until its log reaches
/// this far again.
struct Repair {
  std::uint64_t until = 0;
  SIM_DESCRIBE(Repair, until)
};

/// A message to oneself: the loss of entries is saved, so the log may be cut.
struct LossSaved {
  SIM_DESCRIBE(LossSaved)
};
/// A message to oneself: the log durably reaches up to `until` again.
struct LossMended {
  std::uint64_t until = 0;
  SIM_DESCRIBE(LossMended, until)
};

/// The two halves that the mutant term-vote-torn saves instead of a HardState.
struct TornTerm {
  std::uint64_t term = 0;
  SIM_DESCRIBE(TornTerm, term)
};
struct TornVote {
  std::optional<sim::NodeId> voted_for;
  SIM_DESCRIBE(TornVote, voted_for)
};

/// The state machine after the entry at `index`, which has term `term`. It replaces the log up to there.
struct Snapshot {
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  sim::Payload state;
  SIM_DESCRIBE(Snapshot, index, term, state)
};

// ---- between servers ------------------------------------------------------------------------------------------------

/// A candidate asks for a vote (§3.4) and names the last entry of its log (§3.6.1).
struct RequestVote {
  std::uint64_t term = 0;
  std::uint64_t last_index = 0;
  std::uint64_t last_term = 0;
  SIM_DESCRIBE(RequestVote, term, last_index, last_term)
};

/// A leader tells its successor to stand at once (§3.10).
struct TimeoutNow {
  std::uint64_t term = 0;
  SIM_DESCRIBE(TimeoutNow, term)
};

/// The successor's RequestVote. It counts also at a server that hears from its leader (§4.2.3).
struct RequestVoteNow {
  RequestVote ask;
  SIM_DESCRIBE(RequestVoteNow, ask)
};

/// The answer to a RequestVote. A candidate also sends one to itself, as its own vote.
struct Vote {
  std::uint64_t term = 0;
  bool granted = false;
  SIM_DESCRIBE(Vote, term, granted)
};

/// A server asks the others whether they would vote for it in its next term (§9.6). It enters that term only if a majority would.
struct RequestPreVote {
  std::uint64_t term = 0;  ///< the term of the election that it would start
  std::uint64_t last_index = 0;
  std::uint64_t last_term = 0;
  SIM_DESCRIBE(RequestPreVote, term, last_index, last_term)
};

/// The answer to a RequestPreVote. It promises nothing.
struct PreVote {
  std::uint64_t term = 0;  ///< granted: the term of the request; refused: the voter's own term
  bool granted = false;
  SIM_DESCRIBE(PreVote, term, granted)
};

/// The leader replicates entries (§3.5). Without entries: a heartbeat.
struct AppendEntries {
  std::uint64_t term = 0;
  std::uint64_t prev_index = 0;  ///< the index of the entry before these...
  std::uint64_t prev_term = 0;   ///< ...and its term
  std::vector<Entry> entries;
  std::uint64_t commit_index = 0;
  std::uint64_t read_round = 0;  ///< the newest round of reads that the leader has begun (§6.4)
  SIM_DESCRIBE(AppendEntries, term, prev_index, prev_term, entries, commit_index, read_round)
};

/// The answer to AppendEntries and to InstallSnapshot.
struct AppendReply {
  std::uint64_t term = 0;
  bool success = false;
  std::uint64_t index = 0;       ///< success: the log equals the leader's up to here; refused: the prev_index of the request
  std::uint64_t hint_index = 0;  ///< refused: the newest entry that may agree with the leader's log...
  std::uint64_t hint_term = 0;   ///< ...and its term
  std::uint64_t read_round = 0;  ///< copied from the request
  bool repairing = false;        ///< refused: its disk lost entries that it had acknowledged
  SIM_DESCRIBE(AppendReply, term, success, index, hint_index, hint_term, read_round, repairing)
};

/// The leader sends its snapshot to a follower that needs entries which the leader's log no longer has (§5.3).
struct InstallSnapshot {
  std::uint64_t term = 0;
  Snapshot snapshot;
  SIM_DESCRIBE(InstallSnapshot, term, snapshot)
};

// ---- to oneself: sent after a write, so they arrive once it is durable ------------------------------------------------

/// The leader's own log is durable up to `index` (§10.2.1: it writes to its disk while it sends to the followers).
struct Persisted {
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  std::uint64_t round = 0;  ///< the leader's round of reads when it was written
  SIM_DESCRIBE(Persisted, term, index, round)
};

/// The snapshot up to `index` is durable: now the log may be cut.
struct SnapshotSaved {
  std::uint64_t index = 0;
  bool installed = false;  ///< true: it came from the leader; false: this server took it
  SIM_DESCRIBE(SnapshotSaved, index, installed)
};

// ---- what observers are told ------------------------------------------------------------------------------------------

/// A server has answered a RequestPreVote with yes.
struct PreVoted {
  std::uint64_t last_index = 0;  ///< of the server that asked
  std::uint64_t last_term = 0;
  SIM_DESCRIBE(PreVoted, last_index, last_term)
};

/// A leader sends its heartbeats.
struct Heartbeat {
  std::uint64_t term = 0;
  SIM_DESCRIBE(Heartbeat, term)
};

/// A leader has accepted an operator's request to hand over.
struct TransferAsked {
  SIM_DESCRIBE(TransferAsked)
};

/// A server has refused a RequestPreVote because it hears from its leader.
struct LeaderProtected {
  SIM_DESCRIBE(LeaderProtected)
};

// ---- timers ---------------------------------------------------------------------------------------------------------

/// The server has heard no leader for this time, and starts an election. A leader checks which servers have answered it.
struct ElectionTimeout {
  SIM_DESCRIBE(ElectionTimeout)
};

/// The leader gives a transfer up, and takes commands again.
struct TransferTimeout {
  SIM_DESCRIBE(TransferTimeout)
};

/// Time for the leader's next heartbeat.
struct HeartbeatTimeout {
  SIM_DESCRIBE(HeartbeatTimeout)
};

}  // namespace protocols::raft
