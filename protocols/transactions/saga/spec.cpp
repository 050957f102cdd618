#include "protocols/transactions/saga/spec.hpp"

#include <algorithm>

#include "protocols/parts/clients/answered.hpp"
#include "protocols/transactions/saga/claims.hpp"
#include "protocols/transactions/saga/client.hpp"
#include "protocols/transactions/saga/sketch.hpp"

namespace protocols::saga {

using sim::check::at_nodes;
using sim::check::Spec;

namespace {

std::int64_t count_finished(const Cluster& cluster, bool approved) {
  std::int64_t n = 0;
  for (const sim::NodeId id : cluster.members()) {
    const auto& finished = cluster.node(id).finished;
    n += std::count_if(finished.begin(), finished.end(), [&](const auto& order) { return order.second == approved; });
  }
  return n;
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("saga", "Sagas with an orchestrator: an order is carried out at several services, completely or not at all");
  s.config<Config, Mutant>({
      {"services", "the systems that take the steps, in this order; after the last step there is no way back"},
      {"timeout", "how long to wait for the answer to a command"},
      {"attempts", "how often a step is sent before it counts as failed"},
      {"longest_timeout", "the longest wait before a command that must succeed is sent again"},
  });
  s.clients<Client>("orders", "place orders, one after the other, and wait for their outcome");
  s.watches_all();
  s.always("all-or-nothing", "when a saga ends, all its steps are settled, or none has any effect", AllOrNothing{},
           at_nodes<Node>());
  s.always("no-step-after-end", "after the end of a saga, none of its steps takes effect", no_step_after_end, at_nodes<Service>());
  s.always("reverse-order", "steps are undone in reverse order", reverse_order, at_nodes<Service>());
  s.always("steps-in-order", "a step is begun only while all steps before it are in effect, and only begun steps are undone",
           StepsInOrder{}, at_nodes<Service>());
  s.always("pivot-is-final", "after the last step has succeeded, nothing is undone", pivot_is_final, at_nodes<Service>());
  s.always("refused-for-reason", "an order is refused only if a service refuses its step, or answers none of the attempts",
           RefusedForReason{}, at_nodes<Node>());
  s.conformance("steps-end-in-time", "a step counts as failed as soon as all its attempts have waited for \"timeout\"",
                StepsEndInTime{});
  s.always("repeated-is-answered", "a service answers a command that comes again", RepeatedIsAnswered{});
  s.conformance(
      "waits-longer",
      "a command that must succeed is sent again after \"timeout\", and later more and more seldom, up to \"longest_timeout\"",
      WaitsLonger{}, sim::check::when_told<Repeated>());
  s.always("told-is-true", "a client hears the truth: an approved order is settled at every service, a refused one at none",
           ToldIsTrue{}, at_nodes<Client, Service>());
  s.always("as-ordered", "each service takes the ordered amount from the account that the client named", AsOrdered{},
           at_nodes<Client, Service>());
  s.eventually("every-saga-ends", "after the faults have stopped, every saga ends and frees what it set aside", EverySagaEnds{},
               sim::check::patiently(5_s));
  using Answered = clients::EveryoneIsAnswered<Client>;
  s.eventually("clients-are-answered", "after the faults have stopped, a patient client gets an answer to every request",
               Answered{}, sim::check::patiently(Answered::kWithin));
  s.sometimes("approved", "an order is approved");
  s.sometimes("placed-again", "an order is placed again after it has ended");
  s.sometimes("compensated", "a saga fails, and its steps are undone");
  s.sometimes("step-unknown", "a step is not answered in time, so nobody knows whether it was carried out");
  s.sometimes("resumed", "an orchestrator continues its sagas after a crash");
  s.measure("orders-approved", "orders that were carried out", [](const Cluster& c) { return count_finished(c, true); });
  s.measure("orders-refused", "orders that were refused, with all steps undone",
            [](const Cluster& c) { return count_finished(c, false); });
  s.measure("steps-begun", "steps that the finished sagas began", [](const Cluster& c) {
    std::int64_t n = 0;
    for (const sim::NodeId id : c.members()) n += static_cast<std::int64_t>(c.node(id).steps);
    return n;
  });
  s.measure("still-running", "sagas that were not finished at the end of the run", [](const Cluster& c) {
    std::int64_t n = 0;
    for (const sim::NodeId id : c.members()) n += static_cast<std::int64_t>(c.node(id).sagas.running().size());
    return n;
  });
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  return s;
}

Spec<Service> service_spec() {
  Spec<Service> s("saga-service", "A service that takes one step of a saga: it has accounts, and orders take amounts from them");
  s.config<ServiceConfig, ServiceMutant>({
      {"accounts", "number of accounts"},
      {"balance", "balance of each account at the beginning"},
      {"refuses", "share of steps that are refused at random"},
  });
  s.always("conserved", "the available, held and sold amounts of an account add up to its first balance, and none is negative",
           Conserved{});
  s.always("decisions-stay",
           "what a service has decided about an order stays, also if the order is repeated or the service crashes",
           DecisionsStay{});
  s.always("refusal-needs-reason", "a step is refused only if the balance is too small (unless the service refuses at random)",
           RefusalNeedsReason{});
  s.sometimes("not-enough", "a step asks for more than the account has");
  s.sometimes("repeated", "a step comes twice");
  s.sometimes("late-step-refused", "a step comes after its compensation");
  s.mutants<ServiceMutant>();
  return s;
}

}  // namespace protocols::saga
