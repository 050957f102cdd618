// What a report says of workloads and Services, and what `replay --show` prints.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/platform/kubernetes/checks/claims.hpp"

namespace protocols::kubernetes {

/// Requests by how they ended.
using Fates = std::map<Fate, std::int64_t>;

/// One line: how many requests to Services failed, and why.
struct RequestLine {
  Fates fates;
  void operator()(const ControlPlane& cluster, NodeId);
  sim::Value value() const;
};

struct ServiceTable {
  struct Row {
    Fates fates;
    std::map<NodeId, std::int64_t> answers;  ///< by server
    Duration outage{};
    std::optional<Time> failing_since;
    Time last_failure{};

    void end_outage();
  };
  std::map<std::string, Row> rows;
  std::map<NodeId, std::string> workloads;  ///< by server
  void operator()(const ControlPlane& cluster, NodeId);
  sim::Value value() const;
};

class WorkloadTable {
 public:
  void operator()(const ControlPlane& cluster, NodeId);
  sim::Value value(const ControlPlane& cluster) const;

 private:
  struct Row {
    Ref object;
    Standing standing;
    std::map<std::uint64_t, NodeId> ready;  ///< by pod
    std::optional<Time> first_ready;
    std::optional<Time> rested;
    std::optional<std::int32_t> least_ready;
    bool served = false;  ///< before that, it is not down
    Duration down{};
    std::int32_t serving = 0;                   ///< pods, at the last sample
    std::map<std::int32_t, Duration> short_of;  ///< since it first rested: the time with so many pods serving, if it wanted more
    Fates fates;
    Fates in_outage;  ///< those of `fates` that ended while the Service had no pod that serves, or just after
    std::map<RestartCause, std::int64_t> restarts;
    std::map<std::string, std::int64_t> refusals;  ///< by budget
  };

  /// A Service. It is down while no pod of any of its workloads serves.
  struct Front {
    Ref service;
    std::vector<std::string> workloads;
    bool served = false;  ///< before that, it is not down
    Duration down{};
    std::optional<Time> last_down;
  };

  /// Why the pods of a workload do not run.
  struct Waiting {
    std::set<std::string> pending;   ///< the scheduler's messages
    std::set<std::string> messages;  ///< those of kubelets
    Obstacles obstacles;
  };

  void see(const ControlPlane& cluster, const Change& change);
  void see(const ControlPlane& cluster, const Requested& request);
  void see_pod(const Pod& pod, bool exists, Time now);
  void match_services();
  void sample(const ControlPlane& cluster);
  bool in_outage(const ControlPlane& cluster, const Front& front) const;
  sim::Value row_value(const std::string& name, const Row& row, const Waiting& waiting) const;

  std::map<std::string, Row> rows_;
  std::map<NodeId, std::string> workloads_;  // by server
  std::map<std::string, Front> services_;    // by host
  bool matched_ = true;                      // Front::workloads is up to date
  std::uint64_t revision_ = 0;
  Time sampled_{};
};

sim::Value rest_line(const ControlPlane& cluster);
sim::Value pending_line(const ControlPlane& cluster);
sim::Value drains_value(const ControlPlane& cluster);

// show.cpp
std::string show_pods(const ControlPlane& cluster);
std::string show_nodes(const ControlPlane& cluster);
std::string show_workloads(const ControlPlane& cluster);

}  // namespace protocols::kubernetes
