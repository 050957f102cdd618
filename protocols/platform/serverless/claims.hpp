// The promises of the platform. Their memory grows with functions and open events, and not with time.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocols/platform/serverless/node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::serverless {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;

inline const Front& front_of(const Cluster& cluster) { return cluster.node(cluster.members().front()).front; }

Violation concurrency_holds(const Cluster& cluster, sim::NodeId changed);
Violation events_are_tried(const Cluster& cluster, sim::NodeId);

/// A request may find no endpoint only while the ingress has not yet heard that a fault took the last pod.
class NoRequestLost {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::map<std::uint32_t, sim::Time> lost_;
};

class EventsRun {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Owed {
    sim::Time taken{};
    bool confirmed = false;
    bool succeeded = false;
    std::uint32_t failures = 0;
  };
  Violation step(const Cluster& cluster, const Progress& progress, const EventId& id);
  Violation restarted(const Cluster& cluster);

  std::map<EventId, Owed> owed_;
};

class PanicHolds {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::map<std::uint32_t, std::uint32_t> in_panic_;
};

/// An average is not below its smallest sample.
class PodsFollowLoad {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::int64_t second = 0;
    Highest lowest{};  ///< of the complements
  };
  std::map<std::uint32_t, Seen> seen_;
};

/// The need of a function is the work that arrived in its busiest second, without any waiting.
class NoOvershoot {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

  struct Growth {
    std::uint32_t function = 0;
    std::uint64_t pods = 0;
    std::uint64_t needed = 0;
  };
  /// Follows the demand, and returns an entry for each pod that this event has started.
  std::vector<Growth> follow(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Demand {
    std::int64_t second = 0;
    std::uint64_t work = 0;
    std::uint64_t most = 0;
  };
  std::map<std::string, Demand> demands_;
};

}  // namespace protocols::serverless
