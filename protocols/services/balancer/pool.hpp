// Pool: the hosts of one system, what is known of their health, and the choice among them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocols/parts/balancing/maglev.hpp"
#include "protocols/parts/balancing/ring.hpp"
#include "protocols/services/balancer/formulas.hpp"
#include "protocols/services/balancer/messages.hpp"

namespace protocols::balancer {

/// The recent results of a host, for passive ejection.
struct Record {
  std::uint32_t errors = 0;    ///< outliers: in a row; max-fails: since it last was sound for fail_timeout
  std::uint32_t requests = 0;  ///< since the last sweep
  std::uint32_t successes = 0;
  std::uint32_t ejections = 0;  ///< multiplies the ejection time
  Time last_error{};
  std::optional<Time> ejected_until;
  Time checked{};  ///< max-fails: its last failure, or the first attempt after fail_timeout had passed
  SIM_DESCRIBE(Record, errors, requests, successes, ejections, last_error, ejected_until, checked)
};

struct Host {
  NodeId node{};
  Server server;
  bool failing = false;  ///< by active health checks
  bool draining = false;
  bool gone = false;  ///< it is no member now: not even a panic uses it, and no share counts it
  Standing standing{};
  std::uint32_t active = 0;   ///< attempts that have not ended
  std::uint64_t served = 0;   ///< attempts in all
  std::int64_t turn = 0;      ///< round-robin: its picks; smooth-weighted: nginx's current weight
  std::int64_t credit = 0;    ///< the same in a second rotation, so that retries and changing weights leave the first one exact
  std::uint32_t penalty = 0;  ///< nginx: weight less effective weight
  std::optional<Time> warming_since;
  Duration cost{};  ///< peak EWMA, as it was at `measured`
  Time measured{};
  Record record;
  SIM_DESCRIBE(Host, node, server, failing, draining, gone, standing, active, served, turn, credit, penalty, warming_since, cost,
               measured, record)
};

/// A ring or a table of Maglev. It follows from the hosts, so it is no part of the state, and copies share it.
struct Table {
  sim::Rc<balancing::Ring> ring;
  sim::Rc<balancing::Maglev> maglev;
  friend bool operator==(const Table&, const Table&) { return true; }
  friend void hash_into(sim::Digest&, const Table&) {}
  friend void json_into(std::string& out, const Table&) { out += "null"; }
};

/// The hosts of one locality in one priority, by their places in the pool.
struct Group {
  Locality locality;
  std::vector<std::uint32_t> hosts;
  std::vector<std::uint32_t> usable;  ///< the available ones; in a panic, all
  std::uint64_t weight = 0;           ///< among the groups of its priority
  std::uint64_t picks = 0;
  Table table;
  SIM_DESCRIBE(Group, locality, hosts, usable, weight, picks, table)
};

struct Level {
  Share share;
  std::map<std::string, Group> groups;  ///< by locality
  SIM_DESCRIBE(Level, share, groups)
};

/// What the choice may depend on.
struct Wish {
  NodeId caller{};
  NodeId addressed{};
  std::uint64_t hash = 0;
  std::span<const std::uint32_t> tried;
  std::uint32_t reselection = 0;  ///< how many choices were rejected for this attempt
};

struct Choice {
  std::optional<std::uint32_t> host{};
  bool plain = false;  ///< as in Deed
  bool busy = false;   ///< without a host: there is one, but it is full
};

struct Pool {
  std::uint32_t router = 0;
  std::vector<Host> hosts;
  std::map<NodeId, std::uint32_t> places;
  std::map<std::uint32_t, Level> levels;     ///< by priority
  std::map<NodeId, std::uint32_t> sessions;  ///< sticky: the host of each caller
  Config config;
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Pool, router, hosts, places, levels, sessions, config, mutant)

  // pool.cpp
  /// New nodes join. Hosts that are missing get nothing new until they are back.
  void set_members(sim::Ctx& ctx, std::span<const NodeId> members);
  /// Call it after a change of the health of hosts.
  void review(sim::Ctx& ctx);

  // choice.cpp
  Choice choose(sim::Ctx& ctx, const Wish& wish);

  // ejection.cpp
  /// An attempt has begun.
  void attempted(sim::Ctx& ctx, std::uint32_t place);
  /// An attempt has ended. `listed`: its result is in retry_on, and the request has attempts left.
  void learn(sim::Ctx& ctx, std::uint32_t place, Result result, bool listed, Duration took);
  void sweep(sim::Ctx& ctx);

 private:
  using Places = std::span<const std::uint32_t>;

  void share_load();
  Census census(Places some) const;
  void weigh_zones(Level& level) const;

  bool full(std::uint32_t place) const { return config.max_per_host > 0 && hosts[place].active >= config.max_per_host; }
  Choice choose_again(sim::Ctx& ctx, const Wish& wish);
  Choice choose_once(sim::Ctx& ctx, const Wish& wish);
  Group* choose_group(sim::Ctx& ctx, const Wish& wish);
  Choice choose_elsewhere(sim::Ctx& ctx, Group& first, const Wish& wish);
  Choice choose_in(sim::Ctx& ctx, Group& group, Places candidates, const Wish& wish);
  std::int64_t weight_of(std::uint32_t place, Time now) const;
  std::uint32_t in_turn(Places candidates);
  std::uint32_t least_loaded(sim::Ctx& ctx, Places candidates) const;
  std::uint32_t least_connections(Places candidates, Time now);
  std::optional<std::uint32_t> by_hash(sim::Ctx& ctx, Group& group, Places candidates, const Wish& wish) const;
  std::vector<balancing::Host> named(sim::Ctx& ctx, Places some) const;

  void count_fail(sim::Ctx& ctx, Host& host, bool failed);
  Time end_of_fail_timeout(Time from) const;
  void eject(sim::Ctx& ctx, Host& host);
  void eject_by_success_rate(sim::Ctx& ctx);
  void await_returns(sim::Ctx& ctx) const;
};

}  // namespace protocols::balancer
