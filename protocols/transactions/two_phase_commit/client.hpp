// The clients that move money, one transfer after the other.
#pragma once

#include "protocols/transactions/two_phase_commit/messages.hpp"
#include "sim/check/workload.hpp"
#include "sim/script/script.hpp"

namespace protocols::two_phase_commit {

/// It uses these fields of a workload: target, keys (the number of accounts it touches), think, retry_after, give_up_after and
/// operations. An aborted transfer counts as failed. Clients also send requests that make little sense. They move nothing, or
/// more than there is, and they repeat very old requests, with or without a known answer.
struct Payer {
  static constexpr bool kReplays = true;
  sim::check::Workload workload;
  SIM_DESCRIBE(Payer, workload)

  /// The part of its state that claims see.
  struct State {
    std::uint64_t asked = 0;     ///< number of requests, repeated ones included
    std::uint64_t answered = 0;  ///< number of those that were answered
    std::uint64_t given_up = 0;  ///< number of those without an answer in time
    Transfer transfer;           ///< the latest
    bool committed = false;      ///< the latest answer
    SIM_DESCRIBE(State, asked, answered, given_up, transfer, committed)
  };
  static sim::Task<> run(sim::Proc p, Payer self, State& state);
};

/// The client node.
struct Client : sim::Script<Payer> {
  explicit Client(const sim::check::Workload& workload) : Script(Payer{workload}) {}
};

}  // namespace protocols::two_phase_commit
