// The claims of Raft (Figure 3.2 of the dissertation and its prose), checked by an observer who sees all servers.
//
// Each claim is checked after every event. So it remembers what it saw of every server and looks only at new entries. That costs
// a few comparisons if nothing is new, and a few look-ups for an entry that was appended, committed or applied. Entries below
// every server's snapshot are forgotten, so memory is bounded by what the servers themselves keep.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "protocols/consensus/raft/node.hpp"
#include "protocols/parts/kv/liveness.hpp"
#include "protocols/parts/log/safety.hpp"
#include "sim/check/memory.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"
#include "sim/core/cow_log.hpp"

namespace protocols::raft {

using Cluster = sim::check::Cluster<Node>;
using sim::check::PerNode;
using sim::check::Violation;

/// Says whether a server's disk was written, or lost something in a crash, since the last look. If not, its log has not changed.
class DiskWatch {
 public:
  bool changed(const Cluster& cluster, sim::NodeId id);

 private:
  sim::check::PerLife<std::uint64_t> written_;
};

/// At most one leader is elected in a term (§3.4).
class ElectionSafety {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const { hash_into(d, leaders_); }

 private:
  PerNode<std::uint64_t> led_;                                  // the newest term in which each was seen as leader
  std::vector<std::pair<std::uint64_t, sim::NodeId>> leaders_;  // by term
};

/// A server votes for one candidate per term, also across crashes (§3.4, §3.8). This is checked from both ends. No two candidates
/// of a term count the vote of one server, and none counts it before it is durable. And a server keeps its vote for the term once
/// the vote is durable, because from then on others may know it.
class OneVotePerTerm {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    promises_.hash(
        d, [](sim::Digest& into, const Promise& it) { hash_all(into, it.term, it.vote, it.told, it.told_term, it.told_vote); });
    counted_.hash(d, [](sim::Digest& into, const Count& it) { hash_all(into, it.term, it.votes); });
    for (const auto& [term, all] : cast_) {
      std::uint64_t in_any_order = 0;
      for (const Cast& it : all) in_any_order += sim::digest_of(std::pair(it.voter, it.candidate));
      d.add(term, in_any_order);
    }
  }

 private:
  struct Promise {
    std::uint64_t term = 0;
    std::optional<sim::NodeId> vote;
    std::uint64_t written = 0;  // the disk's newest write when the vote was first seen
    bool told = false;          // the vote is durable, so the answer may have been sent
    std::uint64_t told_term = 0;
    sim::NodeId told_vote{};  // the newest vote that was told; the server may have lost all memory of a later term
  };
  struct Count {
    std::uint64_t term = 0;
    std::size_t votes = 0;
  };
  struct Cast {
    sim::NodeId voter;
    sim::NodeId candidate;
  };
  Violation look_at_voter(const Cluster& cluster, sim::NodeId id);
  Violation look_at_candidate(const Cluster& cluster, sim::NodeId id);

  PerNode<Promise> promises_;
  PerNode<Count> counted_;
  std::map<std::uint64_t, std::vector<Cast>> cast_;  // by term; only terms in which somebody may still be a candidate
};

/// A server never returns to an earlier term once others may know of the later one, also across crashes (§3.8). Otherwise it could
/// replace the entries of a newer leader by those of a deposed one.
class TermStays {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    seen_.hash(d, [](sim::Digest& into, const Seen& it) { hash_all(into, it.term, it.told); });
  }

 private:
  struct Seen {
    std::uint64_t term = 0;
    std::uint64_t written = 0;  // the disk's newest write when the term was first seen
    std::uint64_t told = 0;     // the highest term that is durable, or would be if it had been saved
  };
  PerNode<Seen> seen_;
};

/// A server that would vote for another one, if asked, has looked at that server's log (§9.6). Otherwise a server that cannot win
/// starts elections, and every one of them costs a leader.
Violation pre_votes_are_votes(const Cluster& cluster, sim::NodeId changed);

/// A server protects its leader from elections for the shortest election timeout after it has heard from it (§4.2.3, §9.6), and no
/// longer. Otherwise everybody waits for a dead leader. A leader protects itself, and a log that rests hears nothing.
class ProtectionEnds {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  PerNode<sim::Time> heard_;  // when the last message from its leader came
};

/// Whether a server votes in elections, for LeaderInTime. One that repairs its log does not.
bool may_vote(const Node& node);

/// The server that a server names as its leader was elected in this term. A server names itself only while it leads.
class NamesElected {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const { hash_into(d, leaders_); }

 private:
  std::vector<std::pair<std::uint64_t, sim::NodeId>> leaders_;  // by term
};

/// A leader answers reads only after a majority has answered its newest round of messages for reads (§6.4). When a round begins,
/// nobody can have answered it.
class ReadsAreConfirmed {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  PerNode<std::pair<std::uint64_t, std::uint64_t>> begun_;  // term and round
  PerNode<std::pair<std::uint64_t, std::uint64_t>> confirmed_;
};

/// The waiting reads of a server, for ReadsAreAsked.
WaitingReads<PendingRead> waiting_reads(const Node& node);

/// A leader only appends to its log (§3.5).
class LeaderAppendOnly {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::uint64_t term = 0;  // the term in which it led; 0: it did not lead
    std::uint64_t last = 0;
    std::uint64_t last_term = 0;
    std::uint64_t last_digest = 0;
  };
  DiskWatch disks_;
  PerNode<Seen> seen_;
};

/// If two logs have an entry with the same index and term, they are the same up to that entry (§3.5). Each entry has a digest,
/// computed from its content and the digest of the entry before it. The first log that has the entry sets the digest, and every
/// other log must agree.
class LogMatching {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::uint64_t first = 1;
    std::uint64_t last = 0;
    std::uint64_t last_term = 0;
  };
  struct Known {
    std::uint64_t term = 0;
    std::uint64_t digest = 0;
    sim::NodeId by{};
  };
  const Known* find(std::uint64_t i, std::uint64_t term) const;
  Violation look_at(const Cluster& cluster, sim::NodeId id, const sim::CowLog<Entry>& log, std::uint64_t i);
  void forget(const Cluster& cluster);

  DiskWatch disks_;
  PerNode<Seen> seen_;
  sim::CowLog<Known> main_;                                        // for each index, the entry seen first
  std::map<std::pair<std::uint64_t, std::uint64_t>, Known> rest_;  // by (index, term): the entries that contradict it
};

/// The entries that a leader counts as replicated on a server (matchIndex, Figure 3.1) are in that server's log. They may go when
/// the server enters a later term.
class MatchIsReplicated {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::uint64_t term = 0;
    std::vector<std::uint64_t> match;  // by place among the members
  };
  PerNode<Seen> seen_;
};

/// The committed entries, and the terms in which they were committed. Shared by the claims about committed entries.
class Committed {
 public:
  /// The newest committed entry, and its term. Index 0: none.
  std::uint64_t index() const { return terms_.last(); }
  std::uint64_t term() const { return terms_.empty() ? 0 : terms_.at(terms_.last()); }
  /// Records the entries that a leader has committed since the last look. True if there were any.
  bool look(const Cluster& cluster, sim::NodeId changed);
  /// The newest entry that was committed in a term below `term`, or 0.
  std::uint64_t before(std::uint64_t term) const;
  /// Whether a server has a committed entry, in its log or in its snapshot.
  bool held(const Cluster& cluster, sim::NodeId id, std::uint64_t i) const;
  /// The term in which the entry was committed.
  std::uint64_t committed_in(std::uint64_t i) const;
  std::uint64_t term_of(std::uint64_t i) const { return terms_.at(i); }

 private:
  struct Mark {
    std::uint64_t in_term = 0;
    std::uint64_t up_to = 0;
  };
  sim::CowLog<std::uint64_t> terms_;  // the term of each committed entry, by index
  std::vector<Mark> marks_;           // by term: the newest entry that its leader committed
  PerNode<std::uint64_t> base_;
};

/// An entry committed in some term is in the logs of the leaders of all later terms (§3.6.3).
class LeaderCompleteness {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Violation lacks(const Cluster& cluster, sim::NodeId id) const;
  Committed committed_;
  PerNode<std::uint64_t> led_;
};

/// A majority holds each committed entry, on disk or in a snapshot, from the moment at which a leader commits it (§3.5; §3.6.3
/// depends on it).
class CommittedStays {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::uint64_t last = 0;
    std::uint64_t last_term = 0;
  };
  /// "only 2 of 5 servers hold it"; empty if a quorum does.
  std::string too_few(const Cluster& cluster, std::uint64_t i) const;

  Committed committed_;
  Members members_;  // of the leader that committed the newest entry
  DiskWatch disks_;
  PerNode<Seen> seen_;
};

/// What StateMachineSafety needs to know of Raft's log.
struct AppliedEntries {
  using Snapshot = raft::Snapshot;
  static constexpr const char* kIndex = "index";
  static std::optional<log::AppliedEntry> at(const Cluster& cluster, sim::NodeId id, std::uint64_t i);
  static std::string conflict(const Cluster& cluster, std::uint64_t i, const log::AppliedEntry& first,
                              const log::AppliedEntry& second);
};
using StateMachineSafety = log::StateMachineSafety<Node, AppliedEntries>;  // §3.6.3
using CommitMonotone = log::CommitMonotone<Node>;                          // §3.5

/// What a server's log still has, for LogIsCut.
KeptLog kept_log(const Cluster& cluster, sim::NodeId id);

/// The progress of a server, for KeepsUp.
Standing standing(const Node& node, std::size_t nodes);

/// The answers that a leader has got, for LeaderIsAnswered.
Answers answers_to(const Node& node, std::size_t nodes);

/// The snapshots that a leader has sent, for SnapshotsAreSpaced.
SentSnapshots sent_snapshots(const Node& node);

/// A server whose disk has lost entries votes again only when it has as many as before (Alagappan et al., FAST 2018). Otherwise a
/// leader can be elected that lacks committed entries.
class RepairIsComplete {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  PerNode<std::uint64_t> lost_;  // the last entry that it may have lost; 0: none
};

/// A leader does not flood a follower: there is a limit on messages that are not answered (§10.2.1), and on entries in a message.
Violation flow_is_limited(const Cluster& cluster, sim::NodeId changed);

/// Liveness: there is a leader, a majority is in its term, and it has made the operator's changes of the members.
Violation leader_exists(const Cluster& cluster, sim::NodeId changed);

}  // namespace protocols::raft
