// The control plane of a cloud region: the API, placement, and autoscaling groups.
//
// The idea. The control plane only keeps records: which instance should run on which host. It sends each rack its whole share of
// them as a plan, and the rack reports what really runs. A plan is sent again until a report has its version, so lost messages and
// restarts need no further rules. Racks, storage and balancers are the data plane. They keep their last orders, and so instances
// serve, and are billed, while the control plane is down; only nothing changes.
//
// Why a host is never overfilled: the room of an instance is free only after its rack has reported it gone, or has begun a new
// life. Why a token launches once: it is in the same record of the log as its instances, and the answer waits for that record.
//
// Deliberately left out: a replicated control plane, live migration, hibernation, networks and security groups, reserved prices.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/parts/resilience/rate_limiter.hpp"
#include "protocols/platform/cloud/fleet.hpp"
#include "protocols/platform/cloud/scaling.hpp"
#include "protocols/services/balancer/targets.hpp"
#include "sim/node/node.hpp"

namespace protocols::cloud {

/// Timer: groups are looked after.
struct Tick {
  SIM_DESCRIBE(Tick)
};
/// Timer: Instance::due.
struct Due {
  std::uint32_t instance = 0;
  SIM_DESCRIBE(Due, instance)
};

/// The last report of a running instance.
struct Vitals {
  Duration cpu{};
  std::optional<Time> at;  ///< by its rack's clock
  bool failed = false;
  bool refused = false;  ///< it fails the health checks of a balancer
  std::int64_t credits = 0;
  SIM_DESCRIBE(Vitals, cpu, at, failed, refused, credits)
};

/// The metrics of a group. A restart loses them.
struct Metrics {
  Time began{};  ///< the present period
  std::uint64_t used_us = 0;
  std::uint64_t offered_us = 0;
  std::uint64_t requests = 0;
  std::vector<Sample> samples;
  SIM_DESCRIBE(Metrics, began, used_us, offered_us, requests, samples)
};

/// What a launch needs.
struct Wish {
  std::string name;
  std::uint32_t image = 0;
  std::optional<std::uint32_t> group{};
  std::string zone{};
  std::string volume{};
  bool booted = false;
};

struct Node {
  Node(const Config& settings, Mutant bug) : config(settings), mutant(bug), fleet(settings, bug), metrics(settings.groups.size()) {}

  Config config;
  Mutant mutant;
  Fleet fleet;
  std::vector<Metrics> metrics;  ///< by group
  std::string prefix;            ///< of the ids of instances
  std::set<std::string> zones;
  std::map<std::uint32_t, Vitals> vitals;
  std::map<Action, resilience::TokenBucket> buckets;
  resilience::TokenBucket launches;
  std::map<NodeId, std::uint64_t> requests;  ///< by balancer: its last count
  SIM_DESCRIBE(Node, config, mutant, fleet, metrics, prefix, zones, vitals, buckets, launches, requests)

  using Inbox = sim::Accepts<sim::Call<Request>, Report, balancer::TargetHealth, Tick, Due>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const Report& report);
  void on(sim::Ctx& ctx, const Due& timer);
  // api.cpp
  void on(sim::Ctx& ctx, NodeId from, const sim::Call<Request>& call);
  // groups.cpp
  void on(sim::Ctx& ctx, NodeId from, const balancer::TargetHealth& health);
  void on(sim::Ctx& ctx, const Tick& timer);

  std::string id_of(std::uint32_t number) const { return prefix + std::to_string(number); }
  /// Whether the groups have their first instances, so that calls are served.
  bool founded() const { return fleet.sizes.contains(kFounding); }
  std::vector<std::string> zones_of(const Group& group) const;

 private:
  static constexpr std::uint32_t kFounding = ~std::uint32_t{0};

  // node.cpp
  std::vector<NodeId> racks(const sim::Ctx& ctx) const;
  void commit(sim::Ctx& ctx);
  void send_plan(sim::Ctx& ctx, NodeId rack) const;
  Order order_of(const sim::Ctx& ctx, const Instance& instance) const;
  void follow(sim::Ctx& ctx, Instance instance, const Status& status, Time at);
  void move(sim::Ctx& ctx, Instance instance, State state);
  void arm(sim::Ctx& ctx, const Instance& instance) const;
  void notice(sim::Ctx& ctx, Instance instance);

  // launch.cpp
  Code launch(sim::Ctx& ctx, const Wish& wish);
  Code settle(sim::Ctx& ctx, Instance& instance);
  void boot(sim::Ctx& ctx, Instance instance);
  std::optional<std::uint32_t> address_for(const Wish& wish) const;
  std::string volume_at(std::uint32_t image, std::uint32_t address) const;
  void create_volume(sim::Ctx& ctx, const std::string& name, std::uint32_t gib, const std::string& zone);
  void attach(Instance& instance, const std::string& name);
  void reclaim(sim::Ctx& ctx, const Instance& needy);
  std::optional<Spot> room_for(const sim::Ctx& ctx, std::uint32_t image, const std::string& zone) const;

  // api.cpp
  Reply serve(sim::Ctx& ctx, NodeId from, const sim::Call<Request>& call);
  bool permits(sim::Ctx& ctx, const std::string& principal, const Request& request) const;
  std::vector<std::uint32_t> named(const std::string& name) const;
  Seen seen(const Instance& instance, State state) const;
  Reply run(sim::Ctx& ctx, NodeId from, const sim::Call<Request>& call);
  Code run_one(sim::Ctx& ctx, const Request& request, std::uint32_t image);
  Reply describe(sim::Ctx& ctx, const Request& request) const;
  Reply change_instances(sim::Ctx& ctx, const Request& request);
  Code change_instance(sim::Ctx& ctx, const Request& request, Instance instance);
  Reply change_volume(sim::Ctx& ctx, const Request& request);
  Reply set_desired(sim::Ctx& ctx, const Request& request);

  // groups.cpp
  void found(sim::Ctx& ctx);
  void scale(sim::Ctx& ctx, std::uint32_t group);
  void replace_unhealthy(sim::Ctx& ctx, std::uint32_t group);
  void reconcile(sim::Ctx& ctx, std::uint32_t group, bool booted = false);
  void rebalance(sim::Ctx& ctx, std::uint32_t group, std::map<std::string, std::vector<std::uint32_t>>& spread);
  void leave(sim::Ctx& ctx, Instance instance);
  std::vector<NodeId> targets_of(const std::string& balancer) const;
  void register_targets(sim::Ctx& ctx) const;
  bool warm(const Instance& instance, Time now) const;
};

}  // namespace protocols::cloud
