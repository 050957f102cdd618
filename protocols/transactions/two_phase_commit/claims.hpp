// The claims of two-phase commit (Bernstein, Hadzilacos & Goodman, "Concurrency Control and Recovery" (1987), section 7.3, AC1 to
// AC5). Further claims are about the money and the answers to clients. The expected effect of a transfer is taken from its
// client, never from the members that carry it out.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "protocols/transactions/two_phase_commit/node.hpp"
#include "sim/check/memory.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"
#include "sim/core/numbered_map.hpp"

namespace protocols::two_phase_commit {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;

/// The decisions of all members. Each counts once it is durable, because from then on others may hear of it.
class Decisions {
 public:
  using News = std::pair<TxId, Decision>;
  /// The decisions that became durable with the event at `changed`, a member that is up. One may come again after a restart.
  std::vector<News> look(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    pending_.hash(d, [](sim::Digest& into, const auto& all) {
      for (const auto& pending : all) hash_all(into, pending.first);
    });
    returned_.hash(d);
  }

 private:
  sim::check::PerLife<std::vector<std::pair<News, std::uint64_t>>>
      pending_;  // oldest first, with the write that makes each durable
  sim::check::PerNode<sim::NumberedMap<Decision>> returned_;
};

/// The clients' requests, and the transactions that carry them out.
class Requests {
 public:
  void look(const Cluster& cluster, sim::NodeId changed);
  /// The client's request for a transaction; nullptr if no client asked for it.
  const Transfer* of(TxId tx) const;
  void hash(sim::Digest& d) const { hash_all(d, asked_, request_of_); }

 private:
  sim::NumberedMap<Transfer> asked_;
  std::vector<std::pair<TxId, RequestId>> request_of_;  // sorted
};

/// AC1: no two members decide a transaction differently. AC2: no member reverses or forgets its decision once others may have
/// heard of it. Only the coordinator may forget, when nobody can ask any more.
class Agreement {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    decisions_.hash(d);
    own_.hash(d);
    restarts_.hash(d);
    hash_all(d, decided_);
  }

 private:
  using Own = sim::NumberedMap<Decision>;
  static Violation forgotten(const Cluster& cluster, sim::NodeId changed, const Own& own);
  Decisions decisions_;
  sim::check::PerNode<Own> own_;
  sim::check::Restarts restarts_;
  std::map<TxId, std::pair<Decision, sim::NodeId>> decided_;
};

/// AC3: a transaction is committed only if both participants have promised.
Violation commit_needs_promises(const Cluster& cluster, sim::NodeId changed);

/// AC4: a transaction is aborted only if a participant cannot do its part, or if votes did not come in time.
class AbortNeedsReason {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Violation refused(const Cluster& cluster, sim::NodeId changed, const Settled& news);
  Violation gave_up(const Cluster& cluster, const Node& coordinator, const Settled& news) const;
  sim::check::PerNode<std::set<TxId>> promised_;  // by participant
  std::map<TxId, sim::Time> begun_;               // by the coordinator's clock
};

/// The coordinator does not wait for votes longer than `vote_timeout`, by its own clock. Meanwhile the accounts are locked. If it
/// stands still for a while, it does not count.
class GivesUpInTime {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr sim::Duration kSoon{50'000'000};
  std::map<TxId, sim::Time> begun_;  // by the coordinator's clock
  sim::Time stood_still_{};          // by the same clock, last
  TxId newest_ = 0;
};

/// One refusal is enough: when the coordinator hears it, the transaction is aborted, and nobody waits for the other vote.
class RefusalDecides {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::map<sim::EventId, TxId> refused_;  // by the event in which a participant said no
};

/// Participants that have promised are told of an abort, and need not ask (section 7.4). A message can be lost, so only many aborts
/// in a row that came after a question show that nobody is told. Aborts count only if all members could work together meanwhile.
class AbortsAreTold {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 20;
  std::uint32_t asked_ = 0;  // aborts in a row that came after a question
  sim::Time troubled_{};     // when a member was last down or cut off
};

/// A member that waits for an answer does not flood the others: it asks, or repeats a decision, only after `resend`. Its clock may
/// run at up to twice the speed.
class RepeatsPatiently {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::map<TxId, sim::Time> last;
  };
  sim::check::PerLife<Seen> seen_;
};

/// A participant in doubt asks when the time for votes is over and it has waited for `resend`, and then every `resend`. The
/// coordinator repeats a commit every `resend`. Otherwise one lost message keeps accounts locked for long. A fault can make a few
/// late.
class RepeatsInTime {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 3;
  struct Seen {
    std::map<TxId, sim::Time> due;  // by the member's clock
    std::uint32_t late = 0;         // in a row; those at the same moment count as one, for example after a pause
    sim::Time last_late{};
  };
  sim::check::PerLife<Seen> seen_;
};

/// A client's answer is the decision, whenever and however often it asks. A repeated request is carried out once.
class ToldIsDecided {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    decisions_.hash(d);
    requests_.hash(d);
    answered_.hash(d);
    hash_all(d, told_, committed_);
  }

 private:
  Violation decided(const Cluster& cluster, sim::NodeId where, TxId tx);
  Violation told(const Cluster& cluster, sim::NodeId client);
  Decisions decisions_;
  Requests requests_;
  sim::check::PerNode<std::uint64_t> answered_;
  std::map<RequestId, bool> told_;       // true: it was committed
  std::map<RequestId, TxId> committed_;  // durably
};

/// A client that waits hears the decision as soon as it is made, and need not ask again. A message can be lost, so only many in a
/// row show that nobody is told. Commits and aborts count apart.
class AnswersAtOnce {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 20;
  Requests requests_;
  std::map<RequestId, sim::NodeId> waits_;  // and which client
  std::map<RequestId, sim::EventId> made_;  // decisions of which the client has not heard yet, and the event that made each
  sim::check::PerNode<std::uint64_t> answered_;
  std::uint32_t missed_[2] = {};  // in a row: aborts, commits
};

/// Every account has exactly its initial balance plus the changes of committed transfers, and is never negative.
class MoneyIsConserved {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    requests_.hash(d);
    restarts_.hash(d);
    books_.hash(d, [](sim::Digest& into, const Books& it) { hash_all(into, it.balance, it.decided); });
  }

 private:
  struct Change {
    Decision decision{};
    std::size_t account = 0;
    std::int64_t amount = 0;
    SIM_DESCRIBE(Change, decision, account, amount)
  };
  struct Books {
    std::vector<std::int64_t> balance;
    sim::NumberedMap<Change> decided;
  };
  void book(const Cluster& cluster, sim::NodeId where, TxId tx, Decision decision, Books& books) const;
  Requests requests_;
  sim::check::PerNode<Books> books_;
  sim::check::Restarts restarts_;
};

/// An account is locked exactly while a transaction is in doubt about it, and only by that one.
class LocksExclude {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    seen_.hash(d, [](sim::Digest& into, const Seen& it) { hash_all(into, it.started, it.in_doubt); });
  }

 private:
  struct Seen {
    bool started = false;
    std::map<std::uint64_t, TxId> in_doubt;  // by account
  };
  static Violation promised(const Cluster& cluster, sim::NodeId where, TxId tx, Seen& seen);
  sim::check::PerLife<Seen> seen_;
};

/// AC5: once faults have stopped, every participant that was in doubt learns the decision.
class NobodyInDoubt {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::vector<std::pair<sim::NodeId, TxId>> open_;
  bool looked_ = false;
};

/// Once faults have stopped, every commit that was open is acknowledged by its participants, and the coordinator forgets it.
class CommitsAreForgotten {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::optional<std::vector<TxId>> open_;  // empty before the first look
};

}  // namespace protocols::two_phase_commit
