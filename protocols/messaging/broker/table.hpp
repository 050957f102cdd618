// Clients that keep a table in a topic: each record sets a key, or deletes it with a tombstone. Use them with cleanup_policy
// compact.
#pragma once

#include <cstdint>
#include <map>

#include "protocols/messaging/broker/connection.hpp"
#include "protocols/parts/clients/closed_loop.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"

namespace protocols::broker {

struct Table {
  static constexpr bool kReplays = true;
  static constexpr std::uint32_t kKeys = 20;  ///< in each partition

  explicit Table(const sim::check::Workload& workload);

  clients::ClosedLoop loop{};
  Connection connection{};
  Producer producer{};
  std::uint32_t partition = 0;                         ///< of the present operation
  bool reads = false;                                  ///< what it is
  std::map<std::uint32_t, std::uint64_t> positions{};  ///< the next offset to read of each partition
  SIM_DESCRIBE(Table, loop, connection, producer, partition, reads, positions)

  using Inbox = sim::Accepts<Answer, clients::Begin, clients::Next, clients::Retry, AskAgain>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId, const clients::Begin&) { loop.begin(ctx); }
  void on(sim::Ctx& ctx, sim::NodeId from, const Answer& answer);
  void on(sim::Ctx& ctx, const clients::Next&);
  void on(sim::Ctx& ctx, const clients::Retry&);
  void on(sim::Ctx& ctx, const AskAgain& timer) { connection.on(ctx, timer); }

 private:
  void write(sim::Ctx& ctx);
  void finish(sim::Ctx& ctx, sim::check::Outcome outcome);
};

}  // namespace protocols::broker
