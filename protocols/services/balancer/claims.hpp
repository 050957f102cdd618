// The promises of a router. Each is a model that reads the router's deeds and its settings, and none of its decisions.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/services/balancer/router.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"

namespace protocols::balancer {

using sim::check::Violation;
using Names = std::function<std::string(NodeId)>;

/// Makes a claim of a model. Each router gets its own, for one life of its node. A model's sentence follows the node's name.
template <class Model>
class EachRouter {
 public:
  template <class Cluster>
  Violation operator()(const Cluster& cluster, NodeId changed) {
    const Names names = [&cluster](NodeId id) { return cluster.name(id); };
    std::map<std::uint32_t, Model>& models = models_.of(cluster, changed);
    for (const Deed& deed : cluster.template told<Deed>()) {
      const Pool& pool = cluster.node(changed).router_numbered(deed.router).pool;
      if (const Violation found = models[deed.router].see(deed, pool, names)) return cluster.name(changed) + " " + *found;
    }
    return {};
  }

 private:
  sim::check::PerLife<std::map<std::uint32_t, Model>> models_;
};

/// The standing of each host, as the router has announced it.
struct Roster {
  std::vector<Standing> standings;
  /// False: the deed is of another kind.
  bool update(const Deed& deed);
  bool available(std::uint32_t host) const { return standings[host] == Standing::available; }
  /// Whether the priority of that host is in a panic, by Envoy's definition.
  bool panics(const Pool& pool, std::uint32_t host) const;
};

struct EndsOnce {
  std::set<Tag> open;
  Violation see(const Deed& deed, const Pool& pool, const Names& names);
};

struct OnlyAvailableHosts {
  Roster roster;
  std::map<Tag, std::uint32_t> retried{};  ///< the host at which a request has failed last
  Violation see(const Deed& deed, const Pool& pool, const Names& names);
};

struct RefusedOnlyWithoutHosts {
  Roster roster;
  Violation see(const Deed& deed, const Pool& pool, const Names& names);
};

struct WeightsAreExact {
  Roster roster;
  std::vector<std::uint32_t> picks;  ///< by host, in the current round of its group
  bool begun = false;
  bool disturbed = false;  ///< by a retry, a full host or a change of health
  Violation see(const Deed& deed, const Pool& pool, const Names& names);
};

struct KeysStay {
  struct Home {
    std::uint64_t key = 0;
    std::optional<std::uint32_t> host;
  };
  Roster roster;
  std::set<Tag> retried;
  std::map<std::uint64_t, Home> homes;  ///< of some recent keys, or of the callers
  Violation see(const Deed& deed, const Pool& pool, const Names& names);
};

struct EjectionIsBounded {
  Roster roster;
  Violation see(const Deed& deed, const Pool& pool, const Names& names);
};

struct RetriesWithinBudget {
  std::uint64_t open = 0;
  std::set<Tag> retried;
  Violation see(const Deed& deed, const Pool& pool, const Names& names);
};

/// The first host whose count of active attempts is not the number of attempts at it.
Violation miscounted(const Router& router, const Names& names);
/// A request that is older than its timeouts allow.
Violation overdue(const Router& router, Time now, const Names& names);

/// Declares what every node with routers has: the claims that hold for any policy, the conformance checks and the marks.
template <class N>
void add_router_claims(sim::check::Spec<N>& s) {
  using sim::check::when_told;
  s.always("request-ends-once", "a request is answered or given up once, and nothing reaches its caller afterwards",
           EachRouter<EndsOnce>{}, when_told());
  s.always("retries-within-budget", "no more requests are being retried than max_retries, or than retry_budget allows",
           EachRouter<RetriesWithinBudget>{}, when_told());
  s.conformance("attempts-are-bounded", "a request has at most as many attempts as \"attempts\" says");
  s.conformance("hosts-are-not-overfilled", "a host has at most max_per_host attempts at a time");
  s.sometimes("retried", "an attempt fails, and another follows");
  s.sometimes("retry-refused", "the budget refuses a retry");
  s.sometimes("timed-out", "an attempt times out");
  s.sometimes("overflow", "a circuit breaker refuses a request");
  s.sometimes("ejected", "a host is ejected for its errors");
}

}  // namespace protocols::balancer
