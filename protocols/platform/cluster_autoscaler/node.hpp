// The cluster autoscaler: Kubernetes takes its machines from an autoscaling group of a cloud, whose image runs a kubelet.
//
// At each scan it asks the cluster for its nodes and its unschedulable pods, and then the cloud for the group. It packs those pods
// onto empty machines, takes off the machines that are on their way, and raises the group's size by the rest. A machine that has
// been underused for long is drained and terminated. The Node of a machine that is gone is deleted.
//
// Deliberately left out: several groups, and a simulation of the scheduler. Only CPU and memory count.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/platform/cloud/api.hpp"
#include "protocols/platform/kubernetes/outside.hpp"
#include "sim/check/surroundings.hpp"
#include "sim/node/node.hpp"

namespace protocols::cluster_autoscaler {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// The defaults are those of kubernetes/autoscaler.
struct Config {
  std::string cloud = "cloud";
  std::string group = "machines";
  std::string control = "control";
  sim::Duration scan_interval = 10_s;
  sim::Duration unneeded_time = 600_s;
  sim::Ratio utilization_threshold = sim::Ratio::percent(50);
  SIM_DESCRIBE(Config, cloud, group, control, scan_interval, unneeded_time, utilization_threshold)

  std::string wrong(std::size_t nodes) const;
  std::vector<std::string> dependencies() const { return {cloud + ":cloud", control + ":kubernetes"}; }
  std::string wrong_references(const sim::check::Surroundings& around) const;
};

/// How many empty machines these pods need, by first fit with the largest first. A pod that is too large for one needs none.
std::uint32_t machines_for(std::vector<kubernetes::Unplaced> pods, std::int64_t millicores, std::int64_t memory);

/// Timer.
struct Scan {
  SIM_DESCRIBE(Scan)
};

struct Node {
  explicit Node(Config settings) : config(std::move(settings)) {}

  Config config;
  sim::Calls calls;
  kubernetes::Capacity cluster;
  std::map<std::string, sim::Time> unneeded;  ///< by instance: since when
  std::string draining;                       ///< an instance
  std::uint32_t lacking = 0;                  ///< machines that pods wait for, and that the group may have
  SIM_DESCRIBE(Node, config, calls, cluster, unneeded, draining, lacking)

  using Inbox = sim::Accepts<Scan, kubernetes::Capacity, sim::Answer, sim::Wake>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, const Scan& timer);
  void on(sim::Ctx& ctx, sim::NodeId from, const kubernetes::Capacity& capacity);
  void on(sim::Ctx& ctx, sim::NodeId from, const sim::Answer& answer);
  void on(sim::Ctx& ctx, const sim::Wake& timer) { calls.given_up(ctx, timer); }

 private:
  /// The ready nodes of the group, by instance.
  using Machines = std::map<std::string, kubernetes::NodeUse>;

  void ask(sim::Ctx& ctx, cloud::Request request);
  void tell_cluster(sim::Ctx& ctx, const sim::Payload& message) const;
  Machines match(sim::Ctx& ctx, const cloud::Reply& group) const;
  void grow(sim::Ctx& ctx, const cloud::Reply& group, const Machines& machines);
  void shrink(sim::Ctx& ctx, const cloud::Reply& group, const Machines& machines);
};

}  // namespace protocols::cluster_autoscaler
