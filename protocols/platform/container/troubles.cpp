#include "protocols/platform/container/troubles.hpp"

#include <algorithm>

namespace protocols::container {

namespace {

const Mishaps& mishaps_of(const Daemon& daemon, const Container& c) {
  return daemon.mishaps[static_cast<std::size_t>(&c - daemon.containers.data())];
}

std::string waiting_text(const Daemon& daemon, const Container& c) {
  if (!c.error.empty()) return c.error;
  if (daemon.store.busy()) return "images are still being pulled";
  const std::string& awaited = mishaps_of(daemon, c).awaits;
  for (const Dependency& on : daemon.service_of(c).depends_on) {
    if (on.service != awaited) continue;
    const Policy policy = daemon.config.find(awaited)->restart;
    if (on.condition == Condition::completed && (policy == Policy::always || policy == Policy::unless_stopped))
      return "it waits for " + awaited + " to complete, which its restart policy starts again and again";
    return "it still waits for " + awaited + " to be " + sim::enum_name(on.condition);
  }
  return "it still waits for a dependency";
}

/// A service that is meant to end has no outage.
bool is_job(const Service& service) {
  const Behaviour& it = service.stand_in;
  return !service.server && it.exit_code == 0 && (it.lifetime > Duration{} || it.work > Duration{});
}

}  // namespace

Trouble trouble_of(const Daemon& daemon, const Container& c, Time now) {
  if (c.state == State::removed) return Trouble::none;
  if (c.state == State::created || !c.error.empty()) return Trouble::not_started;
  if (c.oom_kills > 0) return Trouble::out_of_memory;
  if (c.stopped_by_user) return Trouble::none;
  if (c.state == State::exited) return c.exit_code != 0 || daemon.service_of(c).server ? Trouble::dead : Trouble::none;
  // Between two crashes a container runs, so its state alone does not tell.
  if (const std::optional<Duration>& fails_after = mishaps_of(daemon, c).fails_after) {
    const bool recovered = c.state == State::running && now - c.started > *fails_after + 1_s;
    if (!recovered) return Trouble::crash_loop;
  }
  return c.state == State::running && c.health == Health::unhealthy ? Trouble::unhealthy : Trouble::none;
}

std::string trouble_text(const Daemon& daemon, const Container& c, Trouble trouble) {
  const std::string& lacks = mishaps_of(daemon, c).lacks;
  const std::string exit =
      "exited with " + std::to_string(c.exit_code) + (lacks.empty() ? "" : " since " + lacks + " was not ready");
  switch (trouble) {
    case Trouble::none: break;
    case Trouble::not_started: return "has not started: " + waiting_text(daemon, c);
    case Trouble::out_of_memory: return "had a process killed for its memory";
    case Trouble::dead: return "has " + exit + ", and stays down";
    case Trouble::crash_loop: return "is in a crash loop: it has " + exit + ", and has not outlived that process since";
    case Trouble::unhealthy: return "is unhealthy";
  }
  return "is fine";
}

// One that has not started is left to the claim services-come-up.
Violation services_stay_up(const Hosts& hosts, NodeId) {
  for (const NodeId id : hosts.members()) {
    const Daemon& daemon = hosts.node(id);
    if (!hosts.up(id) || !daemon.config.must_stay_up) continue;
    for (const Container& c : daemon.containers) {
      const Trouble trouble = trouble_of(daemon, c, hosts.steady_clock(id));
      if (trouble != Trouble::none && trouble != Trouble::not_started) return c.name + " " + trouble_text(daemon, c, trouble);
    }
  }
  return {};
}

// ---- the measure ----------------------------------------------------------------------------------------------------

void Outages::advance(Time now) {
  for (auto& [name, record] : records_) {
    const Time ready = std::clamp(record.ready_from.value_or(now), until_, now);
    if (record.began) record.down = record.down + (ready - until_);
    record.was_ready = record.was_ready || ready < now;
    record.began = record.began || record.was_ready;
  }
  until_ = now;
}

void Outages::operator()(const Hosts& hosts, NodeId changed) {
  const bool booted = hosts.since(changed) == hosts.now();
  if (hosts.told<Deed>().empty() && !booted) return;
  // A measure hears nothing of a crash. But at the boot, the containers still tell when they went down.
  if (booted && hosts.up(changed)) {
    Time cut = until_;
    for (const Container& c : hosts.node(changed).containers) cut = std::max(cut, hosts.since(c.address));
    advance(cut);
    look_at_containers(hosts);
  }
  advance(hosts.now());
  for (const Deed& deed : hosts.told<Deed>()) {
    if (deed.did == Did::pruned) continue;
    const Daemon& daemon = hosts.node(changed);
    Record& record = records_[daemon.service_of(daemon.containers[deed.container]).name];
    if (deed.did == Did::exited) {
      record.began = true;
      record.lacks = daemon.mishaps[deed.container].lacks;
    }
    if (deed.did == Did::started_by_policy) ++record.restarts;
    if (deed.did == Did::killed_after_grace) ++record.forced_stops;
  }
  look_at_containers(hosts);
}

void Outages::look_at_containers(const Hosts& hosts) {
  for (auto& [name, record] : records_) record.ready_from.reset();
  for (const NodeId id : hosts.members()) {
    if (!hosts.up(id)) continue;
    const Daemon& daemon = hosts.node(id);
    for (const Container& c : daemon.containers) {
      if (c.state != State::running) continue;
      const Service& service = daemon.service_of(c);
      const Time ready = hosts.now() + (c.started + service.stand_in.startup - hosts.steady_clock(id));
      std::optional<Time>& earliest = records_[service.name].ready_from;
      earliest = std::min(earliest.value_or(ready), ready);
    }
  }
}

sim::Value Outages::value(const Hosts& hosts) const {
  struct Worst {
    const Daemon* daemon = nullptr;
    const Container* container = nullptr;
    Trouble trouble{};
  };
  std::map<std::string, Worst> services;  // each with its first container in trouble
  for (const NodeId id : hosts.members()) {
    const Daemon& daemon = hosts.node(id);
    for (const Container& c : daemon.containers) {
      Worst& worst = services[daemon.service_of(c).name];
      if (worst.trouble == Trouble::none) worst = {&daemon, &c, trouble_of(daemon, c, hosts.steady_clock(id))};
    }
  }
  Outages end = *this;
  end.advance(hosts.now());
  sim::Value::Map out;
  for (const auto& [name, worst] : services) {
    const Container& c = *worst.container;
    const Mishaps& seen = mishaps_of(*worst.daemon, c);
    const Record& record = end.records_[name];
    const Duration down = is_job(worst.daemon->service_of(c)) ? Duration{} : record.down;
    out.emplace_back(name, sim::Value::Map{{"trouble", sim::enum_name(worst.trouble)},
                                           {"text", c.name + " " + trouble_text(*worst.daemon, c, worst.trouble)},
                                           {"exit_code", std::int64_t{c.exit_code}},
                                           {"awaits", seen.awaits},
                                           {"lacks", seen.lacks.empty() && !record.was_ready ? record.lacks : seen.lacks},
                                           {"was_ready", record.was_ready},
                                           {"restarts", record.restarts},
                                           {"forced_stops", record.forced_stops},
                                           {"down_ms", down.ns / 1'000'000}});
  }
  return out;
}

}  // namespace protocols::container
