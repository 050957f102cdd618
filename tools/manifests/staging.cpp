#include "tools/manifests/staging.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/manifests/draft.hpp"
#include "tools/manifests/room.hpp"
#include "tools/manifests/trials.hpp"

namespace sim::manifests {

namespace {

constexpr std::int64_t kLead = 5;  // seconds of load before anything happens
constexpr std::size_t kFewWorkloads = 10;

bool is_load(const Value& system) { return tree::text(system, "protocol") == "kubernetes-load"; }

bool selects_any(const App& app, const Service& service, const Workloads& workloads) {
  return std::any_of(service.workloads.begin(), service.workloads.end(), [&](std::size_t it) {
    return std::find(workloads.begin(), workloads.end(), &app.workloads[it]) != workloads.end();
  });
}

std::vector<std::string> nodes_with_spares(Value& scenario, const App& app, const Assumptions& assumed) {
  if (assumed.find(Assumed::cluster_size) != nullptr) add_spare_nodes(scenario, app);
  return nodes_in(scenario);
}

}  // namespace

Staging::Staging(Value given)
    : scenario(std::move(given)),
      config(control_path(scenario) + "/config"),
      app(keep_independent(objects())),
      images(images_of(tree::items(scenario, config + "/images"))),
      assumed(assumptions_of(scenario, app)),
      nodes(nodes_with_spares(scenario, app, assumed)),
      pace(app, tree::items(scenario, config + "/images"), static_cast<std::int64_t>(nodes.size())),
      begin(pace.start + kLead),
      load_from(pace.start) {
  tree::erase(scenario, config + "/actions");
  for (const char* field : {"faults", "nemesis", "expect", "requires", "within"}) tree::erase(scenario, field);
  tree::put(scenario, "quiet", "0s");
  note_length(pace.start);
  for (const Workload& it : app.workloads) {
    if (assumed.find(Assumed::hook_deleted, it.key) != nullptr)
      tree::put(objects()[it.object], "spec/ttlSecondsAfterFinished", std::int64_t{0});
  }
}

std::string Staging::control() const { return tree::text(scenario, control_path(scenario) + "/name", "kubernetes"); }

bool Staging::is_economical() const {
  const auto is_unknown = [&](const Workload& it) { return assumed.find(Assumed::cost, it.key) != nullptr; };
  return app.workloads.size() > kFewWorkloads && !has_promises() &&
         std::all_of(app.workloads.begin(), app.workloads.end(), is_unknown);
}

Pace Staging::pace_of(const Workloads& workloads) const {
  return {app, workloads, images, static_cast<std::int64_t>(nodes.size())};
}

void Staging::act(std::int64_t at, Value::Map action) {
  action.insert(action.begin(), {"at", in_seconds(at)});
  tree::append(scenario, config + "/actions", std::move(action));
}

void Staging::crash(std::int64_t at, const std::string& target, std::int64_t seconds) {
  tree::append(scenario, "faults", Value::Map{{"at", in_seconds(at)}, {"for", in_seconds(seconds)}, {"crash", target}});
}

Value& Staging::assume_load(const Service& service, double rate) {
  Value load = load_system(control(), service.key, rate, load_from);
  const std::string interval = tree::text(load, "config/interval");
  mark_assumed(objects()[service.object], Assumed::load, interval);
  Value::List& systems = tree::list_at(scenario, "systems");
  const auto own = std::find_if(systems.begin(), systems.end(), [&](const Value& it) {
    return is_load(it) && app.service(tree::text(it, "config/service")) == &service;
  });
  if (own == systems.end()) return systems.emplace_back(std::move(load));
  tree::put(*own, "config/interval", interval);
  return *own;
}

void Staging::thin_load(double rate) {
  if (!is_economical()) return;
  std::vector<const Service*> loaded;
  for (const Value& system : tree::items(scenario, "systems")) {
    const Service* service = is_load(system) ? app.service(tree::text(system, "config/service")) : nullptr;
    if (service != nullptr && assumed.find(Assumed::load, service->key) != nullptr) loaded.push_back(service);
  }
  for (const Service* service : loaded) assume_load(*service, rate);
  if (!loaded.empty())
    remark(fmt::format("with more than {} workloads, the assumed load is lower in all trials but the start and the rollout",
                       kFewWorkloads));
}

void Staging::load_only(const Workloads& workloads) {
  if (has_promises()) return;
  for (const Service& it : app.services) {
    if (!selects_any(app, it, workloads)) unloaded.push_back(&it);
  }
}

void Staging::give_up(const Workloads& workloads) {
  std::vector<std::string> waived;
  for (const Service& it : app.services) {
    if (!selects_any(app, it, workloads)) continue;
    unloaded.push_back(&it);
    if (!has_promises()) continue;
    std::erase_if(tree::map_at(scenario, "promises"), [&](const auto& promise) {
      const bool about_it = tree::text(promise.second, "measure").starts_with(it.key + ".");
      if (about_it) waived.push_back(promise.first);
      return about_it;
    });
  }
  if (!waived.empty()) remark("a promise does not apply in a trial that itself takes its Service down: " + listed(waived));
}

std::int64_t Staging::drain_all() {
  // A drain can come at any hour, so it meets one Job of each CronJob.
  constexpr std::int64_t kHeadStart = 3;
  Value::List schedules;
  for (const Workload& it : app.workloads) {
    const auto* cron = it.as<kubernetes::CronJob>();
    if (cron == nullptr || cron->suspend) continue;
    schedules.push_back(objects()[it.object]);
    tree::put(objects()[it.object], "spec/schedule", "@every " + in_seconds(begin - kLead - kHeadStart));
  }
  if (!schedules.empty()) {
    act(begin, {{"apply", std::move(schedules)}});
    remark("each CronJob starts a Job just before a drain, whatever its schedule");
  }
  act(begin, {{"drain", "all"}, {"for", "5s"}});
  thin_load(2);
  note_length(pace.drain);
  return static_cast<std::int64_t>(nodes.size()) * (pace.drain + 5);
}

void Staging::note_length(std::int64_t phase) {
  const Value::List& left_out = tree::items(scenario, "not_simulated");
  const bool told = std::find(left_out.begin(), left_out.end(), Value(Pace::kCut)) != left_out.end();
  if (phase == Pace::kLongestPhase && !told) tree::append(scenario, "not_simulated", Value(Pace::kCut));
}

void Staging::last(const std::string& description, std::int64_t loaded, std::int64_t idle) {
  const std::int64_t end = begin + loaded + idle;
  tree::put(scenario, "description", fmt::format("Trial, at {}s: {}", begin, description));
  tree::put(scenario, "duration", in_seconds(end));
  for (Value& system : tree::list_at(scenario, "systems")) {
    if (!is_load(system)) continue;
    // The system stays, since other fields of the scenario may name it.
    const Service* service = app.service(tree::text(system, "config/service"));
    const bool silent = std::count(unloaded.begin(), unloaded.end(), service) > 0;
    const auto own = service == nullptr ? load_until.end() : load_until.find(service->key);
    const std::int64_t until = own == load_until.end() ? begin + loaded : std::min(own->second, begin + loaded);
    tree::put(system, "config/from", in_seconds(silent ? end + 1 : load_from));
    tree::put(system, "config/until", in_seconds(silent ? end + 2 : until));
  }
}

std::vector<std::string> losable_nodes(const Staging& staging) {
  return staging.nodes.size() > 1 ? staging.nodes : std::vector<std::string>();
}

std::vector<std::string> losable_zones(const Staging& staging) {
  std::vector<std::string> out;
  for (const auto& zone : tree::members(staging.scenario, "zones")) out.push_back(zone.first);
  if (out.size() == 1) out.clear();
  return out;
}

std::string in_seconds(std::int64_t seconds) { return fmt::format("{}s", seconds); }

}  // namespace sim::manifests
