// Claims about what clients are told, and about where data lies. Each compares an answer with the data of all hosts, which no host
// can see at once.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "protocols/eventual/dynamo/claims.hpp"
#include "sim/check/per_life.hpp"

namespace protocols::dynamo {

/// A client that wants only one value gets the latest one that is not deleted, or hears that there is none. Its write replaces all
/// versions that the coordinator knows.
Violation answer_fits_row(const Cluster& cluster, sim::NodeId changed);

/// When a client hears that its write is done, W hosts have it. When a read returns, it knows all that R hosts had when it began.
/// It repairs only hosts that had less. (DeCandia and others 2007, 4.5)
class QuorumsAreWhole {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Asked {
    sim::Time at{};
    std::vector<std::pair<sim::NodeId, SharedRow>> rows;  // what each host had at that moment, also for others
  };
  Violation write(const Cluster& cluster, sim::NodeId changed, const Told& told) const;
  Violation read(const Cluster& cluster, sim::NodeId changed, const Told& told) const;
  void begin(const Cluster& cluster, sim::NodeId changed, const Began& began);
  const SharedRow* had(const Cluster& cluster, std::uint64_t operation, std::uint32_t key, sim::NodeId host) const;

  struct Delivered {
    SharedRow row;
    sim::Time last{};
  };
  std::map<std::uint64_t, Asked> asked_;                      // reads, by their numbers
  std::deque<std::pair<sim::Time, std::uint64_t>> expiring_;  // the same, the oldest first
  sim::PairTable<Delivered> delivered_;                       // by host and key: hints that it had, and that their owners have now
};

/// A host that starts again has all rows and hints that were on its disk, or later ones.
class DiskKeeps {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Change {
    std::uint64_t number = 0;  // of the disk's newest write then
    Hint what;                 // a row of its own: the owner is the host itself
    SharedRow row;
  };
  struct Host {
    std::map<Hint, SharedRow> safe;
    std::vector<Change> open;  // not yet on disk
    std::uint64_t synced = 0;
  };
  static Violation lacks(const Cluster& cluster, sim::NodeId id, const Hint& what, const Row& row);
  sim::check::PerNode<Host> hosts_;
  sim::check::Restarts restarts_;
};

/// A host drops a hint only when the owner has the row, or when the hint is older than a tombstone can be.
Violation handed_over(const Cluster& cluster, sim::NodeId changed);

/// A host whose disk was lost gets all rows back.
class NewDisksFill {
 public:
  void see(const Cluster& cluster, sim::NodeId changed);
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::check::PerNode<std::uint64_t> synced_;
  std::set<sim::NodeId> fresh_;
};

/// Merkle trees differ only where rows do, and a host sends back only rows that the other one lacks. Otherwise hosts send each
/// other equal rows forever.
class TreesAreRight {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::PairTable<sim::Time> stored_;  // by 0 and key: the last change at any host
  sim::check::Restarts restarts_;
  sim::Time started_{};  // the last start of any host
};

/// No host has much more than its share of the keys. With more tokens the shares are more even (DeCandia and others 2007, 6.2).
class RingIsEven {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  bool looked_ = false;
};

/// After flush_after commits, a host writes new tables, and then its commit log is cut. Otherwise its disk is full one day.
class CommitsGo {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 3;
  struct Seen {
    std::uint64_t last = 0;    // commits in the tables at the last compaction
    std::uint64_t before = 0;  // and at the one before
    std::uint32_t kept = 0;    // compactions in a row at which older commits were still there
  };
  sim::check::PerLife<Seen> seen_;
};

/// A host compares its data with each of the others in turn. Otherwise one replica stays old if all else fails.
class ComparesWithAll {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint64_t kRounds = 8;
  struct Host {
    std::uint64_t turn = 0;
    std::map<sim::NodeId, std::uint64_t> last;  // by other host: the turn of the last comparison, plus those out of touch
  };
  sim::check::PerLife<Host> hosts_;
};

/// No coordinator keeps a request for longer than request_timeout.
class RequestsEnd {
 public:
  void see(const Cluster& cluster, sim::NodeId changed);
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Oldest {
    std::uint64_t operation = 0;  // 0: none
    sim::Time since{};
  };
  sim::check::PerNode<Oldest> oldest_;
};

/// Hosts do not send each other tombstones that all of them may drop. Otherwise a tombstone never goes.
Violation tombstones_rest(const Cluster& cluster, sim::NodeId changed);

/// With digests, a read gets the whole row from one host, and a hash from the others. It asks for more rows only if hashes differ.
/// That takes another round, so most reads must do without.
class DigestsSave {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint64_t kMany = 30;
  std::uint64_t last_ = 0;  // the operation of the last answer
  std::uint64_t rows_ = 0;  // that came after another row for the same read, since the last hash
};

/// A coordinator soon knows that a replica is down, and does not wait for it in each request (DeCandia and others 2007, 4.8.2).
class SilenceNoticed {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Waits {
    std::map<sim::NodeId, sim::Time> since;  // by replica that is down: the first write since then
  };
  sim::check::PerLife<Waits> waits_;
};

/// All hosts together send at most `hinted_handoff_throttle` bytes of hints a second to a replica. Otherwise those that have waited
/// for it flood it when it comes back.
class HintsThrottled {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::int64_t kSeconds = 2;  // of which it knows the deliveries
  struct Delivered {
    sim::Time at{};
    std::uint64_t bytes = 0;
  };
  struct Replica {
    std::deque<Delivered> last;
    std::uint64_t bytes = 0;    // of these
    std::uint64_t largest = 0;  // row so far
  };
  sim::check::PerNode<Replica> replicas_;
};

/// A host never gives two writes of stock clients the same time stamp, nor an earlier one, also if its clock jumps back.
class StampsRise {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Last {
    std::int64_t at = kNever;
  };
  sim::check::PerLife<Last> last_;
};

/// Last-writer-wins: when a session writes, the new value wins over all that it has written and read of this key (Terry and others
/// 1994: monotonic writes, writes follow reads). Otherwise the write is lost at once, and the session reads the old value.
Violation sessions_move_on(const Cluster& cluster, sim::NodeId changed);

/// Every host finds the same N different replicas of a key. A host that is none of them keeps a row only as a hint.
class Placed {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::PairTable<bool> seen_;  // by host and key
};

/// A sloppy quorum takes every request while enough hosts of any kind answer. A strict one takes it while enough replicas do.
Violation refused_for_a_reason(const Cluster& cluster, sim::NodeId changed);

/// Siblings: a value that a client has seen does not stay beside the value that the client writes next.
Violation siblings_unseen(const Cluster& cluster, sim::NodeId changed);

}  // namespace protocols::dynamo
