// What the store promises about transactions, besides what the histories of clients show.
#pragma once

#include <map>
#include <vector>

#include "protocols/sharding/ranges/claims.hpp"

namespace protocols::ranges {

/// A transaction ends in one way: what its record says, what became of its writes, and what its client was told.
class OneOutcome {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Known {
    bool committed = false;
    Stamp at = 0;
    const char* by = "";
  };
  Violation compare(const Cluster& cluster, const Txn& txn, const Known& now);
  std::map<Txn, Known> known_;
};

/// What a transaction has read at a time stays true at this time: no other one writes there later.
class ReadsStayTrue {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    Txn txn;
    Stamp at = 0;     // the row was read at this time...
    Stamp found = 0;  // ...and had the value of this time
  };
  struct Watched {
    Stamp newest = 0;  // the latest value...
    Txn writer;        // ...and who wrote it: its own reads at this time came before
    std::vector<Seen> reads;
  };
  std::map<Key, Watched> rows_;
};

/// A transaction finds each row as its client knows it: if a client was told of a write before the transaction began, this write
/// or a later one.
class ReadsFresh {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Write {
    sim::Time told{};
    Stamp at = 0;  // the latest of all writes up to this one
  };
  std::map<Txn, sim::Time> began_;
  std::map<Txn, std::vector<Key>> writes_;
  std::map<Key, std::vector<Write>> rows_;
};

/// With commit_wait, a client is told of a commit only when the clocks of all stores have passed its time (Spanner, 4.1.2). This
/// holds for transactions that only read, too. Clocks that differ by more than max_offset do not count.
Violation commits_wait(const Cluster& cluster, sim::NodeId changed);

/// While all stores run and reach each other, no row is blocked for long: transactions do not wait for each other in a circle.
class DeadlocksEnd {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr sim::Duration kLongest{2'000'000'000};
  static constexpr sim::Duration kGap{500'000'000};  // besides intent_pause. If nobody asks for so long, a new wait begins
  static constexpr sim::Duration kStep{20'000'000};
  struct Wait {
    sim::Time since{};
    sim::Time last{};
  };
  std::map<Key, Wait> waits_;  // by row, while nothing disturbs the stores
  sim::Time looked_{};         // when it last looked for disturbances
};

/// Who meets an intent may end its transaction only if the coordinator has been silent for five heartbeats, or if the order of the
/// transactions says so (CockroachDB, txnwait). Otherwise a long transaction never commits.
class LivingGoOn {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Last {
    std::uint64_t sequence = 0;  // of the client's newest transaction
    Stamp heard = 0;             // its last heartbeat at its record
    Stamp pushed = 0;            // by whom it was judged last: the other members repeat this
    bool ended = false;
  };
  sim::check::PerNode<Last> last_;  // by client
};

/// A shard forgets what nobody needs: records of transactions that have ended, and old versions of rows.
class BooksStaySmall {
 public:
  static constexpr std::uint64_t kMost = 4;  // records of one client that have ended since the last one that was forgotten

  Violation operator()(const Cluster& cluster, sim::NodeId changed) const;
};

/// A client may leave without a word. So a store forgets a transaction in which nothing happens any more.
class IdleForgotten {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr sim::Duration kWithin{10'000'000'000};  // clients give up after three seconds
  struct Seen {
    sim::Time until{};  // of the effort: it rises with each request of the client
    sim::Time since{};
  };
  sim::check::PerNode<std::map<EffortId, Seen>> seen_;
};

/// Liveness: no row stays blocked. An intent whose coordinator has gone is in nobody's way for long.
class RowsUnblocked {
 public:
  void see(const Cluster& cluster, sim::NodeId changed);
  Violation operator()(const Cluster& cluster, sim::NodeId changed) const;

 private:
  struct Wait {
    sim::Time first{};
    sim::Time last{};
  };
  std::map<Key, Wait> waits_;
};

}  // namespace protocols::ranges
