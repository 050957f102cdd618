// Members: a configuration of a Raft cluster (§4). It is an entry of the log, and counts from the moment it is appended.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/payload.hpp"

namespace protocols::raft {

inline bool has(std::span<const sim::NodeId> servers, sim::NodeId one) {
  return std::find(servers.begin(), servers.end(), one) != servers.end();
}

/// Each list is in the order of the addresses.
struct Members {
  std::uint64_t index = 0;  ///< of its entry; 0: the founders, who have none
  std::vector<sim::NodeId> voters{};
  std::vector<sim::NodeId> outgoing{};  ///< joint consensus (§4.3): the old voters, of whom a majority must agree too
  std::vector<sim::NodeId> learners{};  ///< they get the log, and do not count (§4.2.1)
  SIM_DESCRIBE(Members, index, voters, outgoing, learners)

  /// These servers, of which the last `learners` do not vote. One always does.
  static Members of(std::span<const sim::NodeId> servers, std::size_t learners);
  /// Whether it has the same servers in the same roles.
  bool same_as(const Members& other) const {
    return voters == other.voters && outgoing == other.outgoing && learners == other.learners;
  }
  bool votes(sim::NodeId id) const { return has(voters, id) || has(outgoing, id); }
  std::vector<sim::NodeId> everyone() const;
  /// Whether so many of `voters` and so many of `outgoing` are a quorum.
  bool is_quorum(std::size_t of_voters, std::size_t of_outgoing) const {
    return of_voters > voters.size() / 2 && (outgoing.empty() || of_outgoing > outgoing.size() / 2);
  }
  /// Whether the servers for which `agrees` is true are one.
  template <class Agrees>
  bool is_quorum(const Agrees& agrees) const {
    const auto count = [&](const auto& half) { return static_cast<std::size_t>(std::count_if(half.begin(), half.end(), agrees)); };
    return is_quorum(count(voters), count(outgoing));
  }
};

/// The state in a snapshot that replaces a configuration's entry too (§5.1).
struct StateAndMembers {
  sim::Payload state;
  Members members;
  SIM_DESCRIBE(StateAndMembers, state, members)
};

}  // namespace protocols::raft
