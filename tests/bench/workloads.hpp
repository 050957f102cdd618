// The workloads by which simulators are compared, as nodes of a world and in the reference loop. peers/ns3.cc has them for ns-3.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>

#include "floor.hpp"
#include "measure.hpp"
#include "sim/engine/world.hpp"

namespace bench {

using namespace sim::literals;
using sim::Accepts;
using sim::Ctx;
using sim::Latency;
using sim::NodeId;

constexpr std::int64_t kMs = 1'000'000;

// ---- the workloads as nodes ------------------------------------------------------------------------------------------

struct Ping {
  std::uint64_t hops = 0;
  std::uint64_t got = 0;
  SIM_DESCRIBE(Ping, hops, got)
};

struct PingPong {
  std::uint64_t got = 0;
  SIM_DESCRIBE(PingPong, got)
  using Inbox = Accepts<Ping>;
  void start(Ctx& ctx) {
    if (ctx.self() == NodeId{0}) ctx.send(NodeId{1}, Ping{});
  }
  void on(Ctx& ctx, NodeId from, const Ping& ping) { ctx.send(from, Ping{ping.hops + 1, ++got}); }
};

struct Phold {
  std::uint32_t population = 1;
  std::uint64_t got = 0;
  SIM_DESCRIBE(Phold, population, got)
  using Inbox = Accepts<Ping>;
  void start(Ctx& ctx) {
    for (std::uint32_t i = 0; i < population; ++i) forward(ctx, 0);
  }
  void on(Ctx& ctx, NodeId, const Ping& ping) { forward(ctx, ping.hops + 1); }
  void forward(Ctx& ctx, std::uint64_t hops) {
    // Any node except this one: a message to itself would cross no network here.
    auto to = static_cast<std::uint32_t>(ctx.choose("to", ctx.peers().size() - 1));
    if (to >= index(ctx.self())) ++to;
    ctx.send(NodeId{to}, Ping{hops, ++got});
  }
};

struct Append {
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  std::uint64_t previous_term = 0;
  std::uint64_t commit = 0;
  SIM_DESCRIBE(Append, term, index, previous_term, commit)
};
struct ElectionTimeout {
  SIM_DESCRIBE(ElectionTimeout)
};

struct Timers {
  std::uint64_t term = 0;
  std::uint64_t got = 0;
  SIM_DESCRIBE(Timers, term, got)
  using Inbox = Accepts<Append, ElectionTimeout>;
  void start(Ctx& ctx) {
    arm(ctx);
    forward(ctx, 0);
  }
  void on(Ctx& ctx, NodeId, const Append& append) {
    term = std::max(term, append.term);
    ++got;
    forward(ctx, append.commit + 1);
    arm(ctx);
  }
  void on(Ctx& ctx, const ElectionTimeout&) {
    ++term;
    arm(ctx);
  }
  void arm(Ctx& ctx) { ctx.set_timer(ElectionTimeout{}, ctx.jitter(150_ms, 300_ms)); }
  void forward(Ctx& ctx, std::uint64_t commit) {
    auto to = static_cast<std::uint32_t>(ctx.choose("to", ctx.peers().size() - 1));
    if (to >= index(ctx.self())) ++to;
    ctx.send(NodeId{to}, Append{term, got, term, commit});
  }
};

/// Waits: one of many that a large world holds.
struct Quiet {
  std::uint64_t got = 0;
  SIM_DESCRIBE(Quiet, got)
  using Inbox = Accepts<Ping, ElectionTimeout>;
  void start(Ctx& ctx) { ctx.set_timer(ElectionTimeout{}, 3600_s); }
  void on(Ctx&, NodeId, const Ping&) { ++got; }
  void on(Ctx&, const ElectionTimeout&) {}
};

template <class N>
double world_ns(std::uint32_t nodes, const N& node, const Latency& latency, std::uint64_t events) {
  sim::World world(1);
  for (std::uint32_t i = 0; i < nodes; ++i) world.add(sim::NodeBox(node), {.system = "bench", .name = "n"});
  world.start({.latency = latency});
  for (std::uint64_t i = 0; i < events / 4; ++i) world.step();
  const double begun = cpu_seconds();
  for (std::uint64_t i = 0; i < events; ++i) world.step();
  return (cpu_seconds() - begun) * 1e9 / static_cast<double>(events);
}

// ---- the same by hand ------------------------------------------------------------------------------------------------

struct FloorPingPong final : Floor::Node {
  void on(Floor& floor, std::uint32_t self, std::uint32_t from, const Floor::Message& m) override {
    floor.send(self, from, kMs, {m.a + 1, ++got});
  }
};
struct FloorPhold final : Floor::Node {
  std::int64_t mean = kMs;
  bool timer = false;
  void on(Floor& floor, std::uint32_t self, std::uint32_t, const Floor::Message& m) override {
    auto to = static_cast<std::uint32_t>(floor.rng.below(floor.nodes.size() - 1));
    if (to >= self) ++to;
    floor.send(self, to, static_cast<std::uint64_t>(sim::exponential(floor.rng, {mean}).ns), {m.a + 1, ++got});
    if (timer) arm(floor, self);
  }
  void on_timer(Floor& floor, std::uint32_t self) override { arm(floor, self); }
  static void arm(Floor& floor, std::uint32_t self) { floor.arm(self, 150 * kMs + floor.rng.below(150 * kMs)); }
};

inline double time_floor(Floor& floor, std::uint64_t events) {
  floor.run(events / 4);
  const double begun = cpu_seconds();
  floor.run(events);
  return (cpu_seconds() - begun) * 1e9 / static_cast<double>(events);
}

inline double floor_pingpong(std::uint64_t events) {
  Floor floor;
  for (int i = 0; i < 2; ++i) floor.nodes.push_back(std::make_unique<FloorPingPong>());
  floor.send(0, 1, kMs, {});
  return time_floor(floor, events);
}

inline double floor_phold(std::uint32_t nodes, std::uint32_t population, bool timers, std::uint64_t events) {
  Floor floor;
  for (std::uint32_t i = 0; i < nodes; ++i) {
    auto node = std::make_unique<FloorPhold>();
    node->timer = timers;
    node->mean = timers ? 50 * kMs : kMs;
    floor.nodes.push_back(std::move(node));
  }
  for (std::uint32_t i = 0; i < nodes; ++i) {
    for (std::uint32_t k = 0; k < population; ++k) floor.nodes[i]->on(floor, i, i, {});
  }
  return time_floor(floor, events);
}

}  // namespace bench
