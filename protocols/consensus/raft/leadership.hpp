// The promises about who leads: only voters (§4.2.1, §4.2.2), and a leader that hands over does so soon or not at all (§3.10).
#pragma once

#include <cstdint>

#include "protocols/consensus/raft/claims.hpp"

namespace protocols::raft {

/// A server that is elected votes in its configuration: it is neither a learner nor known to be removed. A leader that removes
/// itself steps down once that is committed.
class OnlyVotersLead {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::uint64_t term = 0;        // the newest one that it has led
    std::uint32_t heartbeats = 0;  // in that term, after its removal
  };
  PerNode<Seen> seen_;
};

/// A leader refuses writes while it hands over. So it gives up a transfer that is not complete after about an election timeout.
/// The bound is twice the longest election timeout from the operator's last request.
///
/// A leader that is paused or overloaded is late with all its timers, through no fault of the protocol. So the witness is a
/// heartbeat whose timer was set after the bound had passed.
class TransferEnds {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Transfer {
    std::uint64_t term = 0;  // 0: there is none
    sim::Time began{};
    sim::Time began_by_its_clock{};
    bool overdue = false;  // at its last heartbeat
  };
  PerNode<Transfer> transfers_;
};

}  // namespace protocols::raft
