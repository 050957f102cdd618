// Whether the work in a cluster comes to a good end: Jobs, drains and containers. What a run cannot decide is a remark.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/platform/kubernetes/checks/claims.hpp"
#include "protocols/platform/kubernetes/control/drains.hpp"

namespace protocols::kubernetes {

struct Kubelet;

struct JobsSucceed {
  static Violation see(const ControlPlane&, const Change& change);
};

/// Of all drains that are under way.
std::vector<Holdout> holdouts(const ControlPlane& cluster);
/// "web-1 on m1: pdb/web allows no eviction"
std::string text_of(const Holdout& holdout);
/// The first pod that blocks a drain of the scenario, or empty.
Violation blocked_drain(const ControlPlane& cluster);

/// A liveness claim is first asked when the faults have stopped. So it can tell their victims from containers that fail alone.
class ContainersStayUp {
 public:
  Violation operator()(const sim::check::Cluster<Kubelet>& cluster, NodeId);

 private:
  using Exits = std::map<std::pair<std::uint64_t, std::size_t>, std::int32_t>;  // by pod and container

  Violation look(const sim::check::Cluster<Kubelet>& cluster);

  std::optional<Exits> earlier_;  // at the first look
  Time next_{};
  Violation found_;
};

/// The measure "remarks": what is not simulated, and what no claim has judged. Before the first event it has what the settings
/// alone tell, which is what a sweep prints.
sim::Value remarks_value(const ControlPlane& cluster);

}  // namespace protocols::kubernetes
