// The stand-in: the process of a container whose image is not a system of the catalogue. It takes time to start, answers health
// checks, uses cores and memory, and reacts to signals, all as its Behaviour says.
#pragma once

#include <vector>

#include "protocols/platform/container/messages.hpp"
#include "sim/node/node.hpp"

namespace protocols::container {

/// To itself: a thread is free.
struct Spin {
  bool finished = false;
  SIM_DESCRIBE(Spin, finished)
};
/// Timer: its processes take more memory.
struct Allocate {
  SIM_DESCRIBE(Allocate)
};
/// Timer.
struct Quit {
  std::int32_t code = 0;
  bool signalled = false;
  SIM_DESCRIBE(Quit, code, signalled)
};

struct StandIn {
  using Inbox = sim::Accepts<Probe, Signal, sim::Stopping, Refused, Spin, Allocate, Quit>;

  StandIn(const Service& service, NodeId parent);
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const Probe& probe) const;
  void on(sim::Ctx& ctx, NodeId from, const Signal& signal);
  void on(sim::Ctx& ctx, NodeId from, const sim::Stopping&) { on(ctx, from, Signal{kSigTerm}); }
  void on(sim::Ctx& ctx, NodeId from, const Refused& refused);
  void on(sim::Ctx& ctx, NodeId from, const Spin& spin);
  void on(sim::Ctx& ctx, const Allocate& timer);
  void on(sim::Ctx& ctx, const Quit& quit);

  Behaviour behaviour;
  Cgroup cgroup;
  bool init = false;
  NodeId daemon{};
  Time began{};
  std::vector<Children> kinds;  ///< of each task; the first is the main process
  std::vector<Task> tasks;      ///< one without memory is not running
  std::uint32_t threads = 0;    ///< that have not finished
  bool quitting = false;
  sim::CpuUse cpu;  ///< when it exited
  SIM_DESCRIBE(StandIn, behaviour, cgroup, init, daemon, began, kinds, tasks, threads, quitting, cpu)

 private:
  void fork(sim::Ctx& ctx);
  std::uint64_t memory() const;
};

}  // namespace protocols::container
