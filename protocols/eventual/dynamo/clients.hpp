// Clients that know what they have read and written. The stock clients of protocols/parts/kv do not.
//
// A Visitor puts the promises of Terry and others (1994) to the test. It works on one key for a while, and asks another host each
// time. It tells the host what its session depends on. Then it begins a new session with another key.
//
// A Shopper changes a shopping cart (DeCandia and others 2007, 4.4 and 6). It reads the cart, merges all siblings by taking every
// item that is in one of them, changes one item, and writes the cart back.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "protocols/eventual/dynamo/messages.hpp"
#include "protocols/parts/clients/closed_loop.hpp"
#include "sim/node/node.hpp"

namespace protocols::dynamo {

/// What both have in common: one request after the other, sent again to another host if no answer comes.
struct Caller {
  clients::ClosedLoop loop;
  bool waits = false;
  Ask ask;
  SIM_DESCRIBE(Caller, loop, waits, ask)

  /// Sends a new request.
  void request(sim::Ctx& ctx, kv::Function function, std::uint32_t key, std::string value);
  /// Sends it again. False: it is time to give up.
  bool again(sim::Ctx& ctx);
  /// Whether this answers the request. If a host refuses, the caller tries another one a little later.
  bool answered(sim::Ctx& ctx, const Answer& answer);

 private:
  void send(sim::Ctx& ctx) const;
};

struct Visitor {
  static constexpr bool kReplays = true;
  explicit Visitor(const sim::check::Workload& workload) : caller{.loop = {.workload = workload}, .ask = {}} {}

  Caller caller;
  std::uint32_t key = 0;
  std::uint32_t left = 0;  ///< requests until the next session
  Mark wrote;
  Mark read;
  SIM_DESCRIBE(Visitor, caller, key, left, wrote, read)

  using Inbox = sim::Accepts<Answer, clients::Begin, clients::Next, clients::Retry>;
  void start(sim::Ctx& ctx) { caller.loop.start(ctx); }
  void on(sim::Ctx& ctx, sim::NodeId, const clients::Begin&) { caller.loop.begin(ctx); }
  void on(sim::Ctx& ctx, const clients::Next&);
  void on(sim::Ctx& ctx, const clients::Retry&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Answer& answer);
};

struct Shopper {
  static constexpr bool kReplays = true;
  explicit Shopper(const sim::check::Workload& workload) : caller{.loop = {.workload = workload}, .ask = {}} {}

  Caller caller;
  std::set<std::int64_t> cart;                              ///< as it will be written
  std::int64_t item = 0;                                    ///< the one that it changes
  std::map<std::uint32_t, std::set<std::int64_t>> added;    ///< by cart: items that it has put in, as far as it knows
  std::map<std::uint32_t, std::set<std::int64_t>> tried;    ///< items that it has taken out, or tried to
  std::map<std::uint32_t, std::set<std::int64_t>> removed;  ///< items that it has taken out, as far as it knows
  std::uint64_t returned = 0;                               ///< how many of them it has found in the cart again
  SIM_DESCRIBE(Shopper, caller, cart, item, added, tried, removed, returned)

  using Inbox = sim::Accepts<Answer, clients::Begin, clients::Next, clients::Retry>;
  void start(sim::Ctx& ctx) { caller.loop.start(ctx); }
  void on(sim::Ctx& ctx, sim::NodeId, const clients::Begin&) { caller.loop.begin(ctx); }
  void on(sim::Ctx& ctx, const clients::Next&);
  void on(sim::Ctx& ctx, const clients::Retry&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Answer& answer);

 private:
  void change(sim::Ctx& ctx, const Row& row);
};

/// All items of all siblings.
std::set<std::int64_t> items_of(const Row& row);

}  // namespace protocols::dynamo
