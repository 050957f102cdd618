#include "protocols/platform/serverless/claims.hpp"

#include <algorithm>

#include "sim/core/numerals.hpp"

namespace protocols::serverless {

namespace {

bool is_front(const Cluster& cluster, sim::NodeId id) { return id == cluster.members().front(); }
sim::Time front_time(const Cluster& cluster) { return cluster.steady_clock(cluster.members().front()); }
const std::string& name_of(const Cluster& cluster, std::uint32_t function) { return front_of(cluster).functions[function].name; }
bool restarts(const Cluster& cluster, sim::NodeId changed) {
  return is_front(cluster, changed) && !cluster.told<Restarted>().empty();
}

std::string event_text(const Cluster& cluster, const EventId& id) {
  if (id.trigger == 0) return "event " + std::to_string(id.number);
  const Trigger& trigger = front_of(cluster).plan->triggers[id.trigger - 1];
  if (trigger.broker.empty()) return "message " + std::to_string(id.number) + " of " + trigger.queue;
  return "record " + std::to_string(id.number) + " of partition " + std::to_string(id.partition);
}

bool is_member(const Cluster& cluster, sim::NodeId id) {
  return std::find(cluster.members().begin(), cluster.members().end(), id) != cluster.members().end();
}

}  // namespace

Violation concurrency_holds(const Cluster& cluster, sim::NodeId changed) {
  for (const Began& began : cluster.told<Began>()) {
    if (!is_member(cluster, changed)) break;
    const Worker::Sandbox& sandbox = cluster.node(changed).worker.sandboxes.at(began.instance);
    if (sandbox.start.concurrency == 0 || sandbox.running.size() <= sandbox.start.concurrency) continue;
    return "an instance of " + sandbox.start.label.function + " runs " + std::to_string(sandbox.running.size()) +
           " requests at once, and its concurrency is " + std::to_string(sandbox.start.concurrency);
  }
  return {};
}

Violation NoRequestLost::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (!is_front(cluster, changed)) return {};
  if (restarts(cluster, changed)) lost_.clear();
  for (const Counted& counted : cluster.told<Counted>()) {
    if (counted.change == Change::lost) lost_[counted.function] = front_time(cluster);
  }
  for (const Ended& ended : cluster.told<Ended>()) {
    if (ended.status != Status::no_endpoint) continue;
    const auto lost = lost_.find(ended.function);
    if (lost != lost_.end() && front_time(cluster) <= lost->second + front_of(cluster).settings(ended.function).route_delay)
      continue;
    return "a request for " + name_of(cluster, ended.function) + " is refused: it has no pod, and the activator is not in the path";
  }
  return {};
}

// ---- events ---------------------------------------------------------------------------------------------------------

Violation EventsRun::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Confirmed& confirmed : cluster.told<Confirmed>()) {
    const auto at = owed_.find({.number = confirmed.event});
    if (is_front(cluster, confirmed.front) && at != owed_.end()) at->second.confirmed = true;
  }
  if (restarts(cluster, changed)) return restarted(cluster);
  for (const Progress& progress : cluster.told<Progress>()) {
    if (!is_member(cluster, changed)) break;
    for (const EventId& id : progress.events) {
      if (Violation wrong = step(cluster, progress, id)) return wrong;
    }
  }
  return {};
}

Violation EventsRun::step(const Cluster& cluster, const Progress& progress, const EventId& id) {
  if (progress.step == Step::taken) owed_.try_emplace(id, Owed{.taken = front_time(cluster)});
  const auto at = owed_.find(id);
  if (at == owed_.end() || progress.step == Step::taken) return {};  // a second copy of what is settled
  Owed& owed = at->second;
  if (progress.step == Step::succeeded || progress.step == Step::failed) {
    owed.succeeded = owed.succeeded || progress.step == Step::succeeded;
    owed.failures += progress.step == Step::failed ? 1 : 0;
    return {};
  }
  const Config& c = front_of(cluster).settings(progress.function);
  const sim::Duration longest_pause = std::max(300_s, c.retry_delay * (std::int64_t{1} << c.retry_attempts));
  const bool used_up = progress.step == Step::buried && owed.failures > c.retry_attempts;
  const bool too_old = progress.step == Step::expired && front_time(cluster) + longest_pause > owed.taken + c.max_event_age;
  const bool switched_off = progress.step == Step::refused && c.reserved_concurrency == 0;
  if (!owed.succeeded && !used_up && !too_old && !switched_off) {
    return event_text(cluster, id) + (progress.step == Step::finished ? " is taken for done" : " is a dead letter") + ", but " +
           name_of(cluster, progress.function) + " has not succeeded with it, and has failed " + sim::plural(owed.failures, "time");
  }
  owed_.erase(at);
  return {};
}

// Queues and topics keep their own events. Those that the front end has accepted must come back from its disk.
Violation EventsRun::restarted(const Cluster& cluster) {
  const auto forgotten = [&](const auto& entry) {
    return entry.first.trigger == 0 && !front_of(cluster).events.contains(entry.first.number);
  };
  for (const auto& entry : owed_) {
    if (forgotten(entry) && entry.second.confirmed && !entry.second.succeeded)
      return event_text(cluster, entry.first) + " was accepted and has not succeeded, but it is gone after the restart";
  }
  std::erase_if(owed_, forgotten);
  return {};
}

Violation events_are_tried(const Cluster& cluster, sim::NodeId) {
  if (!cluster.up(cluster.members().front())) return {};
  for (const auto& [number, event] : front_of(cluster).events) {
    if (!event.running && event.due + 1_s < front_time(cluster))
      return "event " + std::to_string(number) + " was due at " + to_text(event.due);
  }
  return {};
}

// ---- the autoscaler -------------------------------------------------------------------------------------------------

Violation PanicHolds::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (!is_front(cluster, changed)) return {};
  if (restarts(cluster, changed)) in_panic_.clear();
  for (const Decided& decided : cluster.told<Decided>()) {
    // scale_down_delay may still hold a size from before the panic.
    const bool counts = decided.panics && front_of(cluster).settings(decided.function).scale_down_delay == 0_s;
    const std::uint32_t before = std::exchange(in_panic_[decided.function], counts ? decided.desired : 0);
    if (!counts || decided.desired >= before) continue;
    return name_of(cluster, decided.function) + " goes from " + std::to_string(before) + " to " + std::to_string(decided.desired) +
           " pods in a panic";
  }
  return {};
}

Violation PodsFollowLoad::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (!is_front(cluster, changed)) return {};
  if (restarts(cluster, changed)) seen_.clear();
  for (const Decided& decided : cluster.told<Decided>()) {
    const Config& c = front_of(cluster).settings(decided.function);
    const std::int64_t window = whole_seconds(c.stable_window) + 2;
    Seen& seen = seen_[decided.function];
    const bool gap = seen.second > 0 && decided.second > seen.second + 2;  // which counts as no load
    seen.second = decided.second;
    const sim::Ratio least{~seen.lowest.with(decided.second, ~(gap ? 0 : decided.least.billionths), window)};
    const std::uint32_t needed = std::min(pods_for(least, c.pod_target()), most_pods(c, decided.ready));
    if (decided.desired >= needed) continue;
    return name_of(cluster, decided.function) + " gets " + std::to_string(decided.desired) +
           " pods, but every sample of its window needs " + std::to_string(needed);
  }
  return {};
}

std::vector<NoOvershoot::Growth> NoOvershoot::follow(const Cluster& cluster, sim::NodeId changed) {
  if (!is_front(cluster, changed) || !front_of(cluster).config().knative()) return {};
  const Front& front = front_of(cluster);
  for (const Arrived& arrived : cluster.told<Arrived>()) {
    Demand& demand = demands_[name_of(cluster, arrived.function)];
    if (const std::int64_t second = whole_seconds(cluster.now() - sim::Time{}); std::exchange(demand.second, second) != second)
      demand.work = 0;
    demand.work += static_cast<std::uint64_t>((front.settings(arrived.function).metric == Metric::rps ? 1_s : arrived.takes).ns);
    demand.most = std::max(demand.most, demand.work);
  }
  std::vector<Growth> out;
  for (const Counted& counted : cluster.told<Counted>()) {
    const Config& c = front.settings(counted.function);
    if (counted.change != Change::started) continue;
    const std::uint64_t needed = std::max({1U, c.min_scale, c.initial_scale, c.activation_scale,
                                           pods_for({demands_[name_of(cluster, counted.function)].most}, c.pod_target())});
    out.push_back(
        {.function = counted.function, .pods = front.functions[counted.function].revision->pods.size(), .needed = needed});
  }
  return out;
}

Violation NoOvershoot::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Growth& growth : follow(cluster, changed)) {
    const std::uint32_t limit = front_of(cluster).settings(growth.function).overshoot_limit;
    if (limit == 0 || growth.pods <= growth.needed * limit) continue;
    return name_of(cluster, growth.function) + " has " + std::to_string(growth.pods) +
           " pods, but the work of its busiest second needs " + std::to_string(growth.needed);
  }
  return {};
}

}  // namespace protocols::serverless
