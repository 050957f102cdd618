// The claims of Multi-Paxos, checked by an observer who sees all servers. The claims about ballots and chosen commands are PMS's
// P1 to P2c and PMMC's invariants, seen from the acceptors' logs. A command is chosen if a quorum has it on its disks.
//
// Each claim is checked after every event. So it remembers what it saw of every server and looks only at new records. Slots below
// every server's snapshot are forgotten.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/consensus/paxos/node.hpp"
#include "protocols/parts/kv/liveness.hpp"
#include "protocols/parts/log/safety.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"
#include "sim/core/cow_log.hpp"

namespace protocols::paxos {

using Cluster = sim::check::Cluster<Node>;
using sim::check::PerNode;
using sim::check::Violation;

/// A set of servers, by their places in the cluster, with its size. The first 64 places need no allocated memory.
class Places {
 public:
  /// False if it was already in the set.
  bool add(std::size_t place);
  std::size_t size() const { return size_; }

 private:
  std::uint64_t first_ = 0;
  std::size_t size_ = 0;
  std::vector<std::size_t> rest_;
};

/// The rules about what is proposed and chosen in a slot.
enum class SlotRule : std::uint8_t {
  one_proposal_per_ballot,  ///< a ballot has one command per slot, and its owner proposed it (PMS 2.2; PMMC, 2.3)
  chosen_is_proposed,       ///< once a command is chosen, every higher ballot proposes it (PMS, P2b)
  one_command_chosen,       ///< at most one command is chosen in a slot (PMS 2.1)
  learned_is_chosen,  ///< a command that a server takes for chosen is chosen (PMS 2.1: "a process never learns that a value is
                      ///< chosen unless ...")
};

/// Checks one rule. It follows every acceptor's log. A vote counts once the disk has it, because nobody hears of it before. A
/// command is chosen when a quorum of phase 2 has votes for it in one ballot. Each claim follows the logs by itself.
class SlotClaim {
 public:
  explicit SlotClaim(SlotRule rule) : rule_(rule) {}
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Proposal {
    Ballot ballot;
    std::uint64_t command = 0;  // its digest
    sim::NodeId by{};           // the server in which it was first seen
    Places acceptors;
  };
  struct Slot {
    Proposal first;               // in the order in which they were seen; most slots have one
    std::vector<Proposal> later;  // the others
    bool chosen = false;
    Ballot ballot;              // if chosen: in this ballot
    std::uint64_t command = 0;  // if chosen: its digest
  };
  struct Pending {
    std::uint64_t written = 0;  // the disk's newest write when the record was seen
    std::uint64_t record = 0;   // records up to this one are durable when that write is
  };
  struct Watch {
    std::uint64_t written = 0;  // the disk's newest write
    std::uint64_t seen = 0;     // the last record looked at
    std::uint64_t durable = 0;  // the last record that is durable
    std::uint64_t base = 0;
    std::uint64_t commit = 0;
    std::vector<Pending> pending;
  };
  Violation look_at_log(const Cluster& cluster, sim::NodeId id, Watch& w, bool restarted);
  Violation look_at_commits(const Cluster& cluster, sim::NodeId id, Watch& w);
  Violation proposed(const Cluster& cluster, sim::NodeId id, const Record& r);
  Violation count(const Cluster& cluster, sim::NodeId id, Watch& w, std::uint64_t up_to);
  Violation voted(const Cluster& cluster, sim::NodeId id, const Record& r);
  void forget(const Cluster& cluster);
  Violation report(SlotRule rule, std::string text) const;
  Slot* find(std::uint64_t slot) { return slot <= base_ || slot > base_ + slots_.size() ? nullptr : &slots_[slot - base_ - 1]; }
  static Proposal* find(Slot& slot, const Ballot& ballot);

  SlotRule rule_;
  PerNode<Watch> watches_;
  sim::check::Restarts restarts_;
  std::uint64_t base_ = 0;   // every server's snapshot has the slots up to here
  std::vector<Slot> slots_;  // those after it
};

/// An acceptor's promise only rises, also across crashes (PMMC, A1). A promise that others may know of is never taken back. So no
/// candidate counts a promise that is not durable.
class PromiseMonotone {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    Ballot promised;
    std::uint64_t written = 0;  // the disk's newest write when it was first seen
    Ballot told;                // the highest promise that is durable, or would be if it had been saved
  };
  PerNode<Seen> seen_;
};

/// An acceptor remembers its votes, also across crashes. For each it has a vote of that ballot or a higher one, or a snapshot of
/// the slot, or it knows that it has lost votes (PMS 2.5).
class VotesStay {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Untold {
    std::uint64_t written = 0;  // the disk's newest write when the vote was seen
    std::uint64_t slot = 0;
    Ballot ballot;
  };
  struct Seen {
    std::uint64_t written = 0;   // the disk's newest write
    std::uint64_t record = 0;    // the last record looked at
    std::uint64_t base = 0;      // the node's base_index
    std::uint64_t damages = 0;   // the node's number of losses
    std::vector<Ballot> told;    // for each slot after base: the highest ballot that others may know of
    std::vector<Untold> untold;  // not durable yet
  };
  Violation compare(const Cluster& cluster, sim::NodeId id, const Seen& seen) const;

  PerNode<Seen> seen_;
  sim::check::Restarts restarts_;
};

/// What StateMachineSafety needs to know of the slots.
struct AppliedSlots {
  using Snapshot = paxos::Snapshot;
  static constexpr const char* kIndex = "slot";
  static std::optional<log::AppliedEntry> at(const Cluster& cluster, sim::NodeId id, std::uint64_t slot) {
    return {{.command = cluster.node(id).vote(slot).command.digest(), .by = id}};
  }
  static std::string conflict(const Cluster& cluster, std::uint64_t slot, const log::AppliedEntry& first,
                              const log::AppliedEntry& second);
};
using StateMachineSafety = log::StateMachineSafety<Node, AppliedSlots>;
using CommitMonotone = log::CommitMonotone<Node>;

/// The highest round that any server has promised. It is about the number of attempts to lead, or a little more.
std::int64_t highest_round(const Cluster& cluster);
/// The number of slots that are known to be chosen.
std::int64_t slots_chosen(const Cluster& cluster);

/// The quorums have the sizes that are set (Howard, Malkhi, Spiegelman 2016). A candidate leads as soon as q1 servers have
/// promised, and a slot is chosen as soon as q2 servers have accepted: the leader waits for nobody else. The claim begins when a
/// new leader has chosen its first slot, because it counts old votes only when the next one comes.
class QuorumsAsSet {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Led {
    Ballot ballot;
    std::uint64_t commit_index = 0;  // when it began to lead
  };
  PerNode<Led> led_;
};

/// While a leader has a lease, enough servers refuse all other leaders (PML 5.2). A server that is down counts too.
class LeaseIsBacked {
 public:
  static constexpr sim::Duration kAfterFault{500'000'000};

  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  PerNode<sim::Time> ailed_;  // when a fault last affected the server
};

/// The waiting reads of a server, for ReadsAreAsked.
WaitingReads<PendingRead> waiting_reads(const Node& node);

/// What a server's log of votes still has, for LogIsCut.
KeptLog kept_log(const Cluster& cluster, sim::NodeId id);

/// The progress of a server, for KeepsUp.
Standing standing(const Node& node, std::size_t nodes);

/// The answers that a leader has got, for LeaderIsAnswered.
Answers answers_to(const Node& node, std::size_t nodes);

/// A server whose disk has lost votes promises again only when it has made up for them, up to the last slot that its leader has
/// named (PML 5.1).
class RepairIsComplete {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::uint64_t damages = 0;
    std::optional<std::uint64_t> until;  // the slot that the leader has named
    bool complete = false;               // it has had all votes up to there
  };
  PerNode<Seen> seen_;
};

/// Liveness: a server that can work with its leader makes up for lost votes. Until then it promises nothing, and a few such servers
/// stop all elections (PML 5.1).
Violation repairs_end(const Cluster& cluster, sim::NodeId changed);

/// Whether a server promises ballots, for LeaderInTime.
bool may_promise(const Node& node);

/// The snapshots that a leader has sent, for SnapshotsAreSpaced.
SentSnapshots sent_snapshots(const Node& node);

/// Liveness: there is a leader, and a quorum follows it.
Violation leader_exists(const Cluster& cluster, sim::NodeId changed);

}  // namespace protocols::paxos
