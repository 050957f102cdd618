#include "sim/scenario/default_nemesis.hpp"

#include <algorithm>
#include <cassert>
#include <map>

#include "sim/core/tree.hpp"
#include "sim/scenario/json.hpp"
#include "sim/scenario/reading.hpp"
#include "sim/scenario/tolerances.hpp"
#include "sim/scenario/tolerated_mix.hpp"

namespace sim::reading {

namespace {

// Seeds keep their runs only while this stays as it is. ALL stands for all servers, SYSTEM for each system, and ONE for a random
// node of each system. Nothing here destroys data that was synced, so a correct server loses nothing.
constexpr std::string_view kDefaultMix = R"([
  {"at": "0s", "crash": "ONE", "at_call": true, "for": "100ms"},
  {"at": "0s", "kill": "ONE", "at_call": true, "for": "100ms"},
  {"at": "0s", "disk": "ALL", "effect": "slow", "delay": {"uniform": ["0s", "49ms"]}},
  {"at": "0s", "segment": "ALL"},
  {"every": "100ms", "preempt": "ONE", "for": {"uniform": ["1ms", "100ms"]}},
  {"every": "400ms", "preempt": "ONE", "instructions": 1000, "for": {"uniform": ["1ms", "100ms"]}},
  {"crash": "ONE", "at_call": true, "for": {"uniform": ["1ms", "500ms"]}, "weight": 3},
  {"crash": "ALL", "at_call": true, "for": {"uniform": ["1ms", "500ms"]}},
  {"kill": "ONE", "at_call": true, "for": {"uniform": ["1ms", "500ms"]}, "weight": 4},
  {"crash": "ONE", "for": {"uniform": ["500ms", "6s"]}},
  {"crash": "ONE", "for": {"uniform": ["1ms", "50ms"]}},
  {"crash": "ALL", "for": {"uniform": ["1ms", "2s"]}},
  {"kill": "ONE", "for": {"uniform": ["500ms", "6s"]}},
  {"kill": "ONE", "for": {"uniform": ["1ms", "50ms"]}},
  {"stop": "ONE", "for": {"uniform": ["500ms", "4s"]}, "grace": "90%"},
  {"pause": "ONE", "for": {"uniform": ["100ms", "6s"]}},
  {"clock": "ONE", "offset": "-2s", "for": {"uniform": ["500ms", "6s"]}},
  {"clock": "ONE", "offset": "10s", "for": {"uniform": ["500ms", "6s"]}},
  {"disk": "ONE", "effect": "slow", "delay": "100ms", "for": {"uniform": ["500ms", "6s"]}},
  {"disk": "ONE", "effect": "full", "for": {"uniform": ["10ms", "2s"]}},
  {"disk": "ONE", "effect": "eio", "for": {"uniform": ["10ms", "500ms"]}},
  {"reset": "ONE", "weight": 2},
  {"partition": "ONE", "for": {"uniform": ["500ms", "6s"]}},
  {"partition": "ONE", "one_way": true, "for": {"uniform": ["500ms", "6s"]}},
  {"partition": "SYSTEM", "for": {"uniform": ["1ms", "1s"]}},
  {"link": "ONE", "loss": "20%", "delay": "50ms", "for": {"uniform": ["500ms", "6s"]}}
])";

/// What a value of kDefaultMix stands for. Empty: for itself.
Value::List targets_for(const Value& word, const std::vector<std::string>& systems) {
  Value::List targets;
  if (word == Value("ALL")) targets.emplace_back(Value::List(systems.begin(), systems.end()));
  for (const std::string& system : systems) {
    if (word == Value("SYSTEM")) targets.emplace_back(system);
    if (word == Value("ONE")) targets.emplace_back(Value::Map{{"random", std::int64_t{1}}, {"of", system}});
  }
  return targets;
}

constexpr std::string_view kNotTolerated = "faults not tolerated by ";

/// Adds a line to the "not checked" list of every report. It goes into the document too, so that a bundle has it.
void note_left_out(Scenario& scenario, const std::string& line) {
  if (std::ranges::count(scenario.not_simulated, line) > 0) return;
  scenario.remarks.push_back(line);
  scenario.not_simulated.push_back(line);
  tree::append(scenario.source, "not_simulated", line);
}

void append_listed(std::string& list, const std::string& item) { list.append(list.empty() ? "" : ", ").append(item); }

/// The faults that a tolerance excludes, in words.
std::string beyond(const check::FaultTolerance& tolerance, Duration fault_period) {
  using check::FaultClass;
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

void note_untolerated(Scenario& scenario, const std::vector<check::FaultTolerance>& tolerances) {
  std::map<std::string, std::string> systems_by_faults;
  for (std::size_t i = 0; i < tolerances.size(); ++i) {
    const std::string faults = beyond(tolerances[i], scenario.faults_stop - Time{});
    if (!faults.empty()) append_listed(systems_by_faults[faults], scenario.systems[i].name);
  }
  for (const auto& [faults, systems] : systems_by_faults)
    note_left_out(scenario, std::string(kNotTolerated).append(systems).append(": ").append(faults));
}

void add_swarm_of_settings(Scenario& scenario, const std::vector<check::FaultTolerance>& tolerances, Errors& errors) {
  Value::Map config;
  for (std::size_t i = 0; i < tolerances.size(); ++i) {
    if (!tolerances[i].swarm.empty()) config.emplace_back(scenario.systems[i].name, tolerances[i].swarm);
  }
  if (config.empty()) return;
  assert(!tree::has(scenario.source, "swarm"));
  const Value swarm = Value::Map{{"faults", false}, {"operations", false}, {"config", std::move(config)}};
  tree::put(scenario.source, "swarm", swarm);
  read_swarm(swarm, scenario, errors);
}

std::optional<Value> nemesis_for_protocols(Scenario& scenario, Errors& errors) {
  const std::vector<check::FaultTolerance> tolerances = tolerances_of(scenario);
  Value nemesis = nemesis_within(scenario, tolerances);
  if (tree::items(nemesis, "mix").empty()) {
    errors.push_back({"/nemesis", R"("default" needs a system that keeps running and tolerates a fault; give "every" and "mix")"});
    return std::nullopt;
  }
  note_untolerated(scenario, tolerances);
  add_swarm_of_settings(scenario, tolerances, errors);
  return nemesis;
}

}  // namespace

Value nemesis_for_servers(const std::vector<std::string>& systems, Duration begin) {
  const Value patterns = *parse_json(kDefaultMix);
  Value::List mix;
  for (const Value& pattern : tree::items(patterns)) {
    for (const auto& [key, word] : tree::members(pattern)) {
      for (const Value& target : targets_for(word, systems)) tree::slot(mix.emplace_back(pattern), key) = target;
    }
  }
  return Value::Map{{"at", to_text(begin)}, {"every", "1500ms"}, {"swarm", true}, {"shared_keys", true}, {"mix", std::move(mix)}};
}

std::optional<Value> named_nemesis(const std::string& name, Scenario& scenario, std::vector<Error>& errors) {
  if (name != "default") {
    errors.push_back({"/nemesis", "found \"" + name + R"(", expected "default", "none" or an object)"});
    return std::nullopt;
  }
  if (!errors.empty()) return std::nullopt;  // each entry would repeat a mistake in the systems
  std::vector<std::string> systems;
  for (const SystemPlan& system : scenario.systems) {
    const bool is_job = tree::text(system.config, "on_exit") == "done";
    if (system.protocol->traits.has_real_files && !system.members.empty() && !is_job) systems.push_back(system.name);
  }
  if (systems.empty()) return nemesis_for_protocols(scenario, errors);
  for (const SystemPlan& system : scenario.systems) {
    if (!system.protocol->traits.has_real_files)
      note_left_out(scenario, "faults of " + system.name + ": the default nemesis aims at the real servers");
  }
  return nemesis_for_servers(systems, std::min(2_s, (scenario.faults_stop - Time{}) / 10));
}

Value with_nemesis_by_name(const Scenario& scenario) {
  if (!tree::has(scenario.source, "nemesis")) return scenario.source;
  const auto means_the_same = [&](const Value& document) {
    const Loaded loaded = load_scenario(document, *scenario.registry);
    const auto is_equal = [&](const char* key) { return tree::at(loaded.scenario->source, key) == tree::at(scenario.source, key); };
    return loaded.scenario && is_equal("nemesis") && is_equal("swarm");
  };
  Value named = scenario.source;
  tree::put(named, "nemesis", "default");
  Value::List& notes = tree::list_at(named, "not_simulated");
  std::erase_if(notes, [](const Value& line) { return tree::text(line, "").starts_with(kNotTolerated); });
  if (notes.empty()) tree::erase(named, "not_simulated");
  Value without_swarm = named;
  tree::erase(without_swarm, "swarm");
  if (means_the_same(without_swarm)) return without_swarm;
  return means_the_same(named) ? named : scenario.source;
}

}  // namespace sim::reading
