#include "protocols/transactions/saga/tracker.hpp"

#include <map>
#include <set>
#include <utility>

#include "protocols/transactions/saga/node.hpp"
#include "protocols/transactions/saga/service.hpp"

namespace protocols::saga {

namespace {

using sim::check::SubjectId;
using sim::check::SubjectSink;

class OrderTracker final : public sim::check::Tracker {
 public:
  void see_message(const sim::View& view, sim::NodeId from, sim::NodeId to, const sim::Payload& message,
                   SubjectSink& out) override {
    const auto see_call = [&](const auto* call) {
      if (call == nullptr || !orders_.contains(call->body.order)) return;
      calls_[{from, call->id}] = orders_[call->body.order];
      watched_[to].insert(call->body.order);
      out.concerns(orders_[call->body.order]);
    };
    const auto* place = message.as<sim::Call<Place>>();
    if (place != nullptr && !orders_.contains(place->body.order)) {
      const Place& order = place->body;
      orders_[order.order] = out.add(order_name(view.directory(), order.order),
                                     std::to_string(order.amount) + " from account " + std::to_string(order.account));
    }
    see_call(place);
    see_call(message.as<sim::Call<Hold>>());
    see_call(message.as<sim::Call<Release>>());
    see_call(message.as<sim::Call<Settle>>());
    if (const auto* answer = message.as<sim::Answer>()) {
      const auto call = calls_.find({to, answer->id});
      if (call != calls_.end()) out.concerns(call->second);
    }
  }

  void see_event(const sim::View& view, sim::NodeId node, SubjectSink& out) override {
    if (const auto* orchestrator = view.node(node).as<Node>()) see_orchestrator(*orchestrator, node, out);
    if (const auto* service = view.node(node).as<Service>()) see_service(*service, node, out);
  }

 private:
  using Health = sim::check::Sketch::Health;

  void see_orchestrator(const Node& orchestrator, sim::NodeId node, SubjectSink& out) {
    for (const OrderId order : std::exchange(watched_[node], {})) {
      const auto finished = orchestrator.finished.find(order);
      if (finished != orchestrator.finished.end())
        out.set_phase(orders_[order], node, finished->second ? "approved" : "refused",
                      finished->second ? Health::good : Health::bad);
    }
    for (const auto& [order, saga] : orchestrator.sagas.running()) {
      if (!orders_.contains(order)) continue;
      watched_[node].insert(order);
      const Stage stage = saga.state().stage;
      if (stage == Stage::holding) out.set_phase(orders_[order], node, "holding", Health::starting);
      if (stage == Stage::settling) out.set_phase(orders_[order], node, "settling", Health::good);
      if (stage == Stage::undoing) out.set_phase(orders_[order], node, "compensating", Health::bad);
    }
  }

  void see_service(const Service& service, sim::NodeId node, SubjectSink& out) {
    for (const OrderId order : std::exchange(watched_[node], {})) {
      const auto entry = service.entries.find(order);
      if (entry == service.entries.end()) continue;
      const Standing standing = entry->second.standing;
      out.set_phase(orders_[order], node, sim::enum_name(standing), health_of(standing));
    }
  }

  static Health health_of(Standing standing) {
    switch (standing) {
      case Standing::held: return Health::starting;
      case Standing::refused: return Health::bad;
      case Standing::released: return Health::ending;
      case Standing::settled: break;
    }
    return Health::good;
  }

  std::map<OrderId, SubjectId> orders_;
  std::map<std::pair<sim::NodeId, sim::CallId>, SubjectId> calls_;  // by caller, because an answer names only its call
  std::map<sim::NodeId, std::set<OrderId>> watched_;                // the orders that a node's next event may change
};

}  // namespace

const sim::check::Tracking& order_tracking() {
  static constexpr sim::check::Tracking kTracking{"order", sim::check::make_tracker<OrderTracker>};
  return kTracking;
}

// The inverse of number_of() in client.cpp.
std::string order_name(const sim::Directory& directory, std::uint64_t order) {
  const std::uint64_t client = order >> 40U;
  const std::uint64_t script = (order >> 24U) & 0xFFFFU;
  if (client == 0 || client >= directory.node_names.size()) return "order " + std::to_string(order);
  const std::string life = script == 0 ? "" : "." + std::to_string(script);
  return "order " + directory.node_names[client] + life + "." + std::to_string(order & 0xFFFFFFU);
}

}  // namespace protocols::saga
