// Clients with transactions. Each writes one to three records to different partitions, all or none, and reads only what is
// committed. One transaction in five is aborted on purpose. In the history these are the operations `txn` and `poll` of Jepsen's
// Kafka tests.
//
// If the scenario has `maybe`, a client sometimes stops in the middle of a transaction, and goes on as another producer. It may
// also write to one partition before it adds the next one, as Kafka's producer does. Some polls only ask where the log ends, as a
// consumer does that begins there. In the history they are polls without records.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocols/messaging/broker/connection.hpp"
#include "protocols/parts/clients/closed_loop.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"

namespace protocols::broker {

enum class TransactorStep : std::uint8_t { idle, polling, looking, preparing, adding, writing, ending };
SIM_DESCRIBE_ENUM(TransactorStep, idle, polling, looking, preparing, adding, writing, ending)

struct Transactor {
  static constexpr bool kReplays = true;
  struct Write {
    std::uint32_t partition = 0;
    std::int64_t value = 0;
    std::optional<std::uint64_t> offset{};
    SIM_DESCRIBE(Write, partition, value, offset)
  };

  explicit Transactor(const sim::check::Workload& workload);

  clients::ClosedLoop loop{};
  Connection connection{};
  Producer producer{};
  std::uint32_t coordinator = 0;
  TransactorStep step = TransactorStep::idle;
  std::uint32_t processes = 0;                         ///< how many have stopped within a transaction
  std::vector<Write> writes{};                         ///< of the present transaction
  std::size_t added = 0;                               ///< so many of them are in partitions that the coordinator knows
  std::size_t sent = 0;                                ///< so many of them were sent to their partitions
  bool commits = false;                                ///< how it shall end
  std::map<std::uint64_t, std::uint32_t> asked{};      ///< open requests, and their partitions
  std::map<std::uint32_t, std::uint64_t> positions{};  ///< the next offset to poll of each partition
  std::map<std::uint32_t, std::vector<sim::Payload>> polled{};
  bool only_ends = false;  ///< polling: it asks where the log ends, and for no records
  SIM_DESCRIBE(Transactor, loop, connection, producer, coordinator, step, processes, writes, added, sent, commits, asked, positions,
               polled, only_ends)

  using Inbox = sim::Accepts<Answer, clients::Begin, clients::Next, clients::Retry, AskAgain>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId, const clients::Begin&) { loop.begin(ctx); }
  void on(sim::Ctx& ctx, sim::NodeId from, const Answer& answer);
  void on(sim::Ctx& ctx, const clients::Next&);
  void on(sim::Ctx& ctx, const clients::Retry&);
  void on(sim::Ctx& ctx, const AskAgain& timer) { connection.on(ctx, timer); }

 private:
  void poll(sim::Ctx& ctx);
  void take(sim::Ctx& ctx, const Answer& answer);
  void draw(sim::Ctx& ctx);
  void carry_out(sim::Ctx& ctx, TransactorStep next);
  void write(sim::Ctx& ctx);
  void leave(sim::Ctx& ctx);
  std::string transactional_id(const sim::Ctx& ctx) const;
  void finish(sim::Ctx& ctx, sim::check::Outcome outcome, std::string output);
  std::string text(bool with_offsets) const;
};

}  // namespace protocols::broker
