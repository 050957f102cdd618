#include "protocols/services/shop/claims.hpp"

#include <algorithm>
#include <bit>
#include <tuple>
#include <utility>

#include "protocols/services/shop/records.hpp"
#include "protocols/transactions/saga/node.hpp"
#include "protocols/transactions/saga/service.hpp"

namespace protocols::shop {

namespace {

std::string order_text(std::uint64_t order) { return "order " + std::to_string(order); }

const Config& config_of(const Cluster& cluster) { return cluster.node(cluster.members().front()).config; }
const WorkerConfig& config_of(const Workers& cluster) { return cluster.node(cluster.members().front()).config; }

/// The orchestrator of an order. nullptr if the scenario has none.
const saga::Node* orchestrator_of(const Workers& cluster, Number order) {
  const auto all = cluster.members(config_of(cluster).orders);
  return all.empty() ? nullptr : cluster.other<saga::Node>(all[order % all.size()]);
}

bool in_effect(saga::Standing standing) { return standing == saga::Standing::held || standing == saga::Standing::settled; }

}  // namespace

// ---- the shop -------------------------------------------------------------------------------------------------------

void CartIsComplete::change(Contents& cart, const Entry& entry) {
  const bool asks = entry.event == Event::puts || entry.event == Event::takes;
  if (asks) {
    cart.at_once = cart.at_once || cart.open > 0 || (entry.event == Event::puts && (cart.wanted & entry.articles) != 0);
    ++cart.open;
    ++cart.changes;
  } else if (entry.event != Event::shown) {
    --cart.open;
  }
  if (entry.event == Event::puts) cart.wanted |= entry.articles;
  if (entry.event == Event::takes) cart.taken |= entry.articles;
  if (entry.event == Event::put) cart.put |= entry.articles;
  if (entry.event == Event::taken) cart.out |= entry.articles;
}

Violation CartIsComplete::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const dynamo::Issued& told : cluster.told<dynamo::Issued>()) {
    if (const auto cart = carts_.find(told.key); cart != carts_.end()) ++cart->second.writes;
  }
  Violation out;
  diaries_.read(cluster, changed, [&](const Entry& entry) {
    if (entry.event > Event::shown) return;
    Contents& cart = carts_[entry.number];
    change(cart, entry);
    const Articles missing = entry.event == Event::shown ? cart.put & ~cart.taken & ~entry.articles : 0;
    if (missing != 0)
      out = cluster.name(changed) + " has put something into cart " + std::to_string(entry.number) +
            ", was told so, and does not find it there: articles " + text_of(missing);
    const Articles foreign = entry.event == Event::shown ? entry.articles & ~cart.wanted : 0;
    if (foreign != 0)
      out = cluster.name(changed) + " finds something in cart " + std::to_string(entry.number) +
            " that it never put there: articles " + text_of(foreign);
    const bool step_by_step = !cart.at_once && cart.open == 0 && cart.writes <= cart.changes;
    const Articles back = entry.event == Event::shown && step_by_step ? entry.articles & cart.out : 0;
    if (back != 0)
      out = cluster.name(changed) + " has taken something out of cart " + std::to_string(entry.number) +
            ", was told so, and finds it there again: " + text_of(back);
  });
  return out;
}

Violation LookingWritesNothing::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const dynamo::Issued& told : cluster.told<dynamo::Issued>()) {
    if (const auto cart = carts_.find(told.key); cart != carts_.end()) ++cart->second.writes;
  }
  diaries_.read(cluster, changed, [&](const Entry& entry) {
    if (entry.event == Event::puts || entry.event == Event::takes) ++carts_[entry.number].changes;
    const auto cart = entry.event == Event::shown ? carts_.find(entry.number) : carts_.end();
    if (cart == carts_.end()) return;
    more_ = cart->second.writes > cart->second.changes ? more_ + 1 : 0;
    carts_.erase(cart);
  });
  if (more_ < kMany) return {};
  return "each of the last " + std::to_string(more_) + " carts was written more often than its customer has changed it";
}

bool TakenOut::operator()(const Cluster& cluster, sim::NodeId changed) {
  bool out = false;
  diaries_.read(cluster, changed, [&](const Entry& entry) {
    if (entry.event == Event::takes) taken_[entry.number] |= entry.articles;
    if (entry.event == Event::shown) out = out || (taken_[entry.number] & ~entry.articles) != 0;
  });
  return out;
}

Violation OutcomeIsTrue::operator()(const Cluster& cluster, sim::NodeId changed) {
  Violation out;
  diaries_.read(cluster, changed, [&](const Entry& entry) {
    if (entry.event != Event::paid && entry.event != Event::refused) return;
    const std::string record = recorded(cluster, config_of(cluster).store, entry.number);
    if (record == record_of(entry.event == Event::paid, entry.articles)) return;
    out = cluster.name(changed) + " was told that " + order_text(entry.number) + " is " + sim::enum_name(entry.event) + ", but " +
          (record.empty() ? "the store has no record of it" : "its record is \"" + record + "\"");
  });
  return out;
}

void AcceptedOrdersEnd::see(const Cluster& cluster, sim::NodeId changed) {
  diaries_.read(cluster, changed, [&](const Entry& entry) {
    if (entry.event == Event::accepted) accepted_.insert(entry.number);
  });
}

Violation AcceptedOrdersEnd::operator()(const Cluster& cluster, sim::NodeId) {
  if (!open_) open_.emplace(accepted_.begin(), accepted_.end());
  for (; !open_->empty(); open_->pop_back()) {
    if (recorded(cluster, config_of(cluster).store, open_->back()).empty())
      return "a customer was told that " + order_text(open_->back()) + " is accepted, but the store has no outcome";
  }
  return {};
}

void OutcomesAreTold::see(const Cluster& cluster, sim::NodeId changed) {
  diaries_.read(cluster, changed, [&](const Entry& entry) {
    if (entry.event == Event::accepted) open_.of(cluster, changed).insert(entry.number);
    if (entry.event != Event::paid && entry.event != Event::refused) return;
    open_.of(cluster, changed).erase(entry.number);
    if (due_ && !cluster.exhaustive()) due_->erase(entry.number);
  });
}

Violation OutcomesAreTold::operator()(const Cluster& cluster, sim::NodeId) {
  if (!due_) {
    due_.emplace();
    for (const sim::NodeId id : cluster.members("clients")) {
      for (const Number order : open_.of(cluster, id)) due_->emplace(order, id);
    }
  }
  const auto is_over = [&](const auto& due) {
    return !cluster.up(due.second) || !open_.of(cluster, due.second).contains(due.first);
  };
  if (cluster.exhaustive()) std::erase_if(*due_, is_over);
  // see() takes out what was told. The orders of a customer that has crashed go when they are first, so no event reads them all.
  while (!due_->empty() && is_over(*due_->begin())) due_->erase(due_->begin());
  if (due_->empty()) return {};
  const auto& [order, customer] = *due_->begin();
  return cluster.name(customer) + " does not hear what became of " + order_text(order);
}

bool LostWhileMoving::operator()(const Cluster& cluster, sim::NodeId changed) {
  const auto* store = cluster.other<ranges::Store>(changed);
  if (store == nullptr || store->changes.empty()) return false;
  const auto all = cluster.members(config_of(cluster).store);
  const auto down = [&](sim::NodeId id) { return !cluster.up(id); };
  for (const ranges::Change& change : store->changes) {
    if (change.from.size() != 1 || change.to.size() != 1 || change.from.front().members.empty()) continue;
    const sim::Time begun = moves_.emplace(change.to.front().generation, cluster.now()).first->second;
    const auto lost = [&](sim::NodeId id) { return down(id) && cluster.since(id) > begun && change.concerns(id); };
    if (std::count_if(all.begin(), all.end(), down) >= 2 && std::any_of(all.begin(), all.end(), lost)) return true;
  }
  return false;
}

// ---- the workers ----------------------------------------------------------------------------------------------------

Violation RecordIsTrue::judge(const Workers& cluster, Number order, const std::string& record) const {
  const std::string text = order_text(order) + " is recorded as \"" + record + "\", but ";
  const auto placed = placed_.of(order);
  if (!placed) return text + "no customer has placed it";
  const saga::Node* sagas = orchestrator_of(cluster, order);
  if (sagas == nullptr) return {};
  const auto outcome = sagas->finished.find(order);
  if (outcome == sagas->finished.end()) return text + "its saga has not ended";
  const std::string expected = record_of(outcome->second, *placed);
  if (record != expected) return text + "the outcome is \"" + expected + "\"";
  for (const std::string& name : sagas->config.services) {
    const auto members = cluster.members(name);
    const auto* service = members.empty() ? nullptr : cluster.other<saga::Service>(members[order % members.size()]);
    if (service == nullptr) continue;
    const auto entry = service->entries.find(order);
    const auto standing = entry == service->entries.end() ? saga::Standing::refused : entry->second.standing;
    const bool right = outcome->second ? standing == saga::Standing::settled : !in_effect(standing);
    if (!right) return text + name + " has it " + sim::enum_name(standing);
  }
  return {};
}

Violation RecordIsTrue::operator()(const Workers& cluster, sim::NodeId changed) {
  placed_.look(cluster, changed);
  for (const ranges::Took& took : cluster.told<ranges::Took>()) {
    if (took.found == took.left) continue;
    const std::string record = value_at(cluster, changed, took);
    if (stage_of(record) == Stage::open) continue;  // another client of the store
    if (took.found != 0) return order_text(took.key) + " has had another outcome before, and now has \"" + record + "\"";
    if (Violation wrong = judge(cluster, took.key, record)) return wrong;
  }
  return {};
}

Violation OnlyOrdered::operator()(const Workers& cluster, sim::NodeId changed) {
  placed_.look(cluster, changed);
  const auto* service = cluster.up(changed) ? cluster.other<saga::Service>(changed) : nullptr;
  if (service == nullptr) return {};
  const auto entry = service->entries.find(service->changed);
  if (entry == service->entries.end() || !in_effect(entry->second.standing)) return {};
  const auto taken = [&] {
    return cluster.name(changed) + " has taken " + std::to_string(entry->second.amount) + " for " + order_text(entry->first);
  };
  const std::optional<Articles> placed = placed_.of(entry->first);
  if (!placed) return taken() + ", which no customer has placed";
  const std::uint64_t account = entry->first / kCarts % service->config.accounts;  // each customer has its own
  if (entry->second.account != account)
    return taken() + " from account " + std::to_string(entry->second.account) + ", but its customer has account " +
           std::to_string(account);
  const auto ordered = static_cast<std::uint64_t>(std::popcount(*placed));
  return entry->second.amount == ordered ? Violation() : taken() + ", which has " + std::to_string(ordered) + " articles";
}

Violation PaidIsRecorded::operator()(const Workers& cluster, sim::NodeId) {
  if (!open_) {
    open_.emplace();
    for (const sim::NodeId id : cluster.members(config_of(cluster).orders)) {
      const auto* sagas = cluster.other<saga::Node>(id);
      if (sagas == nullptr) continue;
      for (const auto& [order, approved] : sagas->finished) {
        if (approved) open_->push_back(static_cast<Number>(order));
      }
    }
  }
  for (; !open_->empty(); open_->pop_back()) {
    if (stage_of(recorded(cluster, config_of(cluster).store, open_->back())) != Stage::paid)
      return order_text(open_->back()) + " is paid, but the store has no record of that";
  }
  return {};
}

}  // namespace protocols::shop
