// Clients that only write: many records at once, and several batches on their way. Use them to find out what a broker can take.
#pragma once

#include <array>
#include <cstdint>

#include "protocols/messaging/broker/connection.hpp"
#include "protocols/parts/clients/closed_loop.hpp"
#include "sim/check/workload.hpp"
#include "sim/node/node.hpp"

namespace protocols::broker {

struct Loader {
  static constexpr bool kReplays = true;
  static constexpr std::uint32_t kBatch = 100;   ///< records; Kafka's batch.size is 16384 bytes
  static constexpr std::uint32_t kInFlight = 5;  ///< max.in.flight.requests.per.connection

  /// A batch on its way.
  struct Slot {
    std::uint64_t request = 0;  ///< 0: none
    std::uint32_t partition = 0;
    sim::Payload records{};
    SIM_DESCRIBE(Slot, request, partition, records)
  };

  explicit Loader(const sim::check::Workload& workload);

  clients::ClosedLoop loop{};
  Connection connection{};
  Producer producer{};
  std::array<Slot, kInFlight> slots{};
  std::uint32_t next = 0;  ///< the next partition
  SIM_DESCRIBE(Loader, loop, connection, producer, slots, next)

  using Inbox = sim::Accepts<Answer, clients::Begin, clients::Next, AskAgain>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId, const clients::Begin&) { loop.begin(ctx); }
  void on(sim::Ctx& ctx, sim::NodeId from, const Answer& answer);
  void on(sim::Ctx& ctx, const clients::Next&);
  void on(sim::Ctx& ctx, const AskAgain& timer) { connection.on(ctx, timer); }

 private:
  bool too_far_ahead(std::uint32_t partition) const;
  void fill(sim::Ctx& ctx);
};

}  // namespace protocols::broker
