// What the views, the copies and the answers to clients promise, as an observer who sees all servers checks it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/parts/kv/calm.hpp"
#include "protocols/replication/primary_backup/node.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"

namespace protocols::primary_backup {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;

/// Every view that a server told, and the latest view in which each copy could do its part.
class Book {
 public:
  /// Call it after every event. Returns a view that was told for the first time, or nullptr.
  const View* see(const Cluster& cluster, sim::NodeId changed);
  const std::map<std::uint64_t, View>& views() const { return views_; }
  /// Whether the copy has ever had all data of this view.
  bool had_data(const Copy& copy, std::uint64_t view) const;

 private:
  std::map<std::uint64_t, View> views_;
  sim::check::PerNode<std::pair<std::uint64_t, std::uint64_t>> last_;  // by server: its life, and the view in which it works
  std::map<Copy, std::uint64_t> data_;
};

/// All servers have the same views.
class ViewsAgree {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::map<std::uint64_t, View> views_;
};

/// The next view begins only after the primary has worked in this one.
class ViewAcknowledged {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Book book_;
};

/// A primary was a copy of the view before, and had all its data.
class PrimaryHasData {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Book book_;
};

/// semi-sync: a client may know a change that only one backup has. So a new primary serves nobody before it has the newest data of
/// all copies. A server that was no copy for a while may have more, but only changes that no other copy and no client knows.
class NewestDataServes {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::uint64_t view = 0;    // its data is of this view...
    std::uint64_t before = 0;  // ...and was of this one
  };
  sim::check::PerNode<Seen> seen_;
  sim::check::PerNode<std::uint64_t> missing_;  // the newest view in which this server was no copy
};

/// A server that restarts carries out no change without those before it.
class RestartsWhole {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::check::Restarts restarts_;
};

/// A read waits only for the answer to a question that its primary has asked.
Violation questions_were_asked(const Cluster& cluster, sim::NodeId changed);

/// A backup that has applied as many changes as its primary has the same data.
class CopiesEqual {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::check::PerNode<std::uint64_t> compared_;  // changes that the server had then
};

/// A backup has all changes that its primary counts as copied there. It may have other data after a restart that lost everything,
/// or in a later view.
Violation accepted_is_there(const Cluster& cluster, sim::NodeId changed);

/// A change that a client knows to be done is where the mode says. sync: at every copy that could become primary. semi-sync: at two
/// servers, unless the primary has said that it goes on without a backup.
class AnswersAreCopied {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Asked {
    std::uint64_t sequence = 0;
    std::uint64_t generation = 0;
    bool changes = false;  // the client waits for the answer to a change
    bool alone = false;    // a primary went on without a backup meanwhile
  };
  static bool goes_on_alone(const Cluster& cluster);
  Violation look_at(const Cluster& cluster, Mode mode, const kv::Session& session, const Asked& asked) const;

  std::map<kv::Session, Asked> asked_;
  View newest_;
};

/// semi-sync: a primary goes on without a backup only after it has answered no client for `degrade_after`. An answer shows that a
/// backup is there.
class AloneAfterSilence {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Server {
    std::vector<kv::Session> waiting;  // clients that it has not answered yet
    std::optional<sim::Time> answered;
  };
  sim::check::PerNode<Server> servers_;
};

/// semi-sync: a primary that gets no answer from any backup serves its clients alone after `degrade_after`, and no later. It waits
/// for a backup again soon after one is there.
class AloneForAWhile {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr sim::Duration kCatchesUp{2'000'000'000};
  struct Server {
    std::vector<std::pair<kv::Session, std::uint64_t>> waiting;  // requests that it has not answered yet
    sim::Time looked{};
    sim::Duration waited{};  // without an answer to any of them
    sim::Duration alone{};   // although a backup has the data
  };
  static bool has_backup(const Cluster& cluster, sim::NodeId primary);
  sim::check::PerNode<Server> servers_;
};

/// A server that does not serve names the primary of its view to clients, and not itself.
Violation names_primary(const Cluster& cluster, sim::NodeId changed);

/// A primary that was replaced says so to the clients that wait for it. Otherwise they wait in vain.
class WaitingIsTold {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Server {
    bool leads = false;
    std::vector<std::pair<kv::Session, std::uint64_t>> waiting;
  };
  sim::check::PerLife<Server> servers_;
};

/// A primary sends a backup the same changes again only after `resend_after`. Each time without an answer it waits twice as long,
/// up to the time after which the backup counts as dead.
class ResendsAreSpaced {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Last {
    sim::Time at{};           // by the primary's clock
    std::uint32_t times = 0;  // in a row, without an answer
  };
  std::map<std::pair<sim::NodeId, sim::NodeId>, Last> last_;  // by primary and backup
};

/// A primary sends changes again when a backup has not answered for `resend_after`. Later it waits longer.
class ResentInTime {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 3;
  struct Wait {
    sim::Time since{};       // by the primary's clock
    bool first = false;      // nothing was sent again yet
    std::uint32_t late = 0;  // in a row: a pause can make one late
  };
  std::map<std::pair<sim::NodeId, sim::NodeId>, Wait> waits_;  // by primary and backup
};

/// A server saves its whole data after `snapshot_after` changes, and not much more often. It also does so when it gets all data or
/// begins to serve, so a few may follow each other soon.
class SavesAreSpaced {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 8;
  static constexpr sim::Duration kSoon{200'000'000};
  struct Last {
    std::uint64_t view = 0;
    std::uint64_t number = 0;
    sim::Time at{};
    std::uint32_t early = 0;  // in a row
  };
  sim::check::PerNode<Last> last_;
};

/// async: changes leave for the backups every `send_every`. A crash loses what has not left.
class SentInTime {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Server {
    sim::Time looked{};
    sim::Duration waited{};  // since the oldest change that has not left
  };
  sim::check::PerNode<Server> servers_;
};

/// A copy that is down leaves the view after `dead_pings`, while all other servers can work with each other. Until then nobody is
/// served in sync, and one more crash could lose data.
class DeadCopiesGo {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr sim::Duration kDecides{2'500'000'000};  // the log may need a new leader first
  sim::Time looked_{};
  sim::Time since_{};  // since then the view is the same, and nothing else is wrong
  std::uint64_t view_ = 0;
};

/// The view service replaces no copy that can work with all others.
class CopiesStay {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  View newest_;
  Calm<Node> calm_;
};

/// A server forgets the changes that its saved data has. Otherwise its disk is full one day.
Violation changes_are_forgotten(const Cluster& cluster, sim::NodeId changed);

/// A primary keeps in memory only the changes that a backup still lacks, and a few that are under way.
Violation recent_is_forgotten(const Cluster& cluster, sim::NodeId changed);

/// Whether nobody can be primary, because no copy that works has all data. If the data is lost, the view never changes again.
bool stuck(const Cluster& cluster);

/// Reached when the service is stuck. Looks every 100 ms.
class Stuck {
 public:
  bool operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::Time next_{};
};

/// Liveness: unless the service is stuck, the view gets as many copies as it should have, and they keep up with the primary.
class CopiesReturn {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::uint64_t view_ = 0;
  std::optional<std::uint64_t> number_;  // changes that the primary had at the first look
};

}  // namespace protocols::primary_backup
