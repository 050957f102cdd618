#include "sim/scenario/default_nemesis.hpp"

#include <algorithm>
#include <cassert>
#include <map>

#include "sim/core/tree.hpp"
#include "sim/scenario/fault_classes.hpp"
#include "sim/scenario/read_twins.hpp"
#include "sim/scenario/tolerances.hpp"

namespace sim::reading {

namespace {

using check::FaultClass;

// "default" stands for these lines of "not checked" too.
constexpr std::string_view kNotTolerated = "faults not tolerated by ";

void append_listed(std::string& list, const std::string& item) { list.append(list.empty() ? "" : ", ").append(item); }

/// The passing faults that a tolerance excludes, in words.
std::string beyond(const check::FaultTolerance& tolerance, Duration fault_period) {
  std::string list;
  for (unsigned i = 0; i <= static_cast<unsigned>(FaultClass::disk_loss); ++i) {
    const auto fault_class = static_cast<FaultClass>(i);
    if (!tolerance.faults.contains({fault_class})) append_listed(list, enum_name(fault_class));
  }
  if (tolerance.max_clock_jump && tolerance.faults.contains({FaultClass::clock_jump}))
    append_listed(list, "clock jumps over " + to_text(*tolerance.max_clock_jump));
  if (tolerance.max_outage && *tolerance.max_outage < fault_period)
    append_listed(list, "outages over " + to_text(*tolerance.max_outage));
  return list;
}

/// Adds the lasting faults that it excludes. Of a single node, nobody would expect otherwise.
void append_lasting(std::string& list, const LastingTolerance& tolerance, const Scenario& scenario) {
  const FaultSelection selection = FaultSelection::in(scenario.source);  // it has a line of its own
  const auto append = [&](FaultClass lasting) {
    if (selection.allows({lasting})) append_listed(list, enum_name(lasting));
  };
  if (tolerance.members.size() > 1 && tolerance.max_stopped == 0) append(FaultClass::crash_stop);
  if (tolerance.members.size() > 2 && !tolerance.has_partitions) append(FaultClass::lasting_partition);
}

/// `faults` are by system.
void note_untolerated(Scenario& scenario, const std::vector<std::string>& faults) {
  std::map<std::string, std::string> systems_by_faults;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (!faults[i].empty()) append_listed(systems_by_faults[faults[i]], scenario.systems[i].name);
  }
  for (const auto& [list, systems] : systems_by_faults)
    note_left_out(scenario, std::string(kNotTolerated).append(systems).append(": ").append(list));
}

void add_swarm_of_settings(Scenario& scenario, const std::vector<FaultModel>& models) {
  Value::Map config;
  for (std::size_t i = 0; i < models.size(); ++i) {
    if (!models[i].passing.swarm.empty()) config.emplace_back(scenario.systems[i].name, models[i].passing.swarm);
  }
  if (config.empty()) return;
  assert(!tree::has(scenario.source, "swarm"));
  tree::put(scenario.source, "swarm", Value::Map{{"faults", false}, {"operations", false}, {"config", std::move(config)}});
}

/// Seeds with a core keep the defaults of the settings that it depends on, whoever varies them.
void spare_settings_of_core(Scenario& scenario, const std::vector<FaultModel>& models) {
  for (std::size_t i = 0; i < models.size(); ++i) {
    for (const std::string& setting : models[i].passing.healed_only) {
      const Value* varied = tree::at(scenario.source, "swarm/config").find(scenario.systems[i].name);
      const bool is_listed = std::ranges::count(tree::items(scenario.source, "swarm/healed_only"), Value(setting)) > 0;
      if (varied != nullptr && varied->find(setting) != nullptr && !is_listed)
        tree::append(scenario.source, "swarm/healed_only", setting);
    }
  }
}

/// The fault model governs the core too.
void restrict_core(Scenario& scenario) {
  if (tree::text(scenario.source, "core") != "majority") return;
  tree::put(scenario.source, "core", "tolerated");
  note_left_out(scenario, R"("core": "majority": with the ready-made nemesis, only tolerated faults stay)");
}

/// By system. The scenario's own lasting faults and twins may already be all that a system tolerates, so the nemesis adds none.
std::vector<LastingTolerance> lasting_faults_to_add(Scenario& scenario) {
  std::vector<LastingTolerance> lasting(scenario.systems.size());
  const auto takes_node = [](const PlannedFault& planned) { return planned.forever || planned.fault.kind == FaultKind::twin; };
  if (std::ranges::none_of(scenario.plan.faults, takes_node)) return lasting_tolerances_of(scenario);
  note_left_out(scenario, "further lasting faults and twins: the scenario has its own");
  return lasting;
}

void add_core(Scenario& scenario, const Value& nemesis) {
  const auto lasts = [](const Value& entry) { return tree::text(entry, "for") == "forever"; };
  if (!tree::has(scenario.source, "core") && std::ranges::any_of(tree::items(nemesis, "mix"), lasts))
    tree::put(scenario.source, "core", "tolerated");
}

std::vector<FaultModel> fault_models(Scenario& scenario) {
  const std::vector<check::FaultTolerance> passing = tolerances_of(scenario);
  const std::vector<LastingTolerance> lasting = lasting_faults_to_add(scenario);
  std::vector<FaultModel> models;
  for (std::size_t i = 0; i < passing.size(); ++i) {
    FaultModel& model = models.emplace_back(FaultModel{.passing = passing[i], .lasting = lasting[i]});
    if (model.lasting.members.empty()) model.passing.max_liars = 0;
    if (model.passing.max_liars == 0) continue;
    if (const std::string why = why_no_twins(scenario, scenario.systems[i]); !why.empty()) {
      note_left_out(scenario, "twins of " + scenario.systems[i].name + ": " + why);
      model.passing.max_liars = 0;
    } else {
      // A liar is faulty too, and no other node may fail for good beside it.
      model.lasting = {};
      model.passing.faults.remove({FaultClass::disk_damage, FaultClass::disk_loss});
    }
  }
  return models;
}

std::optional<Value> nemesis_for_protocols(Scenario& scenario, Errors& errors) {
  const std::vector<FaultModel> models = fault_models(scenario);
  Value nemesis = nemesis_within(scenario, models);
  if (tree::items(nemesis, "mix").empty()) {
    errors.push_back({"/nemesis", R"("default" needs a system that keeps running and tolerates a fault; give "every" and "mix")"});
    return std::nullopt;
  }
  std::vector<std::string> untolerated;
  for (const FaultModel& model : models)
    append_lasting(untolerated.emplace_back(beyond(model.passing, scenario.faults_stop - Time{})), model.lasting, scenario);
  note_untolerated(scenario, untolerated);
  add_swarm_of_settings(scenario, models);
  add_core(scenario, nemesis);
  if (tree::text(scenario.source, "core") == "tolerated") spare_settings_of_core(scenario, models);
  return nemesis;
}

bool is_real_server(const SystemPlan& system) {
  const bool is_job = tree::text(system.config, "on_exit") == "done";
  return system.protocol->traits.has_real_files && !system.members.empty() && !is_job;
}

Value nemesis_for_real_servers(Scenario& scenario) {
  const std::vector<LastingTolerance> lasting = lasting_faults_to_add(scenario);
  std::vector<Servers> systems;
  std::vector<std::string> untolerated(lasting.size());
  for (std::size_t i = 0; i < lasting.size(); ++i) {
    const SystemPlan& system = scenario.systems[i];
    if (!system.protocol->traits.has_real_files)
      note_left_out(scenario, "faults of " + system.name + ": the default nemesis aims at the real servers");
    if (!is_real_server(system)) continue;
    systems.push_back(
        {.name = system.name, .nodes = system.members.size(), .roles = roles_of_servers(system.config), .lasting = lasting[i]});
    append_lasting(untolerated[i], lasting[i], scenario);
  }
  note_untolerated(scenario, untolerated);
  const Duration stop = scenario.faults_stop - Time{};
  const ServerTiming timing{.begin = std::min(2_s, stop / 10), .stop = stop, .latency = scenario.network.latency.usual()};
  Value nemesis = nemesis_for_servers(systems, timing);
  add_core(scenario, nemesis);
  return nemesis;
}

}  // namespace

std::optional<Value> default_nemesis(Scenario& scenario, std::vector<Error>& errors) {
  restrict_core(scenario);
  if (std::ranges::any_of(scenario.systems, is_real_server)) return nemesis_for_real_servers(scenario);
  return nemesis_for_protocols(scenario, errors);
}

void begin_no_earlier(Value& nemesis, Duration begin) {
  const auto delay = [&](Value& timed) {
    const Result<Duration> own = parse_duration(tree::text(timed, "at"));  // "before-start" is none
    if (begin > (own ? *own : Duration{})) tree::put(timed, "at", to_text(begin));
  };
  delay(nemesis);
  for (Value& entry : tree::list_at(nemesis, "mix")) {
    if (tree::has(entry, "at")) delay(entry);
  }
}

void note_left_out(Scenario& scenario, const std::string& line) {
  if (std::ranges::count(scenario.not_simulated, line) > 0) return;
  scenario.remarks.push_back(line);
  scenario.not_simulated.push_back(line);
  tree::append(scenario.source, "not_simulated", line);
}

Value with_nemesis_by_name(const Scenario& scenario) {
  if (!tree::has(scenario.source, "nemesis")) return scenario.source;
  const auto means_the_same = [&](const Value& document) {
    const Loaded loaded = load_scenario(document, *scenario.registry);
    const auto is_equal = [&](const char* key) { return tree::at(loaded.scenario->source, key) == tree::at(scenario.source, key); };
    return loaded.scenario && is_equal("nemesis") && is_equal("swarm") && is_equal("core");
  };
  Value named = scenario.source;
  tree::put(named, "nemesis", "default");
  Value::List& notes = tree::list_at(named, "not_simulated");
  std::erase_if(notes, [](const Value& line) { return tree::text(line, "").starts_with(kNotTolerated); });
  if (notes.empty()) tree::erase(named, "not_simulated");
  Value bare = named;
  tree::erase(bare, "swarm");
  tree::erase(bare, "core");
  if (means_the_same(bare)) return bare;
  return means_the_same(named) ? named : scenario.source;
}

}  // namespace sim::reading
