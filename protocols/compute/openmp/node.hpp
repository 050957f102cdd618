// A thread of a fork-join team that runs `#pragma omp parallel for reduction(+: sum)` several times (OpenMP 5.2, section 11.5).
//
// The idea. The first node is the master. It does the serial work, and then forks the loop. Each thread takes chunks of iterations
// until none is left for it, and waits at the barrier. A thread computes the chunks of a static schedule itself. For the other
// schedules it asks the master, whose state stands for shared memory.
//
// Why it is safe. The dealer gives out each iteration once. A thread arrives only after its last chunk, and the barrier counts all
// threads. So the sum is complete when the master passes.
//
// Left out: contention for the counter, caches, `nowait`, tasks and locks. Real programs have the last three
// (tools/parallel/openmp/runtime). Memory loses and repeats nothing, so the network must not either. A thread that dies stays dead,
// and the barrier never opens.
#pragma once

#include <cstdint>

#include "protocols/compute/openmp/config.hpp"
#include "protocols/compute/openmp/messages.hpp"
#include "sim/node/node.hpp"

namespace protocols::openmp {

enum class Doing : std::uint8_t { idle, serial, working, barrier, dead };
SIM_DESCRIBE_ENUM(Doing, idle, serial, working, barrier, dead)

/// What a thread has done in all loops.
struct Tally {
  sim::Duration work;  ///< of iterations, on a core of full speed
  sim::Duration busy;  ///< from forks to its arrivals
  std::uint64_t chunks = 0;
  std::uint64_t steals = 0;
  SIM_DESCRIBE(Tally, work, busy, chunks, steals)
};

/// The master's part.
struct Shared {
  Dealer dealer;
  std::uint32_t arrived = 0;
  std::uint32_t joined = 0;  ///< loops that are over
  std::uint64_t sum = 0;
  sim::Time last_join;
  sim::Duration parallel;  ///< from forks to joins
  SIM_DESCRIBE(Shared, dealer, arrived, joined, sum, last_join, parallel)
};

struct Node {
  explicit Node(const Config& config, Mutant mutant = Mutant::none);

  Doing doing = Doing::idle;
  Fork fork;
  sim::Time forked;
  Dealer own;  ///< for a static schedule
  std::uint64_t sum = 0;
  Tally tally;
  Shared shared;
  Config config;
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Node, doing, fork, forked, own, sum, tally, shared, config, mutant)

  using Inbox = sim::Accepts<Fork, Ask, Dealt, Ran, Arrived>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const Fork& begun);
  void on(sim::Ctx& ctx, sim::NodeId from, const Ask&);
  void on(sim::Ctx& ctx, sim::NodeId from, const Dealt& dealt);
  void on(sim::Ctx& ctx, sim::NodeId from, const Ran& ran);
  void on(sim::Ctx& ctx, sim::NodeId from, const Arrived& arrived);

 private:
  void fork_next(sim::Ctx& ctx);
  void fetch(sim::Ctx& ctx);
  void run(sim::Ctx& ctx, Chunk chunk);
};

}  // namespace protocols::openmp
