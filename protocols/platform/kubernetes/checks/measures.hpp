// What a report says of workloads and Services, and what `replay --show` prints.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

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
    Fates fates;
    std::map<RestartCause, std::int64_t> restarts;
    std::map<std::string, std::int64_t> refusals;  ///< by budget
  };

  void see(const ControlPlane& cluster, const Change& change);
  void see(const Requested& request);
  void sample(const ControlPlane& cluster);
  static sim::Value row_value(const Row& row, const std::set<std::string>& pending);

  std::map<std::string, Row> rows_;
  std::map<NodeId, std::string> workloads_;  // by server
  std::map<std::string, Ref> services_;      // by host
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
