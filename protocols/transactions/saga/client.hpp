// The clients that place orders, one after the other.
#pragma once

#include "protocols/transactions/saga/messages.hpp"
#include "sim/check/workload.hpp"
#include "sim/core/cow_log.hpp"
#include "sim/script/script.hpp"

namespace protocols::saga {

/// A client places an order, waits for its outcome, thinks, and places the next. It uses these fields of a workload: target, keys
/// (the number of accounts it buys from), think, retry_after, give_up_after and operations. A refused order counts as failed. If
/// it gave up an order, it does not know the outcome. Clients also send requests that make little sense. They order nothing, or
/// more than there is, and they repeat very old orders, with or without a known outcome.
struct Shopper {
  static constexpr bool kReplays = true;
  sim::check::Workload workload;
  bool any_member = true;  ///< any member of the target takes orders; false: only the first
  SIM_DESCRIBE(Shopper, workload, any_member)

  /// The part of its state that claims see.
  struct State {
    std::uint64_t asked = 0;        ///< number of orders placed, repeated ones included
    std::uint64_t answered = 0;     ///< number of those that were answered
    std::uint64_t given_up = 0;     ///< number of those without an answer in time
    Place order;                    ///< the latest
    Outcome outcome;                ///< the latest answer
    sim::CowLog<OrderId> approved;  ///< every order that it knows to be approved
    SIM_DESCRIBE(State, asked, answered, given_up, order, outcome, approved)
  };
  static sim::Task<> run(sim::Proc p, Shopper self, State& state);
  static void step_grammar(const sim::check::Workload& workload, const sim::Value& config, sim::check::StepGrammar& out);
};

/// The client node.
struct Client : sim::Script<Shopper> {
  explicit Client(const sim::check::Workload& workload) : Script(Shopper{workload, true}) {}
};

}  // namespace protocols::saga
