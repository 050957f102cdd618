// Shared code of clients that do one thing after the other: starting, pausing, giving up, numbering, and the choice of a server.
#pragma once

#include <cstdint>
#include <string>

#include "protocols/parts/clients/leader.hpp"
#include "sim/check/workload.hpp"
#include "sim/core/describe.hpp"
#include "sim/node/node.hpp"

namespace protocols::clients {

/// A message to oneself: the record of start() is durable, so the client may begin.
struct Begin {
  SIM_DESCRIBE(Begin)
};
/// Timer: the next operation is due.
struct Next {
  SIM_DESCRIBE(Next)
};
/// Timer: the server's time to answer is over.
struct Retry {
  SIM_DESCRIBE(Retry)
};

/// The number of values of one client that no other writes. They start at this number times its node's number. After a restart,
/// they move on by more than all nodes' values.
inline constexpr std::int64_t kValuesPerClient = 1'000'000;
inline constexpr std::int64_t kMostClients = 10'000'000;

/// The part of such a client that does not depend on its requests. The client owns one, passes Begin and Next to it, and calls
/// finish() when an operation has ended. It replays recorded arrivals; one that comes during an operation waits for its end.
///
/// In the history it is a process, numbered `generation * 10^9 + client * 1000`. After an operation whose outcome is unknown it
/// continues as the next generation. After a crash it is a million generations later, with new values and higher sequence
/// numbers. So nothing from before the crash is mistaken for something new.
struct ClosedLoop {
  sim::check::Workload workload;
  std::uint64_t generation = 0;
  std::uint64_t sequence = 0;  ///< of the current request, or of the last one
  std::uint64_t issued = 0;    ///< operations begun since the start
  std::int64_t value = 0;      ///< the next value that no other client writes
  sim::Time began{};           ///< when the operation began
  Leader leader{};             ///< the server for requests that only the leader serves
  std::uint32_t near = 0;      ///< place of the server for requests that any server serves
  SIM_DESCRIBE(ClosedLoop, workload, generation, sequence, issued, value, began, leader, near)

  /// Starts a client: counts the start on the disk, and sends Begin once that is durable.
  void start(sim::Ctx& ctx);
  /// On Begin: the first operation is due after `think`.
  void begin(sim::Ctx& ctx);
  /// On Next: counts an operation that begins now. False: there are no more.
  bool next(sim::Ctx& ctx);
  /// Reports the beginning of the operation.
  void called(sim::Ctx& ctx, std::string function, std::string input) const;
  /// Waits for an answer: at most `at_most`, and not longer than until the operation is given up.
  void wait(sim::Ctx& ctx, sim::Duration at_most) const;
  /// Reports the end of the operation. The next one is due after `think`.
  void finish(sim::Ctx& ctx, sim::check::Outcome outcome, std::string output);

  std::uint64_t process(const sim::Ctx& ctx) const;
  bool done() const { return workload.operations > 0 && issued >= workload.operations; }
  /// Whether it is time to give up the operation.
  bool out_of_time(const sim::Ctx& ctx) const { return ctx.steady_now() >= began + workload.give_up_after; }
  /// The servers in the order of their places. There is at least one, once Next has come.
  std::span<const sim::NodeId> servers(const sim::Ctx& ctx) const { return ctx.members(workload.target); }
  sim::NodeId near_server(const sim::Ctx& ctx) const { return servers(ctx)[near]; }
  void next_near_server(const sim::Ctx& ctx) { near = (near + 1) % static_cast<std::uint32_t>(servers(ctx).size()); }

 private:
  void arm_next(sim::Ctx& ctx) const;
};

}  // namespace protocols::clients
