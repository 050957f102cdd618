// A load balancer. It stands between some callers and one system, and neither knows of it: it gets their messages, chooses a host,
// and forwards in the caller's name. The answer comes back in the name of the node that the caller had addressed.
//
// The idea. A balancer knows only what it has seen itself: the attempts that it has under way, how they ended, and its own health
// checks. From that it decides which hosts are available, and shares the load in three steps, as Envoy does:
//
//   a priority   takes as much as its available hosts can carry, and the rest spills to the next
//   a locality   by its weight and health, or the caller's own as far as that is fair
//   a host       by the policy: in turn, at random, the least loaded of some, or by a hash
//
// If too few hosts are available, the verdicts are more likely wrong than the hosts dead. Then it panics, and uses all of them.
//
// By request, each request gets its own choice, timeout and retries. That needs messages which it can read (messages.hpp). By
// connection, all messages of one caller for one address go to one host, until that fails or the connection is idle or old.
//
// Why a request ends once. It is one Exchange with one timer and at most one attempt under way. An answer counts only if it comes
// from the host of that attempt, and Router::end() alone answers the caller and forgets the exchange. A retry may still repeat an
// effect: only after a connect failure is it certain that nothing has arrived.
//
// Deliberately left out: degraded hosts, subsets, hedging, TLS, and state that several balancers share.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/parts/kv/messages.hpp"
#include "protocols/services/balancer/router.hpp"
#include "protocols/services/balancer/targets.hpp"
#include "sim/node/node.hpp"

namespace protocols::balancer {

/// Timer: the next health check of a host is due, or the current one has timed out.
struct Checkup {
  std::uint32_t host = 0;
  SIM_DESCRIBE(Checkup, host)
};
/// Timer: a host begins to drain.
struct Drain {
  std::uint32_t host = 0;
  SIM_DESCRIBE(Drain, host)
};

/// The health checks of one host.
struct Probe {
  std::optional<Connection> connection;  ///< of the check that is under way
  std::uint64_t number = 0;              ///< of its request; 0: there was none yet
  std::uint32_t against = 0;             ///< results in a row that contradict the host's health
  bool judged = false;                   ///< the first result decides alone
  SIM_DESCRIBE(Probe, connection, number, against, judged)
};

struct Node {
  explicit Node(const Config& config, Mutant mutant = Mutant::none) : router(0, config, mutant) {}

  Router router;
  std::vector<Probe> probes;  ///< by host
  SIM_DESCRIBE(Node, router, probes)

  using Inbox = sim::Accepts<sim::Intercepted, sim::tcp::Connected, sim::tcp::Disconnected, sim::Answer, kv::Reply, Due, Opening,
                             Sweep, Checkup, Drain, Targets>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId hop, const sim::Intercepted& message);
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Connected& news);
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Disconnected& news);
  void on(sim::Ctx& ctx, const Due& timer);
  void on(sim::Ctx& ctx, const Opening& timer);
  void on(sim::Ctx& ctx, const Sweep& timer);
  void on(sim::Ctx& ctx, const Drain& timer);

  // targets.cpp
  void on(sim::Ctx& ctx, NodeId from, const Targets& targets);

  // checks.cpp
  void on(sim::Ctx& ctx, const Checkup& timer);
  void on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer);
  void on(sim::Ctx& ctx, NodeId from, const kv::Reply& reply);

  const Config& config() const { return router.pool.config; }
  const Router& router_numbered(std::uint32_t) const { return router; }

 private:
  void discover(sim::Ctx& ctx);
  void keep_to(sim::Ctx& ctx, const Targets& targets);
  void from_caller(sim::Ctx& ctx, const sim::Intercepted& message);
  void from_host(sim::Ctx& ctx, const sim::Intercepted& message);

  void end_idleness(sim::Ctx& ctx) const;
  std::optional<std::uint32_t> probed_on(const Connection& connection) const;
  void probe_answered(sim::Ctx& ctx, NodeId from, std::uint64_t number, bool passed);
  void checked(sim::Ctx& ctx, std::uint32_t place, bool passed, bool at_once = false);
};

}  // namespace protocols::balancer
