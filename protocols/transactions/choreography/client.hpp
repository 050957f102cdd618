// The clients of the choreographed saga. They are the clients of the orchestrated one, so that the two can be compared.
#pragma once

#include "protocols/transactions/saga/client.hpp"
#include "sim/check/steps.hpp"

namespace protocols::choreography {

/// Places orders at the first member, the order service.
struct Client : sim::Script<saga::Shopper> {
  explicit Client(const sim::check::Workload& workload) : Script(saga::Shopper{workload, false}) {}

  static void step_grammar(const sim::check::Workload& workload, const sim::Value& config, sim::check::StepGrammar& out) {
    saga::Shopper::step_grammar(workload, config, out);
    out.why_no_to = "only the first member of a choreography takes orders";
  }
};

}  // namespace protocols::choreography
