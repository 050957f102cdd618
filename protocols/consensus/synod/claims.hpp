// The claims of single-decree Paxos (PMS 2.1 and 2.2), checked by an observer who sees all agents. A value is chosen by the votes
// on the acceptors' disks, even if nobody knows it yet.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/consensus/synod/node.hpp"
#include "sim/check/memory.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"

namespace protocols::synod {

using Cluster = sim::check::Cluster<Node>;
using sim::check::PerNode;
using sim::check::Violation;

/// The rules about ballots and values.
enum class Rule : std::uint8_t {
  only_proposed,         ///< a value is proposed or accepted only if a proposer wanted it (PMS 2.1)
  one_value_per_ballot,  ///< a ballot has one value, and its owner proposes it (PMS 2.2)
  chosen_is_proposed,    ///< once a value is chosen, every higher ballot proposes it (PMS, P2b)
  one_value_chosen,      ///< at most one value is chosen (PMS 2.1)
  learned_is_chosen,     ///< a process never learns that a value is chosen unless it is (PMS 2.1)
};

/// Checks one rule. A vote counts once the acceptor's disk has it. A value is chosen when a quorum has votes for it in one
/// ballot.
class BallotClaim {
 public:
  explicit BallotClaim(Rule rule) : rule_(rule) {}
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    watches_.hash(d, [](sim::Digest& into, const Watch& it) { hash_all(into, it.accepted, it.counted, it.proposed); });
    restarts_.hash(d);
    hash_all(d, std::set(wished_.begin(), wished_.end()), chosen_ ? chosen_->ballot : Ballot());
    for (const auto& [ballot, it] : proposals_) hash_all(d, ballot, it.value, std::set(it.acceptors.begin(), it.acceptors.end()));
  }

 private:
  struct Proposal {
    Ballot ballot;
    std::string value;
    std::vector<sim::NodeId> acceptors;
  };
  struct Watch {
    Ballot accepted;            // the last vote seen
    std::uint64_t written = 0;  // the disk's newest write when the vote was seen
    bool counted = true;        // the vote is durable
    Ballot proposed;            // as a proposer: the ballot of the last proposal seen
  };
  Violation look_at_proposer(const Cluster& cluster, sim::NodeId id, bool restarted);
  Violation look_at_acceptor(const Cluster& cluster, sim::NodeId id, bool restarted);
  Violation vote(const Cluster& cluster, sim::NodeId id);
  Proposal* find(const Ballot& ballot);
  Violation report(Rule rule, std::string text) const;

  Rule rule_;
  PerNode<Watch> watches_;
  sim::check::Restarts restarts_;
  std::vector<std::string> wished_;  // the values that proposers want
  std::map<Ballot, Proposal> proposals_;
  std::optional<Proposal> chosen_;
};

/// An acceptor's promise and vote only rise, also across crashes (PMS 2.5).
class AcceptorRemembers {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    seen_.hash(d,
               [](sim::Digest& into, const Seen& it) { hash_all(into, it.promised, it.accepted, it.told_promise, it.told_vote); });
  }

 private:
  struct Seen {
    Ballot promised;
    Ballot accepted;
    std::uint64_t written = 0;  // the disk's newest write when they were first seen
    Ballot told_promise;        // the highest promise that others may know of
    Ballot told_vote;
  };
  PerNode<Seen> seen_;
};

/// A proposer begins each ballot once, also across crashes (PMS 2.5).
class ProposerRemembers {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    seen_.hash(d, [](sim::Digest& into, const Seen& it) { hash_all(into, it.rounds, it.begun, it.told); });
    restarts_.hash(d);
  }

 private:
  struct Seen {
    std::uint64_t rounds = 0;   // in this life
    std::uint64_t written = 0;  // the disk's newest write when the last one began
    Ballot begun;               // the last one...
    Ballot told;                // ...and the last that others may know of
  };
  PerNode<Seen> seen_;
  sim::check::Restarts restarts_;
};

/// A proposer counts only acceptors that have accepted its proposal. Who has accepted a later one may have done so before.
Violation votes_are_for_it(const Cluster& cluster, sim::NodeId changed);

/// A proposer gives up a round without a quorum after `round_timeout`. Before its next round it waits as `back_off` says: not at
/// all, or up to 2^k units after k failures.
class RoundsAsSet {
 public:
  enum class Rule : std::uint8_t { round_timeout, back_off };
  explicit RoundsAsSet(Rule rule) : rule_(rule) {}
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 4;
  struct Seen {
    sim::Time since{};           // the round has begun or has failed
    std::uint32_t failures = 0;  // in this life
    std::uint32_t too_long = 0;  // in a row: a pause can make a single wait longer
    std::uint32_t at_once = 0;   // in a row: a random wait can be very short
  };
  Violation judge(const Cluster& cluster, sim::NodeId id, Seen& seen, sim::Duration waited) const;
  Rule rule_;
  sim::check::PerLife<Seen> seen_;
};

/// The number of rounds that proposers have begun, each since its last start.
std::int64_t rounds_of(const Cluster& cluster);

/// Liveness: every process that is up knows the chosen value.
Violation all_know(const Cluster& cluster, sim::NodeId changed);

}  // namespace protocols::synod
