// Customers: the clients' orders and the outcomes that they were told, for claims. Both kinds of sagas and the storefront share
// it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "protocols/transactions/saga/client.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::saga {

/// An order, and the outcome that its client was told.
struct Known {
  Place order;
  std::optional<bool> approved;  ///< empty: no outcome yet
};

/// Watches clients of the type `Client` (a sim::Script of a Shopper), whichever system they order from.
template <class Client>
class Customers {
 public:
  /// Call it after an event at any node. Returns the order if a client has just heard its outcome. "Unavailable" is no outcome:
  /// an earlier attempt of the same order may have been served.
  template <class N>
  const Known* look(const sim::check::Cluster<N>& cluster, sim::NodeId changed) {
    const Client* client = cluster.up(changed) ? cluster.template other<Client>(changed) : nullptr;
    if (client == nullptr) return nullptr;
    const Shopper::State& state = client->state();
    std::uint64_t& seen = answered_[changed];
    const bool news = state.answered != seen && state.answered != 0;  // 0: the client was restarted
    seen = state.answered;
    if (state.asked == 0) return nullptr;
    Known& known = orders_.emplace(state.order.order, Known{state.order, {}}).first->second;
    if (!news || state.outcome.unavailable) return nullptr;
    changed_mind_ = known.approved && *known.approved != state.outcome.approved;
    known.approved = state.outcome.approved;
    return &known;
  }
  /// Whether the outcome that look() returned differs from what the client was told before.
  bool changed_mind() const { return changed_mind_; }

  /// The known facts about an order; nullptr if no client placed it.
  const Known* of(OrderId order) const {
    const auto found = orders_.find(order);
    return found == orders_.end() ? nullptr : &found->second;
  }
  const std::map<OrderId, Known>& orders() const { return orders_; }

 private:
  std::map<OrderId, Known> orders_;
  sim::check::PerNode<std::uint64_t> answered_;
  bool changed_mind_ = false;
};

}  // namespace protocols::saga
