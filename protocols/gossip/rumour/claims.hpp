// The claims of gossip, checked by an observer who sees all sites. The safety claims look only at the keys that the last event
// changed (Touched). The liveness claims remember one contradiction and look for another only when it is gone.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "protocols/gossip/rumour/node.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::gossip {

using Cluster = sim::check::Cluster<Node>;
using sim::check::PerNode;
using sim::check::Violation;

/// The changes of the last event at a site.
struct Changed {
  bool restarted = false;                 ///< it has been started since the last look
  std::span<const std::uint32_t> keys{};  ///< the changed keys; after a restart, all keys of the site. Valid until the next look
  bool crashed = false;                   ///< this start is not its first
};

/// Tells a claim the keys that it has to look at.
class Changes {
 public:
  Changed look(const Cluster& cluster, sim::NodeId id);

 private:
  sim::check::PerLife<bool> seen_;
  std::vector<std::uint32_t> keys_;
};

/// A running site never replaces a version by an older one. There are two claims: one about replaced values, one about replaced
/// deletions. A site may forget a deletion's certificate, but not before certificate_active has passed (§2.1).
class GoesForward {
 public:
  explicit GoesForward(bool deletions) : deletions_(deletions) {}
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Known {
    std::uint32_t key = 0;
    Stamp stamp;
    bool deleted = false;
    sim::Time activated{};
  };
  bool deletions_;
  Changes changes_;
  PerNode<std::vector<Known>> known_;  // by key
};

/// Every version was made at the site that its stamp names (§1.1, §2.2: awakening a certificate does not make it a new one).
class StampsAreIssued {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Changes changes_;
  std::set<std::pair<Stamp, std::uint32_t>> issued_;
};

/// The newest version of each key at one moment. While clients write, the sites may never agree at any one moment. So a liveness
/// claim asks only that they catch up with a horizon, and then takes the next one.
class Horizon {
 public:
  /// Call it at each look of the claim. `waits`: the claim was false at the last one, and so keeps its horizon.
  void look(const Cluster& cluster, bool waits);
  /// Whether two sites differ in a key only by a write after the horizon: one holds it, and the other has caught up.
  bool explains(const Cluster& cluster, sim::NodeId a, sim::NodeId b, std::uint32_t key) const;

 private:
  sim::Time due_{};
  std::optional<std::map<std::uint32_t, Stamp>> newest_;  // empty until it is due
};

/// In the end no live site holds an item that was deleted later, as far as any live site still knows of the deletion (§2).
class DeletionsWin {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Wrong {
    sim::NodeId site{};
    sim::NodeId witness{};  // the site that holds the certificate
    std::uint32_t key = 0;
    Stamp deleted{};
  };
  bool still(const Cluster& cluster, const Wrong& wrong) const;
  std::optional<Wrong> search(const Cluster& cluster) const;
  Horizon horizon_;
  std::optional<Wrong> wrong_;
  Stamp held_;  // the version that message_ names
  std::string message_;
};

/// In the end all live sites answer alike (§1). Certificates are not compared. Sites may hold different activations of one
/// certificate, and forget it at different times, and no reader sees a difference. Once writes have stopped, no site has an older
/// version than another.
class Convergence {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Difference {
    sim::NodeId a{};
    sim::NodeId b{};
    std::uint32_t key = 0;
  };
  bool still(const Cluster& cluster, const Difference& d) const;
  std::optional<Difference> search(const Cluster& cluster) const;
  Horizon horizon_;
  std::optional<Difference> difference_;
  std::pair<sim::Payload, sim::Payload> held_;  // the items that message_ names
  std::string message_;
};

}  // namespace protocols::gossip
