#include "protocols/transactions/saga/claims.hpp"

#include "protocols/transactions/saga/tracker.hpp"

#include <algorithm>

namespace protocols::saga {

namespace {

bool in_effect(Standing standing) { return standing == Standing::held || standing == Standing::settled; }

/// The service that carries out step `step` of an order. Empty if it is down or the scenario has none.
struct Step {
  sim::NodeId id{};
  const Service* service = nullptr;
};

Step step_of(const Cluster& cluster, OrderId order, std::size_t step) {
  const Config& config = cluster.node(cluster.members().front()).config;
  const auto members = cluster.members(config.services[step]);
  if (members.empty()) return {};
  const sim::NodeId id = members[order % members.size()];
  return {id, cluster.up(id) ? cluster.other<Service>(id) : nullptr};
}

std::size_t steps(const Cluster& cluster) { return cluster.node(cluster.members().front()).config.services.size(); }

/// The state of a step. Empty if nothing happened yet, or if its service is down.
std::optional<Standing> standing_of(const Cluster& cluster, OrderId order, std::size_t step) {
  const Service* service = step_of(cluster, order, step).service;
  if (service == nullptr) return std::nullopt;
  const auto entry = service->entries.find(order);
  return entry == service->entries.end() ? std::nullopt : std::optional(entry->second.standing);
}

/// The outcome of an order, if an orchestrator has it.
std::optional<bool> outcome_of(const Cluster& cluster, OrderId order) {
  for (const sim::NodeId id : cluster.members()) {
    const auto& finished = cluster.node(id).finished;
    if (const auto known = finished.find(order); known != finished.end()) return known->second;
  }
  return std::nullopt;
}

/// The step and order that the changed node worked on. Empty if it is not a service.
struct Touched {
  OrderId order = 0;
  std::size_t step = 0;
};
std::optional<Touched> touched(const Cluster& cluster, sim::NodeId changed) {
  const Service* service = cluster.other<Service>(changed);
  if (service == nullptr || service->changed == 0 || !cluster.up(changed)) return std::nullopt;
  for (std::size_t step = 0; step < steps(cluster); ++step) {
    if (step_of(cluster, service->changed, step).id == changed) return Touched{service->changed, step};
  }
  return std::nullopt;
}

/// The viewer knows it by its name, and messages by its number.
template <class AnyNode>
std::string order_text(const sim::check::Cluster<AnyNode>& cluster, OrderId order) {
  return order_name(cluster.view().directory(), order) + " (number " + std::to_string(order) + ")";
}

std::string step_text(const Cluster& cluster, OrderId order, std::size_t step) {
  const auto standing = standing_of(cluster, order, step);
  const std::string& name = cluster.node(cluster.members().front()).config.services[step];
  return name + (standing ? " has it " + sim::enum_name(*standing) : " knows nothing of it");
}

}  // namespace

Violation AllOrNothing::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (cluster.other<Node>(changed) == nullptr) return {};
  const OrderId order = cluster.node(changed).last_finished;
  if (order == 0 || std::exchange(seen_.of(cluster, changed), order) == order) return {};
  const std::optional<bool> approved = outcome_of(cluster, order);
  for (std::size_t step = 0; step < steps(cluster) && approved; ++step) {
    if (step_of(cluster, order, step).service == nullptr) continue;
    const auto standing = standing_of(cluster, order, step);
    const bool right = *approved ? standing == Standing::settled : !standing || !in_effect(*standing);
    if (!right)
      return order_text(cluster, order) + (*approved ? " is approved, but " : " is refused, but ") +
             step_text(cluster, order, step);
  }
  return {};
}

Violation no_step_after_end(const Cluster& cluster, sim::NodeId changed) {
  const auto touch = touched(cluster, changed);
  if (!touch) return {};
  const auto approved = outcome_of(cluster, touch->order);
  const auto standing = standing_of(cluster, touch->order, touch->step);
  if (!approved || *approved || !standing || !in_effect(*standing)) return {};
  return order_text(cluster, touch->order) + " was refused, and now " + step_text(cluster, touch->order, touch->step);
}

Violation reverse_order(const Cluster& cluster, sim::NodeId changed) {
  const auto touch = touched(cluster, changed);
  if (!touch || standing_of(cluster, touch->order, touch->step) != Standing::released) return {};
  for (std::size_t later = touch->step + 1; later < steps(cluster); ++later) {
    const auto standing = standing_of(cluster, touch->order, later);
    if (standing && in_effect(*standing))
      return order_text(cluster, touch->order) + " undoes step " + std::to_string(touch->step + 1) + ", but " +
             step_text(cluster, touch->order, later);
  }
  return {};
}

Violation StepsInOrder::operator()(const Cluster& cluster, sim::NodeId changed) {
  const auto touch = touched(cluster, changed);
  if (!touch) return {};
  const Seen now{touch->order, standing_of(cluster, touch->order, touch->step)};
  const auto [seen, restarted] = seen_.enter(cluster, changed);
  if (std::exchange(seen, now) == now || restarted) return {};
  for (std::size_t step = 0; step < touch->step; ++step) {
    if (step_of(cluster, touch->order, step).service == nullptr) continue;
    const auto standing = standing_of(cluster, touch->order, step);
    if (!standing || !in_effect(*standing))
      return cluster.name(changed) + " hears of " + order_text(cluster, touch->order) + ", but " +
             step_text(cluster, touch->order, step);
  }
  return {};
}

Violation pivot_is_final(const Cluster& cluster, sim::NodeId changed) {
  const auto touch = touched(cluster, changed);
  if (!touch || standing_of(cluster, touch->order, touch->step) != Standing::released) return {};
  for (std::size_t step = 0; step < steps(cluster); ++step) {
    if (standing_of(cluster, touch->order, step) == Standing::settled)
      return order_text(cluster, touch->order) + " undoes step " + std::to_string(touch->step + 1) +
             " after the last step has succeeded: " + step_text(cluster, touch->order, step);
  }
  return {};
}

void RefusedForReason::note_begun(const Cluster& cluster, sim::NodeId changed) {
  const auto& sagas = cluster.node(changed).sagas;
  const bool has_resumed = std::exchange(has_resumed_.of(cluster, changed), true);
  if (!has_resumed || cluster.exhaustive()) {
    for (const auto& [order, saga] : sagas.running()) begun_.try_emplace(order, cluster.now());
    return;
  }
  for (const Advanced& told : cluster.told<Advanced>()) {
    if (sagas.contains(told.order)) begun_.try_emplace(told.order, cluster.now());
  }
}

// A clock may run a little faster than the true time.
Violation RefusedForReason::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (cluster.other<Node>(changed) == nullptr || !cluster.up(changed)) return {};
  const Node& node = cluster.node(changed);
  // A saga begins when a client asks for it.
  const sim::NodeId from = cluster.happening().from;
  if (from != changed && cluster.other<Service>(from) == nullptr) note_begun(cluster, changed);
  const OrderId order = node.last_finished;
  if (order == 0 || std::exchange(seen_.of(cluster, changed), order) == order) return {};
  const auto begun = begun_.find(order);
  if (begun == begun_.end() || outcome_of(cluster, order) != false) return {};
  for (std::size_t step = 0; step < steps(cluster); ++step) {
    if (step_of(cluster, order, step).service == nullptr || standing_of(cluster, order, step) == Standing::refused) return {};
  }
  const sim::Duration waited = cluster.now() - begun->second;
  const sim::Duration expected = node.config.timeout * node.config.attempts;
  if (waited >= expected / 10 * 9) return {};
  return order_text(cluster, order) + " is refused after " + to_text(waited) + ", but no service has refused it, and " +
         std::to_string(node.config.attempts) + " attempts take " + to_text(expected);
}

Violation StepsEndInTime::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const sim::NodeId id : cluster.members()) {
    if (Violation late = look_at(cluster, id, id == changed || cluster.exhaustive())) return late;
  }
  return {};
}

void StepsEndInTime::note_queueing(Seen& seen, Queueing now) {
  while (!seen.peaks.empty() && seen.peaks.back().delay <= now.delay) seen.peaks.pop_back();
  seen.peaks.push_back(now);
}

sim::Duration StepsEndInTime::longest_queueing(const Seen& seen, sim::Time since) {
  const auto highest_peak = std::ranges::lower_bound(seen.peaks, since, {}, &Queueing::at);
  return highest_peak == seen.peaks.end() ? sim::Duration{} : highest_peak->delay;
}

void StepsEndInTime::note_step(Seen& seen, const Node& node, OrderId order, sim::Time now) {
  const auto saga = node.sagas.running().find(order);
  if (saga == node.sagas.running().end() || saga->second.state().stage != Stage::holding) {
    seen.steps.erase(order);
    return;
  }
  const std::uint32_t step = saga->second.state().steps;
  Begun& begun = seen.steps.try_emplace(order, Begun{step, now}).first->second;
  if (begun.step != step) begun = {step, now};
  seen.due = std::min(seen.due, begun.at + time_allowed(node.config));
}

// Sagas pile up while a service is away, so only the saga of this event is read.
void StepsEndInTime::note_steps(const Cluster& cluster, sim::NodeId id, Seen& seen) {
  const Node& node = cluster.node(id);
  const sim::Time now = cluster.steady_clock(id);
  const std::optional<sim::Time> noted = std::exchange(seen.noted, now);
  if (noted && !cluster.exhaustive()) {
    for (const Advanced& told : cluster.told<Advanced>()) note_step(seen, node, told.order, now);
    return;
  }
  std::erase_if(seen.steps, [&](const auto& step) { return !node.sagas.contains(step.first); });
  for (const auto& [order, saga] : node.sagas.running()) note_step(seen, node, order, now);
}

Violation StepsEndInTime::look_at(const Cluster& cluster, sim::NodeId id, bool has_changed) {
  const Node& node = cluster.node(id);
  Seen& seen = seen_.of(cluster, id);
  if (node.sagas.running().empty() && seen.steps.empty()) return {};  // a halt before a step has begun excuses nothing
  const sim::Time now = cluster.steady_clock(id);
  if (!cluster.in_touch(id, id)) seen.stood_still = now;
  if (!cluster.up(id)) return {};
  if (cluster.view().connected(id, id)) note_queueing(seen, {now, cluster.view().queueing_delay(id)});
  if (has_changed || !seen.noted) note_steps(cluster, id, seen);
  if (now <= seen.due && !cluster.exhaustive()) return {};
  seen.due = sim::Time::max();
  for (const auto& [order, begun] : seen.steps) {
    // The timer of each attempt waits behind the orchestrator's other events.
    const sim::Duration queued = longest_queueing(seen, begun.at) * node.config.attempts;
    const sim::Time due = std::max(begun.at, seen.stood_still) + time_allowed(node.config) + queued;
    seen.due = std::min(seen.due, due);
    if (now <= due) continue;
    return cluster.name(id) + " still waits for step " + std::to_string(begun.step) + " of " + order_text(cluster, order) +
           " after " + to_text(now - begun.at) + ", but its attempts take " + to_text(time_allowed(node.config) - kSoon) +
           (queued == sim::Duration{} ? "" : ", and its queue explains at most " + to_text(queued) + " more");
  }
  return {};
}

void RepeatedIsAnswered::note_queueing(const Cluster& cluster, sim::NodeId id) {
  if (waits_.empty()) return;
  const sim::Duration delay = cluster.view().queueing_delay(id);
  if (delay == sim::Duration{}) return;
  for (auto& [event, waits] : waits_) {
    if (waits.orchestrator == id) waits.at_orchestrator = std::max(waits.at_orchestrator, delay);
    if (waits.service == id) waits.at_service = std::max(waits.at_service, delay);
  }
}

Violation RepeatedIsAnswered::operator()(const Cluster& cluster, sim::NodeId changed) {
  const sim::Happening now = cluster.happening();
  if (restarts_.noticed(cluster, changed)) {
    for (auto& [event, waits] : waits_) waits.restarted = waits.restarted || waits.orchestrator == changed;
  }
  if (const auto answered = waits_.find(now.cause); answered != waits_.end() && cluster.other<Node>(changed) != nullptr) {
    waits_.erase(answered);
    missed_ = 0;
  }
  for (const Repeated& told : cluster.told<Repeated>()) {
    if (!told.must_succeed && cluster.other<Node>(now.from) != nullptr && cluster.in_touch(changed, now.from))
      waits_.emplace(now.event, Waits{.since = cluster.now(), .orchestrator = now.from, .service = changed});
  }
  note_queueing(cluster, changed);
  for (; !waits_.empty() && cluster.now() > waits_.begin()->second.due(); waits_.erase(waits_.begin())) {
    const Waits& old = waits_.begin()->second;
    if (old.restarted || old.since - last_missed_ < kLate / 10) continue;
    last_missed_ = old.since;
    ++missed_;
  }
  if (missed_ < kMany) return {};
  return "the last " + std::to_string(missed_) + " commands that came to a service again got no answer";
}

Violation WaitsLonger::operator()(const Cluster& cluster, sim::NodeId changed) {
  const sim::Happening now = cluster.happening();
  for (const Repeated& told : cluster.told<Repeated>()) {
    if (!told.must_succeed || cluster.other<Node>(now.from) == nullptr) continue;
    const Config& config = cluster.node(now.from).config;
    Attempts& attempts = attempts_.of(cluster, now.from)[{changed, told.order}];
    if (attempts.count == 0) attempts.first = cluster.now();
    if (attempts.count > 0 && cluster.now() - attempts.last < config.timeout / 2) continue;
    attempts.last = cluster.now();
    if (++attempts.count < kMany) continue;
    // One of them may come from before a crash, and one may be late.
    sim::Duration expected{};
    sim::Duration wait = config.timeout;
    for (std::uint32_t i = 3; i < attempts.count; ++i) {
      expected = expected + wait;
      wait = std::max(wait, std::min(wait * 2, config.longest_timeout));
    }
    const sim::Duration passed = cluster.now() - attempts.first;
    if (passed * 2 >= expected) continue;
    return cluster.name(changed) + " gets the same command for " + order_text(cluster, told.order) + " " +
           std::to_string(attempts.count) + " times in " + to_text(passed) + ", expected " + to_text(expected) + " or more";
  }
  return {};
}

Violation EverySagaEnds::operator()(const Cluster& cluster, sim::NodeId) {
  const auto running = [&](OrderId order) {
    return std::any_of(cluster.members().begin(), cluster.members().end(),
                       [&](sim::NodeId id) { return cluster.node(id).sagas.contains(order); });
  };
  if (!open_) {
    open_.emplace();
    for (const sim::NodeId id : cluster.members()) {
      for (const auto& [order, saga] : cluster.node(id).sagas.running()) open_->push_back(order);
    }
    for (std::size_t step = 0; step < steps(cluster); ++step) {
      for (const sim::NodeId id : cluster.members(cluster.node(cluster.members().front()).config.services[step])) {
        const Service* service = cluster.other<Service>(id);
        if (service == nullptr) continue;
        for (const auto& [order, entry] : service->entries) {
          if (entry.standing == Standing::held) open_->push_back(order);
        }
      }
    }
  }
  while (!open_->empty()) {
    const OrderId order = open_->back();
    if (running(order)) return order_text(cluster, order) + " still runs";
    for (std::size_t step = 0; step < steps(cluster); ++step) {
      if (standing_of(cluster, order, step) == Standing::held)
        return order_text(cluster, order) + " runs nowhere, but " + step_text(cluster, order, step);
    }
    open_->pop_back();
  }
  return {};
}

Violation ToldIsTrue::judge(const Cluster& cluster, const Known& known) {
  if (!known.approved) return {};
  const OrderId order = known.order.order;
  bool ours = outcome_of(cluster, order).has_value();
  for (std::size_t step = 0; step < steps(cluster); ++step) ours = ours || standing_of(cluster, order, step);
  for (std::size_t step = 0; ours && step < steps(cluster); ++step) {
    if (step_of(cluster, order, step).service == nullptr) continue;  // its restart is another event
    const auto standing = standing_of(cluster, order, step);
    const bool right = *known.approved ? standing == Standing::settled : !standing || !in_effect(*standing);
    if (!right)
      return "a client was told that " + order_text(cluster, order) +
             (*known.approved ? " is approved, but " : " is refused, but ") + step_text(cluster, order, step);
  }
  return {};
}

// An orchestrator may say "unavailable" only if the scenario lacks one of its services.
Violation ToldIsTrue::unavailable(const Cluster& cluster, sim::NodeId changed) {
  const Client* client = cluster.up(changed) ? cluster.other<Client>(changed) : nullptr;
  if (client == nullptr || client->state().answered == 0 || !client->state().outcome.unavailable) return {};
  const auto targets = cluster.members(client->program().workload.target);
  if (targets.empty() || targets.front() != cluster.members().front()) return {};  // another system's client
  for (const std::string& service : cluster.node(cluster.members().front()).config.services) {
    if (cluster.members(service).empty()) return {};
  }
  return "a client was told that " + order_text(cluster, client->state().order.order) +
         " was not even tried, but all services are there";
}

Violation ToldIsTrue::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (Violation wrong = unavailable(cluster, changed)) return wrong;
  if (const Known* known = customers_.look(cluster, changed); known != nullptr) {
    if (customers_.changed_mind())
      return "a client is told that " + order_text(cluster, known->order.order) +
             (*known->approved ? " is approved" : " is refused") + ", and was told the opposite before";
    affected_.heard(known->order.order);
    return judge(cluster, *known);
  }
  const Service* service = cluster.up(changed) ? cluster.other<Service>(changed) : nullptr;
  if (service == nullptr) return {};
  for (const OrderId order : affected_.look(cluster, changed, service->entries, {&service->changed, 1})) {
    const Known* known = customers_.of(order);
    if (Violation wrong = known == nullptr ? Violation() : judge(cluster, *known)) return wrong;
  }
  return {};
}

Violation AsOrdered::operator()(const Cluster& cluster, sim::NodeId changed) {
  customers_.look(cluster, changed);
  const Service* service = cluster.up(changed) ? cluster.other<Service>(changed) : nullptr;
  if (service == nullptr) return {};
  const Known* known = customers_.of(service->changed);
  const auto entry = service->entries.find(service->changed);
  if (known == nullptr || entry == service->entries.end() || !in_effect(entry->second.standing)) return {};
  const std::uint64_t account = known->order.account % service->config.accounts;
  if (entry->second.account == account && entry->second.amount == known->order.amount) return {};
  return order_text(cluster, entry->first) + " is for " + std::to_string(known->order.amount) + " of account " +
         std::to_string(account) + ", but " + cluster.name(changed) + " takes " + std::to_string(entry->second.amount) +
         " of account " + std::to_string(entry->second.account);
}

void Conserved::take(Seen& seen, OrderId order, const Entry& entry) {
  const auto known = seen.entries.find(order);
  if (known != seen.entries.end() && in_effect(known->second.standing))
    seen.out[known->second.account] -= static_cast<std::int64_t>(known->second.amount);
  if (in_effect(entry.standing)) seen.out[entry.account] += static_cast<std::int64_t>(entry.amount);
  seen.entries[order] = entry;
}

Violation Conserved::operator()(const sim::check::Cluster<Service>& cluster, sim::NodeId changed) {
  if (!cluster.up(changed)) return {};
  const Service& service = cluster.node(changed);
  Seen& seen = seen_.of(cluster, changed);  // records that were not durable are gone
  if (seen.out.empty()) {
    seen = {service.entries, std::vector<std::int64_t>(service.available.size())};
    for (const auto& [order, entry] : service.entries) {
      if (in_effect(entry.standing)) seen.out[entry.account] += static_cast<std::int64_t>(entry.amount);
    }
  } else if (const auto entry = service.entries.find(service.changed); entry != service.entries.end()) {
    take(seen, entry->first, entry->second);
  }
  const auto balance = static_cast<std::int64_t>(service.config.balance);
  for (std::size_t account = 0; account < seen.out.size(); ++account) {
    const auto available = static_cast<std::int64_t>(service.available[account]);
    if (available >= 0 && seen.out[account] >= 0 && available + seen.out[account] == balance) continue;
    return "account " + std::to_string(account) + " had " + std::to_string(balance) + "; now " + std::to_string(available) +
           " are available and " + std::to_string(seen.out[account]) + " are held or sold, after " +
           order_text(cluster, service.changed);
  }
  return {};
}

Violation DecisionsStay::operator()(const sim::check::Cluster<Service>& cluster, sim::NodeId changed) {
  if (!cluster.up(changed)) return {};
  const Service& service = cluster.node(changed);
  const sim::Disk& disk = cluster.disk(changed);
  Seen& seen = seen_[changed];
  const auto judge = [&](OrderId order, Standing before) -> Violation {
    const auto entry = service.entries.find(order);
    if (entry != service.entries.end() && (entry->second.standing == before || before == Standing::held)) return {};
    return cluster.name(changed) + " had " + std::string(sim::enum_name(before)) + " " + order_text(cluster, order) + ", and " +
           (entry == service.entries.end() ? "has forgotten it"
                                           : "now has it as " + std::string(sim::enum_name(entry->second.standing)));
  };
  if (restarts_.noticed(cluster, changed)) {
    seen.fresh.clear();
    for (const OrderId order : differences(seen.now, service.entries, std::equal_to<>())) {
      if (Violation violation = seen.told.contains(order) ? judge(order, seen.told.at(order)) : Violation()) return violation;
    }
    seen.now = service.entries;
  }
  if (const auto entry = service.entries.find(service.changed); entry != service.entries.end()) {
    const auto known = seen.now.find(entry->first);
    const bool first = known == seen.now.end();
    if (Violation violation = first ? Violation() : judge(entry->first, known->second.standing)) return violation;
    if (first || known->second.standing != entry->second.standing)
      seen.fresh.push_back({.order = entry->first, .standing = entry->second.standing, .written = disk.written()});
    seen.now[entry->first] = entry->second;
  }
  std::erase_if(seen.fresh, [&](const Decision& it) {
    if (disk.synced() < it.written) return false;
    seen.told[it.order] = it.standing;
    return true;
  });
  return {};
}

Violation RefusalNeedsReason::operator()(const sim::check::Cluster<Service>& cluster, sim::NodeId changed) {
  if (!cluster.up(changed)) return {};
  const Service& service = cluster.node(changed);
  const auto [last, restarted] = last_.enter(cluster, changed);
  if (std::exchange(last, service.changed) == service.changed || restarted || service.config.refuses.billionths > 0) return {};
  const auto found = service.entries.find(service.changed);
  if (found == service.entries.end() || found->second.standing != Standing::refused) return {};
  const Entry& entry = found->second;
  if (service.available[entry.account] < entry.amount) return {};
  return order_text(cluster, found->first) + " is refused, but account " + std::to_string(entry.account) + " has " +
         std::to_string(service.available[entry.account]) + " and it asks for " + std::to_string(entry.amount);
}

}  // namespace protocols::saga
