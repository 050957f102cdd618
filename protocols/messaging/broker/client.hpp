// A client of the broker, producer and consumer in one, with its reports for the history: the workload of Maelstrom's kafka.
//
// It sends records to random partitions, polls all partitions from its own position on, commits its progress, and asks for the
// committed offsets. After `give_up_after` the result of a command is unknown, and the client continues as a new process. An
// unanswered poll has failed. A client that restarts begins at offset 0, because it has read nothing since.
//
// Sometimes, after an answer about committed offsets, it starts again from there, like a consumer that takes over from another.
// It may see records again, and must miss none. In the history it is another process from then on.
//
// If the scenario has `maybe`, a completed command is sent once more, up to a second later, like a retry that was delayed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/messaging/broker/connection.hpp"
#include "protocols/parts/clients/closed_loop.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"

namespace protocols::broker {

using clients::Begin;
using clients::Next;
using clients::Retry;

/// Timer: a completed command is sent once more.
struct Repeat {
  SIM_DESCRIBE(Repeat)
};

enum class CommandKind : std::uint8_t { send, commit_offsets, list_committed_offsets };
SIM_DESCRIBE_ENUM(CommandKind, send, commit_offsets, list_committed_offsets)

struct Command {
  std::uint64_t sequence = 0;
  CommandKind kind{};
  std::uint32_t partition = 0;  ///< of send
  std::int64_t value = 0;       ///< of send
  Offsets offsets{};            ///< commit_offsets: the offsets; list_committed_offsets: the partitions
  SIM_DESCRIBE(Command, sequence, kind, partition, value, offsets)
};

/// A client's message to observers: the answer about committed offsets, or that they are committed.
struct CommandAnswered {
  Offsets offsets{};
  SIM_DESCRIBE(CommandAnswered, offsets)
};

enum class Phase : std::uint8_t { idle, polling, commanding };
SIM_DESCRIBE_ENUM(Phase, idle, polling, commanding)

struct Client {
  static constexpr bool kReplays = true;
  explicit Client(const sim::check::Workload& workload);

  clients::ClosedLoop loop{};
  Connection connection{};
  Producer producer{};
  Phase phase{};
  Command command{};                                             ///< commanding
  std::map<std::uint64_t, std::uint32_t> polls{};                ///< polling: the open requests, and their partitions
  std::map<std::uint32_t, std::vector<sim::Payload>> polled{};   ///< polling: what came, by partition
  Offsets positions{};                                           ///< the next offset to poll of each partition
  std::optional<std::pair<std::uint32_t, sim::Payload>> late{};  ///< a completed request to be sent once more
  SIM_DESCRIBE(Client, loop, connection, producer, phase, command, polls, polled, positions, late)

  using Inbox = sim::Accepts<Answer, Begin, Next, Retry, Repeat, AskAgain>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const Begin&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Answer& answer);
  void on(sim::Ctx& ctx, const Next&);
  void on(sim::Ctx& ctx, const Retry&);
  void on(sim::Ctx& ctx, const Repeat&);
  void on(sim::Ctx& ctx, const AskAgain& timer) { connection.on(ctx, timer); }

 private:
  void poll(sim::Ctx& ctx);
  void take(sim::Ctx& ctx, const Answer& answer);
  void draw(sim::Ctx& ctx);
  void carry_out(sim::Ctx& ctx);
  void complete(sim::Ctx& ctx, const Answer& answer);
  void resume(sim::Ctx& ctx, const Offsets& committed);
  void repeat_later(sim::Ctx& ctx);
  void finish(sim::Ctx& ctx, sim::check::Outcome outcome, std::string output);
};

}  // namespace protocols::broker
