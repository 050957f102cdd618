// Customers: the clients' orders and the outcomes that they were told, for claims. Both kinds of sagas and the storefront share
// it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocols/transactions/saga/client.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"
#include "sim/core/numbered_map.hpp"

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
    Known& known = orders_.try_emplace(state.order.order, Known{state.order, {}}).first->second;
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

/// Finds the orders that a claim must judge after an event at a service. After a restart these are not all orders, but those that
/// the service recalls differently, and those whose outcome a client has heard meanwhile.
template <class Entry>
class Affected {
 public:
  void heard(OrderId order) { heard_.push_back(order); }

  /// Call it after every event at the service `id`, which has changed these of its entries.
  template <class Cluster>
  std::vector<OrderId> look(const Cluster& cluster, sim::NodeId id, const sim::NumberedMap<Entry>& entries,
                            std::span<const OrderId> changed) {
    Seen& seen = seen_[id];
    std::vector<OrderId> orders(changed.begin(), changed.end());
    if (restarts_.noticed(cluster, id)) {
      orders = differences(seen.entries, entries, std::equal_to<>());
      orders.insert(orders.end(), heard_.begin() + static_cast<std::ptrdiff_t>(seen.heard), heard_.end());
      std::sort(orders.begin(), orders.end());
    }
    seen.heard = heard_.size();
    for (const OrderId order : orders) {
      if (const auto entry = entries.find(order); entry != entries.end()) {
        seen.entries[order] = entry->second;
      } else {
        seen.entries.erase(order);
      }
    }
    return orders;
  }

 private:
  struct Seen {
    sim::NumberedMap<Entry> entries;
    std::size_t heard = 0;  // the size of heard_ at its last event
  };
  std::vector<OrderId> heard_;
  sim::check::PerNode<Seen> seen_;
  sim::check::Restarts restarts_;
};

}  // namespace protocols::saga
