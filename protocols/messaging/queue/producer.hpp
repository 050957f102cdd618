// A producer: sends one message after the other.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "protocols/messaging/queue/messages.hpp"
#include "protocols/parts/clients/closed_loop.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"

namespace protocols::queue {

/// Timer: a copy of an old request arrives.
struct Repeat {
  SIM_DESCRIBE(Repeat)
};

/// A client with the workload `send`. `keys` is the number of message groups. With `interval`, it sends at random times (a Poisson
/// process), as long as each answer comes before the next time. `reads` has no meaning.
struct Producer {
  static constexpr bool kReplays = true;
  explicit Producer(const sim::check::Workload& workload) : loop{.workload = workload} {}

  clients::ClosedLoop loop;
  clients::Asked asked;
  Command command;              ///< the current or last request
  bool waits = false;           ///< for an answer
  sim::Time next{};             ///< with `interval`: when the next message is due
  std::optional<Command> late;  ///< a copy that arrives later
  SIM_DESCRIBE(Producer, loop, asked, command, waits, next, late)

  using Inbox = sim::Accepts<Answer, clients::Begin, clients::Next, clients::Retry, Repeat>;
  void start(sim::Ctx& ctx) { loop.start(ctx); }
  void on(sim::Ctx& ctx, sim::NodeId, const clients::Begin&) { loop.begin(ctx); }
  void on(sim::Ctx& ctx, const clients::Next&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Answer& answer);
  void on(sim::Ctx& ctx, const clients::Retry&);
  void on(sim::Ctx& ctx, const Repeat&);

 private:
  void ask(sim::Ctx& ctx);
  void finish(sim::Ctx& ctx, sim::check::Outcome outcome, std::string output);
};

}  // namespace protocols::queue
