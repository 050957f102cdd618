#include "protocols/transactions/choreography/spec.hpp"

#include <algorithm>

#include "protocols/parts/clients/answered.hpp"
#include "protocols/transactions/choreography/claims.hpp"
#include "sim/check/periodic.hpp"

namespace protocols::choreography {

namespace {

std::int64_t count(const Cluster& cluster, Standing standing) {
  const auto& entries = cluster.node(cluster.members().front()).entries;
  return std::count_if(entries.begin(), entries.end(), [&](const auto& order) { return order.second.standing == standing; });
}

bool reached(const Cluster& cluster, sim::NodeId changed, Standing standing) {
  const Node* node = cluster.other<Node>(changed);
  return node != nullptr && std::any_of(node->changed.begin(), node->changed.end(),
                                        [&](OrderId order) { return node->entries.at(order).standing == standing; });
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("choreography",
                           "A saga without an orchestrator: the order service, stock and payment react to each other's events");
  s.config<Config, Mutant>({
      {"relay", "how long to wait for an acknowledgement before an event is sent again"},
      {"batch", "how many events are sent together at most"},
      {"accounts", "number of accounts: kinds of goods at stock, customers at payment"},
      {"balance", "balance of each account at the beginning"},
      {"refuses", "share of steps that stock and payment refuse at random"},
  });
  s.clients<Client>("orders", "place orders at the first member, one after the other, and wait for their outcome");
  s.always("outcome-is-true", "an approved order has its goods and is paid for; a rejected one is not paid for", outcome_is_true);
  s.watches_all();
  s.always("told-is-true",
           "a client hears the truth: an approved order has its goods and is paid for, a rejected one is never paid for",
           ToldIsTrue{});
  s.always("as-ordered", "stock and payment take the ordered amount from the account that the client named", AsOrdered{});
  s.always("conserved", "the available, reserved and sold amounts of an account make its first balance, and none is negative",
           Conserved{});
  s.always("refusal-needs-reason",
           "stock and payment refuse an order only if the balance is too small (unless they refuse at random)",
           RefusalNeedsReason{});
  s.conformance("batches-bounded", "one message brings at most as many events as \"batch\" says");
  s.conformance("relays-patiently", "a service sends events again as often as \"relay\" says",
                sim::check::Periodic<Node, Relayed, &Config::relay>("sends events again", "relay"), sim::check::when_told());
  s.conformance("confirmed-is-done", "a service sends no event again that the subscriber has acknowledged");
  s.eventually("every-order-ends", "every order ends after the faults have stopped, and its goods are sold or put back",
               EveryOrderEnds{}, sim::check::patiently(sim::Duration{5'000'000'000}));
  using Answered = clients::EveryoneIsAnswered<Client>;
  s.eventually("clients-are-answered", "after the faults have stopped, a patient client gets an answer to every request",
               Answered{}, sim::check::patiently(Answered::kWithin));
  s.sometimes("approved", "an order is approved",
              [](const Cluster& c, sim::NodeId changed) { return reached(c, changed, Standing::approved); });
  s.sometimes("compensated", "stock puts goods back",
              [](const Cluster& c, sim::NodeId changed) { return reached(c, changed, Standing::released); });
  s.sometimes("refused", "a service refuses its step");
  s.sometimes("placed-again", "an order is placed again after it has ended");
  s.sometimes("event-repeated", "an event comes twice");
  s.measure("orders-approved", "orders that the order service approved",
            [](const Cluster& c) { return count(c, Standing::approved); });
  s.measure("orders-rejected", "orders that the order service rejected",
            [](const Cluster& c) { return count(c, Standing::rejected); });
  s.measure("orders-pending", "orders that were not decided at the end of the run",
            [](const Cluster& c) { return count(c, Standing::pending); });
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::choreography
