// A client of the platform. It sends each request once, and waits for `give_up_after` beyond the recorded duration, if there is
// one.
#pragma once

#include <cstdint>
#include <set>

#include "protocols/parts/clients/closed_loop.hpp"
#include "protocols/platform/serverless/messages.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"

namespace protocols::serverless {

/// Timer: the client waits no longer.
struct GiveUp {
  std::uint64_t id = 0;
  SIM_DESCRIBE(GiveUp, id)
};

enum class Calls : std::uint8_t { invoke, events, load };
SIM_DESCRIBE_ENUM(Calls, invoke, events, load)

/// The choice of a function. A constant of the run.
struct Popularity {
  sim::Rc<sim::Zipf> zipf{};
  friend bool operator==(const Popularity&, const Popularity&) { return true; }
  friend void hash_into(sim::Digest&, const Popularity&) {}
  friend void json_into(std::string& out, const Popularity&) { out += "null"; }
};

struct Client {
  static constexpr bool kReplays = true;
  static constexpr bool kSendsOnce = true;
  Client(const sim::check::Workload& w, Calls how);

  sim::check::Workload workload;
  Calls calls;
  Popularity popularity{};
  std::uint64_t first = 0;  ///< the numbers of this life's requests follow it
  std::uint64_t issued = 0;
  std::uint64_t shed = 0;  ///< arrivals that found `in_flight` requests open
  std::set<std::uint64_t> open{};
  SIM_DESCRIBE(Client, workload, calls, popularity, first, issued, shed, open)

  using Inbox = sim::Accepts<Result, clients::Next, GiveUp, clients::Begin>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId, const clients::Begin&) { arm_next(ctx); }
  void on(sim::Ctx& ctx, const clients::Next&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Result& result);
  void on(sim::Ctx& ctx, const GiveUp& timer) { finish(ctx, timer.id, sim::check::Outcome::info, {}); }

 private:
  void arm_next(sim::Ctx& ctx);
  void begin(sim::Ctx& ctx, const sim::check::Arrival* arrival);
  void finish(sim::Ctx& ctx, std::uint64_t id, sim::check::Outcome outcome, Status status);
};

}  // namespace protocols::serverless
