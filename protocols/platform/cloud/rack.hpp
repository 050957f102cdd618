// Rack: some hosts that fail together. It starts and ends machines until they match the last plan of the control plane, and meters
// them. So its instances run, and are billed, while the control plane is down.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "protocols/platform/cloud/bugs.hpp"
#include "protocols/platform/cloud/messages.hpp"
#include "sim/check/referee.hpp"
#include "sim/node/node.hpp"

namespace protocols::cloud {

struct RackConfig {
  std::uint32_t hosts = 10;
  std::uint32_t vcpus = 16;
  std::uint32_t memory_mib = 65'536;
  Duration boot = 30_s;
  Duration shutdown = 30_s;
  Duration minimum = 60_s;  // EC2: per-second billing
  SIM_DESCRIBE(RackConfig, hosts, vcpus, memory_mib, boot, shutdown, minimum)

  std::string wrong() const;
  /// An instance that was lost serves again only when its successor has booted.
  sim::check::Pause longest_pause() const { return {"boot", boot}; }
};

/// On a rack's disk.
struct Meter {
  std::optional<NodeId> control;
  Duration heartbeat{};
  billing::Bill bill;
  SIM_DESCRIBE(Meter, control, heartbeat, bill)
};

/// An instance on this rack.
struct Guest {
  Order order;
  State state = State::pending;
  std::optional<NodeId> agent;
  Reading reading;
  Time heard{};
  Time began{};
  // What is on the bill already.
  std::uint64_t seconds = 0;
  std::uint64_t surplus_ms = 0;
  sim::host::Usage used;
  SIM_DESCRIBE(Guest, order, state, agent, reading, heard, began, seconds, surplus_ms, used)

  /// Adds what it has used since the last call.
  void charge(billing::Bill& bill, Time now, Duration minimum, const sim::host::Usage& usage);
};

/// Timer: the next report is due.
struct Beat {
  SIM_DESCRIBE(Beat)
};
/// Timer: an instance has booted, or has had its time to shut down.
struct Switch {
  std::uint32_t instance = 0;
  SIM_DESCRIBE(Switch, instance)
};

struct Rack {
  Rack(const RackConfig& settings, Mutant bug) : config(settings), mutant(bug) {}

  RackConfig config;
  Mutant mutant;
  Meter meter;
  std::map<std::uint32_t, Guest> guests;
  std::map<NodeId, std::uint32_t> agents;
  std::uint64_t life = 0;
  std::uint64_t version = 0;
  std::uint64_t reports = 0;
  bool hurried = false;
  SIM_DESCRIBE(Rack, config, mutant, meter, guests, agents, life, version, reports, hurried)

  using Inbox = sim::Accepts<Plan, Reading, sim::Exited, Beat, Switch>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const Plan& plan);
  void on(sim::Ctx& ctx, NodeId from, const Reading& reading);
  void on(sim::Ctx& ctx, NodeId from, const sim::Exited& exited);
  void on(sim::Ctx& ctx, const Beat& timer);
  void on(sim::Ctx& ctx, const Switch& timer);

 private:
  void admit(sim::Ctx& ctx, const Order& order);
  void halt(sim::Ctx& ctx, Guest& guest);
  void remove(sim::Ctx& ctx, std::uint32_t instance);
  void charge(sim::Ctx& ctx, Guest& guest);
  void hurry(sim::Ctx& ctx);
};

}  // namespace protocols::cloud
