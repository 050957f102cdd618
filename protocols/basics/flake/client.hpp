// A client of the id servers: it asks for one id after the other, and reports them.
//
// It asks a random server, and another one if no answer comes within `retry_after`. A late id is thrown away. After
// `give_up_after` the client continues as a new process. A process is numbered `generation * 10^9 + client * 1000`.
#pragma once

#include <string>

#include "protocols/basics/flake/messages.hpp"
#include "protocols/parts/clients/closed_loop.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"

namespace protocols::flake {

using clients::Begin;
using clients::Next;
using clients::Retry;

struct Client {
  static constexpr bool kReplays = true;
  explicit Client(const sim::check::Workload& workload);

  clients::ClosedLoop loop;
  bool busy = false;
  SIM_DESCRIBE(Client, loop, busy)

  using Inbox = sim::Accepts<Generated, Begin, Next, Retry>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const Begin&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Generated& reply);
  void on(sim::Ctx& ctx, const Next&);
  void on(sim::Ctx& ctx, const Retry&);

 private:
  void ask(sim::Ctx& ctx);
  void finish(sim::Ctx& ctx, sim::check::Outcome outcome, std::string id);
};

}  // namespace protocols::flake
