#include "protocols/services/shop/spec.hpp"

#include "protocols/services/shop/claims.hpp"
#include "protocols/services/shop/measures.hpp"
#include "protocols/sharding/ranges/store.hpp"
#include "protocols/transactions/saga/service.hpp"

namespace protocols::shop {

using sim::check::at_nodes;
using sim::check::Spec;
using sim::check::when_told;

namespace {

std::string_view role_of(const Worker& worker) { return worker.work.running().empty() ? "waiting" : "working"; }

void add_measures(Spec<Node>& s) {
  s.measure("orders", "accepted orders, and what became of them", orders);
  s.measure("carts", "carts that were changed or shown, in each second",
            [](const Cluster& c) { return each_second(c, Wish::cart); });
  s.measure("accepted", "orders that customers were told are accepted, in each second",
            [](const Cluster& c) { return each_second(c, Wish::order); });
  s.measure("outcomes", "outcomes that customers were told, in each second",
            [](const Cluster& c) { return each_second(c, Wish::outcome); });
  s.measure("without-carts", "the longest time in ms in which customers waited, and nobody could use a cart",
            [](const Cluster& c) { return longest_without(c, Wish::cart); });
  s.measure("without-orders", "the same for orders: nobody heard that an order is accepted",
            [](const Cluster& c) { return longest_without(c, Wish::order); });
  s.measure("time-to-outcome", "from \"accepted\" to the moment when the customer hears the outcome", time_to_outcome);
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("shop", "A shop in several regions: carts in dynamo, orders through a queue, outcomes in the sharded store");
  s.config<Config, Mutant>({
      {"carts", "the store for the carts (protocol dynamo, with siblings)"},
      {"queue", "the queue for the orders (protocol queue)"},
      {"store", "the store with the outcomes of the orders (protocol ranges)"},
      {"retry_after", "how long to wait for one server"},
      {"give_up_after", "how long to try to serve a customer; then the customer asks again"},
  });
  s.clients<Customer>("shopping", "fill a cart, order what is in it, and ask for the outcome");
  s.watches_all();
  s.always("cart-is-complete",
           "a customer finds every article in the cart that it was told is there, and no other. Without concurrent writes, one "
           "that it has taken out stays out",
           CartIsComplete{}, at_nodes<Customer>() | when_told<dynamo::Issued>());
  s.always("looking-writes-nothing", "a cart is written only if its customer changes it", LookingWritesNothing{},
           at_nodes<Customer>() | when_told<dynamo::Issued>());
  s.always("outcome-is-true", "a customer hears the outcome that is in the store", OutcomeIsTrue{}, at_nodes<Customer>());
  s.eventually("accepted-orders-end", "every order that a customer was told is accepted gets its outcome", AcceptedOrdersEnd{},
               sim::check::patiently(10_s));
  s.eventually("outcomes-are-told", "a customer hears the outcome of every accepted order", OutcomesAreTold{},
               sim::check::patiently(14_s));
  s.sometimes("lost-while-moving", "two or more servers of the store go down while a shard moves, and one of them has a part in it",
              LostWhileMoving{}, at_nodes<ranges::Store>());
  s.sometimes("taken-out", "a customer takes an article out of the cart, and does not see it there again", TakenOut{},
              at_nodes<Customer>());
  s.sometimes("cart-merged", "a cart has several versions, and the shop merges them");
  s.sometimes("cart-asked-again", "one host was not enough to read or write a cart");
  s.sometimes("queue-asked-again", "a server of the queue does not lead or does not answer, so another one is asked");
  s.sometimes("store-asked-again", "a server of the store does not answer, so another one is asked");
  s.mutants<Mutant>();
  add_measures(s);
  return s;
}

Spec<Worker> worker_spec() {
  Spec<Worker> s("order-worker", "Takes orders of a shop out of a queue, lets a saga carry them out, and records the outcomes");
  s.config<WorkerConfig, WorkerMutant>({
      {"queue", "the queue with the orders (protocol queue)"},
      {"orders", "the system that carries them out (protocol saga)"},
      {"store", "the store for the outcomes (protocol ranges)"},
      {"retry_after", "how long to wait before it asks again"},
      {"give_up_after", "how long to wait for an outcome, and how long to try to record it; then the order stays in the queue"},
  });
  s.role<&role_of>({"waiting", "working"});
  s.watches_all();
  s.always("record-is-true", "an order has one outcome in the store: that of its saga, and every service has done its part",
           RecordIsTrue{}, at_nodes<Customer>() | when_told<ranges::Took>());
  s.always("only-ordered", "no service takes anything that this customer has not ordered, so nobody pays twice, or for others",
           OnlyOrdered{}, at_nodes<Customer, saga::Service>());
  s.eventually("paid-is-recorded", "an order that was paid is recorded as paid", PaidIsRecorded{}, sim::check::patiently(10_s));
  s.sometimes("delivered-again", "a worker gets an order that another one had before");
  s.sometimes("outcome-unknown", "the saga does not answer in time, so the order stays in the queue");
  s.sometimes("store-asked-again", "a server of the store does not answer, so another one is asked");
  s.sometimes("failed", "an order cannot be carried out now, and stays in the queue");
  s.sometimes("late", "an order takes so long that the queue has given it to another worker");
  s.mutants<WorkerMutant>();
  return s;
}

}  // namespace protocols::shop
