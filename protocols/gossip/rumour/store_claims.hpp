// The claims of gossip about each site as a store of its own: its answers, its disk, and the lifetime of its certificates.
// Another claim says that no value is lost on the way. Each claim follows from the clients' requests and the paper, not from the
// handlers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocols/gossip/rumour/claims.hpp"
#include "sim/core/pair_table.hpp"

namespace protocols::gossip {

/// A site answers like a store with the same content. Afterwards it holds the requested change, and tells others of it.
class AnswersAsStore {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static Violation check(const Cluster& cluster, sim::NodeId site, const Served& served, const Item* before);
  Changes changes_;
  PerNode<sim::PairTable<sim::Payload>> held_;  // by 0 and key: an Item, or nothing
};

/// Every entry of a site is on its disk, and a restarted site holds the entries that its disk kept.
class DiskHasIt {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Changes changes_;
  PerNode<std::uint64_t> first_;  // first entry of the log at the last look: it rises when the log is compacted
};

/// The checksum that sites compare (§1.3) covers exactly the entries that they pass on.
class ChecksumAddsUp {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Changes changes_;
};

/// A value that others may rely on is never lost from the whole group, unless a newer version replaces it. Others may rely on it
/// as soon as it is on its site's disk, because then the client is told.
class NothingIsLost {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Pending {
    std::uint32_t key = 0;
    Stamp stamp;
    std::uint64_t durable_with = 0;  // the disk's write that must be synced
  };
  void promise(std::uint32_t key, const Stamp& stamp);
  static bool held(const Cluster& cluster, std::uint32_t key, const Stamp& stamp);
  Changes changes_;
  PerNode<std::vector<Pending>> pending_;
  std::map<std::uint32_t, Stamp> promised_;
  std::map<std::uint32_t, Stamp> deleted_;  // by key: the newest deletion
};

/// A client hears that its update is done only when the update is on a disk. So no crash takes it back.
class AnsweredIsKept {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Update {
    Served served;
    Stamp stamp;
    std::uint64_t generation = 0;    // of the client's session: it rises when the client gives up
    std::uint64_t durable_with = 0;  // the disk's write that must be synced
  };
  static bool lost(const Cluster& cluster, const Update& update);
  sim::check::Restarts restarts_;
  PerNode<std::vector<Update>> open_;
};

/// A site loses interest in a rumour after k contacts that count, and not earlier (§1.4). An answer about an older version does not
/// count. With `counter_reset`, a contact that did not know the rumour takes the count back to 0. A certificate that it awakens
/// becomes a rumour (§2.1).
class TellsOftenEnough {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Told {
    std::uint32_t key = 0;
    std::uint32_t count = 0;
    Stamp stamp;
  };
  static std::vector<Told>::iterator place_of(std::vector<Told>& told, std::uint32_t key);
  Changes changes_;
  PerNode<std::vector<Told>> told_;  // by key: the rumours at the last look
};

/// A site that has rumours tells them in each cycle, so none waits for much longer than rumour_interval (§1.4). Time without events
/// at the site counts little: it may have been paused.
class CyclesInTime {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Site {
    sim::Time looked{};
    sim::Duration waited{};
  };
  PerNode<Site> sites_;
};

/// Direct mail goes to all other sites (§1.2). A message can be lost, so a site must miss many updates in a row.
class MailGoesToAll {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 15;
  struct Mailed {
    sim::Time at{};
    std::vector<sim::NodeId> sites;  // that should have got it, and have not yet
  };
  std::map<sim::EventId, Mailed> open_;  // by the event of the update
  PerNode<std::uint32_t> missed_;        // by receiver: updates in a row
};

/// The retention sites of a certificate are chosen at random (§2.1). Otherwise a few sites keep all of them, and if these are gone,
/// no certificate is left.
class RetentionIsShared {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 20;
  Changes changes_;
  std::vector<sim::NodeId> last_;  // of the last certificate
  std::uint32_t same_ = 0;         // certificates in a row
};

/// With `coin`, a site loses interest in a rumour after one of k contacts that knew it, on average (§1.4). The limits are so far
/// from the mean that chance does not reach them once in 10^12 runs.
class CoinIsFair {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::uint64_t contacts_ = 0;  // that knew the rumour
  std::uint64_t lost_ = 0;      // after how many of them the site stopped
};

/// A site passes on the news that it hears: a rumour (§1.4), and only with `redistribute` also what anti-entropy brings (§1.5).
class NewsIsPassedOn {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Changes changes_;
};

/// A death certificate is kept for its time and no longer: by every site while it is active, then by its retention sites (§2.1).
/// Clocks differ. So a site is wrong only if it forgets a certificate after less than half of that time, or keeps it for twice as
/// long.
class CertificatesAge {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Site {
    std::map<std::uint32_t, sim::Payload> certificates;  // by key: an Item
    sim::Time last{};                                    // time of its last event
    sim::Time steady_since{};  // since then it has had events without a long pause, and got no certificate that was already old
    sim::Time swept{};
  };
  static Violation kept_too_long(const Cluster& cluster, sim::NodeId id, sim::Time steady_since);
  Changes changes_;
  PerNode<Site> sites_;
  bool clocks_agree_ = true;  // a certificate has a time by the clock of another site, so one wrong clock is enough
};

/// A site loses interest in a rumour as soon as k contacts knew it already, or with `coin` by chance: with probability 1/k after
/// each one (§1.4). So nobody tells it forever.
class InterestEnds {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Changes changes_;
  PerNode<sim::PairTable<std::uint32_t>> knew_;  // by 0 and key: the contacts that knew its news
};

/// Sites lose interest in a rumour (§1.4): once faults are over, no rumour is told for longer than kMostCycles cycles.
class RumoursDie {
 public:
  static constexpr std::int64_t kMostCycles = 60;
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Told {
    Stamp stamp;
    sim::Time since{};
  };
  std::optional<sim::Time> begun_;
  PerNode<std::map<std::uint32_t, Told>> told_;  // by key
};

/// Anti-entropy moves only what differs (§1.3): a site asks for a version only if its own one is older or missing.
Violation wants_news(const Cluster& cluster, sim::NodeId changed);

/// The log of a site grows with its data, and not with the number of updates.
class LogStaysShort {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  /// The log with which a site has restarted.
  struct Found {
    std::uint32_t incarnation = 0;
    std::uint64_t last = 0;
  };
  PerNode<std::uint64_t> most_;  // the greatest number of entries that the site has had
  PerNode<Found> found_;
};

/// Reached when an update is at two thirds of the sites within 2 log2 n + 8 cycles. These are cycles of rumours, or of
/// anti-entropy if there are no rumours. An epidemic takes about log2 n + ln n cycles (Pittel 1987), and rumours reach all but a
/// few sites (§1.4).
class SpreadsInTime {
 public:
  bool operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Followed {
    std::uint32_t key = 0;
    Stamp stamp;
    sim::Time since{};
  };
  Changes changes_;
  std::optional<Followed> followed_;  // one update at a time
};

}  // namespace protocols::gossip
