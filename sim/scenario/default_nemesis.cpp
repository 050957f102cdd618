#include "sim/scenario/default_nemesis.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/scenario/json.hpp"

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

}  // namespace

bool has_real_servers(const Scenario& scenario) {
  return std::ranges::any_of(scenario.systems, [](const SystemPlan& system) { return system.protocol->opaque; });
}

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

std::optional<Value> named_nemesis(const std::string& name, const Scenario& scenario, std::vector<Error>& errors) {
  if (name != "default") {
    errors.push_back({"/nemesis", "found \"" + name + R"(", expected "default", "none" or an object)"});
    return std::nullopt;
  }
  if (!errors.empty()) return std::nullopt;  // each entry would repeat a mistake in the systems
  std::vector<std::string> systems;
  for (const SystemPlan& system : scenario.systems) {
    const bool is_job = tree::text(system.config, "on_exit") == "done";
    if (system.protocol->opaque && !system.members.empty() && !is_job) systems.push_back(system.name);
  }
  if (!systems.empty()) return nemesis_for_servers(systems, std::min(2_s, (scenario.faults_stop - Time{}) / 10));
  errors.push_back({"/nemesis", R"("default" needs real servers that keep running; for other systems give "every" and "mix")"});
  return std::nullopt;
}

}  // namespace sim::reading
