// Agent: the first process of an instance's machine. It runs the instance's program, holds the lease of its volume, and slows the
// machine down when credits are spent. It needs its rack and the storage, but never the control plane.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/platform/cloud/messages.hpp"
#include "sim/node/node.hpp"

namespace protocols::cloud {

/// Timer: credits are counted, a lease is renewed, a reading is sent.
struct Count {
  SIM_DESCRIBE(Count)
};
/// Timer: the lease has not been renewed in time.
struct Expire {
  SIM_DESCRIBE(Expire)
};

/// Timer: the last reading has had its time to reach the rack.
struct PowerOff {
  SIM_DESCRIBE(PowerOff)
};

struct Mounted {
  Time until{};
  Time renew{};
  Credits credits;
  SIM_DESCRIBE(Mounted, until, renew, credits)
};

struct Agent {
  Agent(NodeId on_rack, Duration every, const Order& first)
      : rack(on_rack), heartbeat(every), order(first), cpu(Credits::of(first.type, first.credits)) {}

  NodeId rack;
  Duration heartbeat;
  Order order;
  Credits cpu;
  std::optional<Mounted> mounted;
  std::optional<NodeId> program;
  bool ending = false;    ///< it has told its program to end
  bool stopping = false;  ///< the machine shuts down
  sim::host::Usage used;  ///< at `counted`
  sim::host::Throttle throttle;
  Time counted{};
  Time next_reading{};
  Reading reading;
  SIM_DESCRIBE(Agent, rack, heartbeat, order, cpu, mounted, program, ending, stopping, used, throttle, counted, next_reading,
               reading)

  using Inbox = sim::Accepts<Order, Lease, sim::Exited, sim::Stopping, Count, Expire, PowerOff>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const Order& next);
  void on(sim::Ctx& ctx, NodeId from, const Lease& lease);
  void on(sim::Ctx& ctx, NodeId from, const sim::Exited& exited);
  void on(sim::Ctx& ctx, NodeId from, const sim::Stopping& stop);
  void on(sim::Ctx& ctx, const Count& timer);
  void on(sim::Ctx& ctx, const Expire& timer);
  void on(sim::Ctx& ctx, const PowerOff&) { ctx.exit(); }

 private:
  void count_credits(sim::Ctx& ctx);
  void mount(sim::Ctx& ctx, bool release);
  void unmount(sim::Ctx& ctx);
  void start_program(sim::Ctx& ctx);
  void end_program(sim::Ctx& ctx, Duration grace);
  void power_off(sim::Ctx& ctx);
  void report(sim::Ctx& ctx);
};

}  // namespace protocols::cloud
