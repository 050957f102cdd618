#include "protocols/services/storefront/spec.hpp"

#include "protocols/parts/clients/answered.hpp"
#include "protocols/parts/resilience/breaker_log.hpp"
#include "protocols/services/storefront/claims.hpp"
#include "protocols/transactions/saga/client.hpp"

namespace protocols::storefront {

namespace {

bool opened(const Cluster& cluster, sim::NodeId changed) {
  const Node* node = cluster.other<Node>(changed);
  return node != nullptr && node->breaker.state == resilience::BreakerState::open;
}

struct BreakerStates : resilience::BreakerLog {
  void operator()(const sim::check::Cluster<Node>& cluster, sim::NodeId changed) {
    const Node& node = cluster.node(changed);
    see(cluster.name(changed), node.config.orders, node.breaker, cluster.now());
  }
};

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s(
      "storefront",
      "The front of a shop: a circuit breaker, sagas that carry out orders, and a replicated store for their outcomes");
  s.config<Config, Mutant>({
      {"orders", "the system that carries out the orders (protocol saga)"},
      {"store", "the replicated store for the outcomes (protocol raft or paxos)"},
      {"timeout", "how long to wait for the outcome of an order"},
      {"record_within", "how long to try to write an outcome to the store"},
      {"retry_after", "how long to wait for one server of the store"},
      {"breaker", "use a circuit breaker for calls to the sagas"},
      {"breaker_window", "how many of the last calls the breaker looks at"},
      {"breaker_open_for", "how long the breaker stays open"},
  });
  s.clients<saga::Client>("orders", "place orders, one after the other, and wait for their outcome");
  s.watches_all();
  s.always("approved-is-true", "if a customer hears that an order is approved, its saga has approved it", ApprovedIsTrue{});
  s.always("refused-is-true", "if a customer hears that an order is refused, its saga has refused it", RefusedIsTrue{});
  s.always("open-lets-nobody-in", "while the breaker is open, no order is let in", OpenLetsNobodyIn{});
  s.conformance("open-for-as-set", "the breaker stays open for breaker_open_for, and then lets a customer in as a test",
                OpenForAsSet{});
  s.always("closed-for-reason",
           "a customer hears that the shop is closed only while the breaker is open, or waits for its test orders",
           ClosedForReason{});
  s.conformance("opens-on-silence", "the breaker opens when the sagas do not answer half of the last calls, and only then",
                OpensOnSilence{});
  s.eventually("approved-is-recorded", "if a customer heard that an order is approved, the order is in the store",
               ApprovedIsRecorded{}, sim::check::patiently(sim::Duration{5'000'000'000}));
  using Answered = clients::EveryoneIsAnswered<saga::Client>;
  s.eventually("clients-are-answered", "after the faults have stopped, a patient client gets an answer to every request",
               Answered{}, sim::check::patiently(Answered::kWithin));
  s.observe("breakers", "when each circuit breaker opened, probed (half-open) and closed", BreakerStates{});
  s.sometimes("breaker-opened", "the breaker opens", opened);
  s.sometimes("shop-closed", "a customer is turned away because the breaker is open");
  s.sometimes("store-asked-again", "a server of the store is not the leader, or does not answer, so another one is asked");
  s.sometimes("outcome-unknown", "a customer gets no answer, because the outcome of the order is not known");
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::storefront
