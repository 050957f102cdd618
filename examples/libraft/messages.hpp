// libraft's messages and stored data as described values, so that traces and the viewer show their fields.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "sim/node/node.hpp"

namespace libraft {

struct Entry {
  std::uint64_t term = 0;
  std::uint16_t type = 0;
  std::string data;
  SIM_DESCRIBE(Entry, term, type, data)
};
struct Snapshot {
  std::uint64_t index = 0, term = 0;
  std::string data;
  SIM_DESCRIBE(Snapshot, index, term, data)
};

// The fields have the order of those in raft.h.
struct RequestVote {
  std::uint64_t term = 0, last_log_index = 0, last_log_term = 0;
  bool disrupt_leader = false, pre_vote = false;
  SIM_DESCRIBE(RequestVote, term, last_log_index, last_log_term, disrupt_leader, pre_vote)
};
struct RequestVoteResult {
  std::uint64_t term = 0;
  bool vote_granted = false, pre_vote = false;
  SIM_DESCRIBE(RequestVoteResult, term, vote_granted, pre_vote)
};
struct AppendEntries {
  std::uint64_t term = 0, prev_log_index = 0, prev_log_term = 0, leader_commit = 0;
  std::vector<Entry> entries;
  SIM_DESCRIBE(AppendEntries, term, prev_log_index, prev_log_term, leader_commit, entries)
};
struct AppendEntriesResult {
  std::uint64_t term = 0, rejected = 0, last_log_index = 0;
  SIM_DESCRIBE(AppendEntriesResult, term, rejected, last_log_index)
};
struct InstallSnapshot {
  std::uint64_t term = 0;
  Snapshot snapshot;
  SIM_DESCRIBE(InstallSnapshot, term, snapshot)
};

struct Tick {
  SIM_DESCRIBE(Tick)
};
/// A message to oneself: the oldest open write is durable.
struct Synced {
  SIM_DESCRIBE(Synced)
};

struct Vote {
  std::uint64_t term = 0, voted_for = 0;
  SIM_DESCRIBE(Vote, term, voted_for)
};
struct Truncate {
  std::uint64_t index = 0;
  SIM_DESCRIBE(Truncate, index)
};
struct PutSnapshot {
  Snapshot snapshot;
  std::uint32_t trailing = 0;  ///< entries up to its index that stay. 0: it replaces the whole log
  SIM_DESCRIBE(PutSnapshot, snapshot, trailing)
};
/// All writes go to one write-ahead log, so a crash keeps a prefix of them.
using Record = std::variant<Vote, Entry, Truncate, PutSnapshot>;

}  // namespace libraft
