// Router: takes requests and connections to the hosts of one pool, with timeouts, retries and circuit breakers. A balancer has one,
// and a sidecar has one for each system that its process calls.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocols/services/balancer/pool.hpp"

namespace protocols::balancer {

using sim::tcp::Connection;

/// What the timer of an exchange means.
enum class Wait : std::uint8_t { host, answer, backoff, deadline, idle };
SIM_DESCRIBE_ENUM(Wait, host, answer, backoff, deadline, idle)

/// A request until it is answered, or a caller's connection until it ends.
struct Exchange {
  std::uint64_t id = 0;
  Tag tag;
  sim::Intercepted first{};
  std::vector<sim::Intercepted> held{};  ///< of a connection: what came after `first`, until a host has accepted
  std::uint64_t hash = 0;
  std::vector<std::uint32_t> tried{};  ///< the hosts of its attempts
  std::optional<Connection> link{};    ///< of the attempt that is under way
  bool retried = false;
  Wait wait{};
  Time began{};
  Time sent{};                     ///< the latest attempt; of an open connection, its caller's latest message
  std::optional<Time> hangs_up{};  ///< the deadline of a request that came as a Named
  Flag flag{};                     ///< why it has no answer of a host so far
  bool keeps_host = false;         ///< between two attempts at one host: it still counts as active there
  SIM_DESCRIBE(Exchange, id, tag, first, held, hash, tried, link, retried, wait, began, sent, hangs_up, flag, keeps_host)
};

/// A connection to a host.
struct Link {
  bool open = false;
  std::uint32_t users = 0;  ///< attempts on it
  SIM_DESCRIBE(Link, open, users)
};

/// For reports.
struct Tally {
  std::uint64_t retries = 0;
  std::uint64_t failed = 0;  ///< exchanges that no host answered
  SIM_DESCRIBE(Tally, retries, failed)
};

struct Router {
  Router(std::uint32_t number, const Config& config, Mutant mutant);

  Pool pool;
  std::map<std::uint64_t, Exchange> exchanges;  ///< by id, so the oldest is first
  std::map<Tag, std::uint64_t> ids;
  std::set<std::uint64_t> pending;  ///< those that wait for a host with room
  std::map<Connection, Link> links;
  std::map<std::uint32_t, Connection> shared;  ///< by host: the link for its next requests
  std::uint64_t next = 0;
  std::uint32_t retrying = 0;
  std::uint32_t retry_bits = 0;
  sim::Payload certificate;  ///< of a sidecar: with it, requests go through a Tunnel
  bool shadow = false;       ///< its requests are copies, and nobody waits for their answers
  Tally tally;
  SIM_DESCRIBE(Router, pool, exchanges, ids, pending, links, shared, next, retrying, retry_bits, certificate, shadow, tally)

  /// A request, or a message of a connection.
  void take(sim::Ctx& ctx, const Tag& tag, const sim::Intercepted& message);
  /// False: no attempt at that host waits for this answer.
  bool answered(sim::Ctx& ctx, const Verdict& verdict, const sim::Intercepted& answer);
  /// An opaque message of a host to a caller. It arrives in the name of the node that the caller had addressed.
  void pass_back(sim::Ctx& ctx, sim::Intercepted message);
  /// The host did not let this request in.
  void turned_away(sim::Ctx& ctx, const Tag& tag, NodeId host);
  /// Ends all attempts at a host, as a reset would.
  void shut_down(sim::Ctx& ctx, std::uint32_t host);
  /// Closes its connections and stops its timers. It must have no exchanges.
  void retire(sim::Ctx& ctx);
  /// Gives waiting exchanges to hosts with room. Call it after each event.
  void pump(sim::Ctx& ctx);

  void on(sim::Ctx& ctx, const sim::tcp::Connected& news);
  void on(sim::Ctx& ctx, const sim::tcp::Disconnected& news);
  void on(sim::Ctx& ctx, const Due& timer);
  void on(sim::Ctx& ctx, const Opening& timer);

 private:
  const Config& config() const { return pool.config; }
  Exchange* find(const Tag& tag);
  Exchange* waiting_at(const Tag& tag, NodeId host);
  void drop_link(sim::Ctx& ctx, const Connection& connection);
  std::vector<std::uint64_t> users_of(const Connection& connection) const;

  void begin(sim::Ctx& ctx, const Tag& tag, const sim::Intercepted& message);
  void relay(sim::Ctx& ctx, Exchange& e, const sim::Intercepted& message);
  bool attempt(sim::Ctx& ctx, Exchange& e);
  void attempt_or_queue(sim::Ctx& ctx, Exchange& e);
  Connection link_to(sim::Ctx& ctx, std::uint32_t host, bool own);
  Time deadline_of(const Exchange& e) const;
  void await(sim::Ctx& ctx, Exchange& e, Wait what, Duration longest);
  void break_link(sim::Ctx& ctx, Connection connection, Flag flag);
  void fail(sim::Ctx& ctx, Exchange& e, Flag flag);
  void settle(sim::Ctx& ctx, Exchange& e, Result result, const sim::Intercepted* answer);
  void leave_kept_host(Exchange& e);
  void release(sim::Ctx& ctx, Exchange& e, Result result);
  void give_up(sim::Ctx& ctx, Exchange& e, Flag flag);
  void end(sim::Ctx& ctx, Exchange& e, const sim::Intercepted& answer);
  void reply(sim::Ctx& ctx, const Exchange& e, const sim::Intercepted& answer) const;

  // retries.cpp
  bool within_budget(sim::Ctx& ctx, const Exchange& e) const;
  void retry(sim::Ctx& ctx, Exchange& e, Result result);
  bool stays_at_host(const Exchange& e) const;
};

}  // namespace protocols::balancer
