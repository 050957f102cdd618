// The orchestrator of order sagas, after Garcia-Molina & Salem, "Sagas" (SIGMOD 1987). The kinds of steps and the countermeasures
// are those of Richardson, "Microservices Patterns" (2018), chapter 4.
//
// The idea. A transaction over several services is cut into transactions T1 .. Tn, one at each service. Each Ti has a
// compensation Ci that undoes it. Either all of T1 .. Tn take effect, or T1 .. Tj and then Cj .. C1. Here each Ti sets something
// aside at one service (Hold), and Ci gives it back (Release). The last of them is the pivot: once it has succeeded the order is
// approved. The steps after it (Settle, at each service) are repeated until they succeed.
//
// Why it is safe. (1) The orchestrator is a durable script: everything that it learned is on its disk before it sends the next
// command. After a crash it continues at the same place, and sends the unanswered command again. (2) So commands arrive at least
// once. Services carry them out at most once, by the order's number. (3) A step without an answer may have been served, or may be
// served later. It is compensated like a served one. If the Release comes first, it leaves a tombstone, which refuses the late
// Hold. (4) A compensation cannot be refused and is sent until it is done, so no saga ends half undone.
//
// Sagas do not give isolation. Goods that a saga has set aside are not available to others, though the saga may still fail. Hold
// is a semantic lock: others see a smaller available amount, but never a false sale.
//
// Deliberately left out: parallel branches, several orchestrators for one order, timeouts of a whole saga.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/transactions/saga/purchase.hpp"
#include "sim/core/numbered_map.hpp"
#include "sim/node/node.hpp"

namespace protocols::saga {

/// A finished order, on the disk.
struct Finished {
  OrderId order = 0;
  bool approved = false;
  SIM_DESCRIBE(Finished, order, approved)
};

/// The orchestrator.
struct Node {
  explicit Node(Config c, Mutant m = Mutant::none) : config(std::move(c)), mutant(m) {}

  Config config;
  Mutant mutant = Mutant::none;
  sim::Scripts<Purchase> sagas{sim::Durability::durable};
  sim::NumberedMap<bool> finished;  ///< true: it was approved
  OrderId last_finished = 0;
  std::uint64_t steps = 0;  ///< total over all finished sagas
  SIM_DESCRIBE(Node, config, mutant, sagas, finished, last_finished, steps)

  using Inbox = sim::Accepts<sim::Call<Place>, sim::Answer, sim::Wake>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const sim::Call<Place>& call);
  void on(sim::Ctx& ctx, sim::NodeId from, const sim::Answer& answer);
  void on(sim::Ctx& ctx, const sim::Wake& wake);

 private:
  void finish(sim::Ctx& ctx, const std::optional<sim::Ended<Purchase>>& ended);
};

}  // namespace protocols::saga
