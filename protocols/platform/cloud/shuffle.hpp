// Shuffle sharding: a proxy that gives each caller its own few of the backends, and tries a failed request at the others of them.
// A caller that overloads its shard takes down only the callers whose whole shard is the same.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocols/platform/cloud/config.hpp"
#include "protocols/services/balancer/router.hpp"
#include "sim/check/surroundings.hpp"
#include "sim/node/node.hpp"

namespace protocols::cloud {

struct ShuffleConfig {
  std::string backends = "web";
  std::uint32_t shard_size = 2;
  bool shuffle = true;
  Duration try_timeout = 1_s;
  SIM_DESCRIBE(ShuffleConfig, backends, shard_size, shuffle, try_timeout)

  std::string wrong() const;
  std::vector<std::string> dependencies() const { return {backends + ":service"}; }
  std::string wrong_references(const sim::check::Surroundings& around) const;
};

/// The number of ways to choose k of n. Empty: it is above 2^63.
std::optional<std::uint64_t> combinations(std::uint64_t n, std::uint64_t k);

struct Tenant {
  balancer::Router router;
  std::uint64_t asked = 0;
  std::uint64_t served = 0;
  SIM_DESCRIBE(Tenant, router, asked, served)

  /// More than a tenth of its requests have failed.
  bool hit() const { return served * 10 < (asked - router.exchanges.size()) * 9; }
};

struct Shuffler {
  explicit Shuffler(const ShuffleConfig& settings) : config(settings) {}

  ShuffleConfig config;
  std::map<NodeId, Tenant> tenants;  ///< a router has the number of its caller
  SIM_DESCRIBE(Shuffler, config, tenants)

  using Inbox = sim::Accepts<sim::Intercepted, sim::tcp::Connected, sim::tcp::Disconnected, balancer::Due, balancer::Opening>;
  void start(sim::Ctx&) {}
  void on(sim::Ctx& ctx, NodeId hop, const sim::Intercepted& message);
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Connected& news);
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Disconnected& news);
  void on(sim::Ctx& ctx, const balancer::Due& timer) { tenants.at(NodeId{timer.router}).router.on(ctx, timer); }
  void on(sim::Ctx& ctx, const balancer::Opening& timer) { tenants.at(NodeId{timer.router}).router.on(ctx, timer); }

 private:
  Tenant& tenant(sim::Ctx& ctx, NodeId caller);
};

}  // namespace protocols::cloud
