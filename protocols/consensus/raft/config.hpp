// The settings of Raft and the sources of their defaults.
#pragma once

#include <cstdint>
#include <string>

#include "protocols/consensus/raft/bugs.hpp"
#include "sim/core/describe.hpp"

namespace protocols::raft {

/// How a linearizable read is served (dissertation, §6.4).
enum class ReadMode : std::uint8_t {
  read_index,  ///< from the leader's state, once a quorum has confirmed that it still leads
  log,         ///< as a command in the log
  lease,       ///< as read_index, and then without asking for as long as nobody else can be elected (§6.4.1)
};
SIM_DESCRIBE_ENUM(ReadMode, read_index, log, lease)

/// How the voters change.
enum class ChangeMode : std::uint8_t {
  single,  ///< one server at a time (§4.1)
  joint,   ///< several at once, by joint consensus (§4.3)
};
SIM_DESCRIBE_ENUM(ChangeMode, single, joint)

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// The settings that a scenario can change.
struct Config {
  sim::Duration election_timeout_min = 150_ms;  // §9.3: 150-300 ms
  sim::Duration election_timeout_max = 300_ms;
  sim::Duration heartbeat_interval = 50_ms;   // well below the timeout; in the paper: half of its minimum
  std::uint32_t max_entries_per_append = 64;  // hashicorp/raft 1.x: MaxAppendEntries 64
  std::uint32_t max_in_flight = 256;          // etcd 3.5: MaxInflightMsgs 256
  std::uint64_t snapshot_after = 1000;        // etcd 3.5: 10 000; hashicorp: 8192; small here, so that runs have some
  sim::Duration snapshot_resend = 300_ms;     // a few round trips, so that three losses in a row do not cost a second each
  ReadMode reads = ReadMode::read_index;
  bool pre_vote = true;      // §9.6; etcd: PreVote
  bool check_quorum = true;  // §6.2; etcd: CheckQuorum
  ChangeMode changes = ChangeMode::single;
  std::uint32_t learners = 0;
  SIM_DESCRIBE(Config, election_timeout_min, election_timeout_max, heartbeat_interval, max_entries_per_append, max_in_flight,
               snapshot_after, snapshot_resend, reads, pre_vote, check_quorum, changes, learners)

  /// The first problem with this combination of settings, or "".
  std::string wrong() const;
};

}  // namespace protocols::raft
