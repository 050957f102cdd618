#include "sim/scenario/dependencies.hpp"

#include <algorithm>
#include <utility>

#include "sim/core/parse_json.hpp"

namespace sim::reading {

namespace {

/// What is wrong if this setting of the called system does not name its caller.
std::string wrong_back_reference(const SystemPlan& called, const std::string& setting, const std::string& caller) {
  const Value* named = called.config.find(setting);
  if (named != nullptr && *named == Value(caller)) return "";
  return "it needs \"" + setting + "\": \"" + caller + "\" in the config of \"" + called.name + "\"";
}

/// What is wrong with a dependency; empty, if nothing is. It is "name", "name:protocol", or "name:protocol|protocol".
/// With "name:protocol:setting", that setting of the other system must name the caller.
std::string wrong_dependency(const Scenario& scenario, const std::string& caller, const std::string& wanted) {
  const std::size_t colon = wanted.find(':');
  const std::string called = wanted.substr(0, colon);
  const SystemPlan* found = find_system(scenario, called);
  if (found == nullptr) return "it calls an unknown system \"" + called + "\", " + expected_one_of(called, system_names(scenario));
  if (colon == std::string::npos) return "";
  const std::string& protocol = found->protocol->name;
  const std::size_t last = std::min(wanted.find(':', colon + 1), wanted.size());
  std::string expected;
  for (std::size_t begin = colon + 1; begin <= last;) {
    const std::size_t end = std::min(wanted.find('|', begin), last);
    const std::string one = wanted.substr(begin, end - begin);
    if (one == protocol) return last == wanted.size() ? "" : wrong_back_reference(*found, wanted.substr(last + 1), caller);
    expected += expected.empty() ? "\"" : " or \"";
    expected += one;
    expected += '"';
    begin = end + 1;
  }
  return "it calls \"" + called + "\", which has the protocol \"" + protocol + "\", expected " + expected;
}

}  // namespace

std::vector<std::string> systems_called(const SystemPlan& system) {
  if (system.protocol->dependencies == nullptr) return {};
  std::vector<std::string> out = system.protocol->dependencies(system.config);
  for (std::string& name : out) name.resize(std::min(name.find(':'), name.size()));
  return out;
}

void check_dependencies(const Scenario& scenario, Errors& errors) {
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    const SystemPlan& system = scenario.systems[i];
    // A program may be built with some of the stock systems only.
    const bool starts_stock = system.protocol->starts != nullptr && !system.protocol->family.empty();
    for (const std::string& other : starts_stock ? system.protocol->starts(system.config) : std::vector<std::string>()) {
      if (scenario.registry->find(other) != nullptr) continue;
      errors.push_back(
          {"/systems/" + std::to_string(i) + "/config", "it starts the protocol " + other + ", which this program lacks"});
    }
    if (system.protocol->dependencies == nullptr) continue;
    for (const std::string& wanted : system.protocol->dependencies(system.config)) {
      const std::string wrong = wrong_dependency(scenario, system.name, wanted);
      if (!wrong.empty()) errors.push_back({"/systems/" + std::to_string(i) + "/config", wrong});
    }
  }
}

void check_starts(const Scenario& scenario, Errors& errors) {
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    const SystemPlan& system = scenario.systems[i];
    const std::string path = "/systems/" + std::to_string(i);
    const auto starts_it = [&](const SystemPlan& other) {
      const auto started = other.protocol->starts == nullptr ? std::vector<std::string>() : other.protocol->starts(other.config);
      return std::find(started.begin(), started.end(), system.protocol->name) != started.end();
    };
    if (system.members.empty() && std::none_of(scenario.systems.begin(), scenario.systems.end(), starts_it))
      errors.push_back({path + "/nodes", "found 0, but no other system starts the protocol " + system.protocol->name});
    check_programs(*system.protocol, system.config, *scenario.registry, path + "/config", errors);
  }
}

// The recursion ends: the settings of a process are a part of those of its starter.
std::vector<std::string> programs_of(const check::SystemInfo& protocol, const Value& config, const Registry& registry) {
  std::vector<std::string> out;
  if (protocol.programs != nullptr) out = protocol.programs(config);
  if (protocol.launches == nullptr) return out;
  for (const check::Launched& launched : protocol.launches(config)) {
    const check::SystemInfo* started = registry.find(launched.program.protocol);
    const auto settings = parse_json(launched.program.settings.empty() ? "{}" : launched.program.settings);
    if (started == nullptr || !settings) continue;  // it cannot start
    const std::vector<std::string> more = programs_of(*started, *settings, registry);
    out.insert(out.end(), more.begin(), more.end());
  }
  return out;
}

void check_programs(const check::SystemInfo& protocol, const Value& config, const Registry& registry, const std::string& path,
                    Errors& errors) {
  for (const std::string& program : programs_of(protocol, config, registry)) {
    if (registry.allows(program)) continue;
    std::string what =
        "it runs the program " + Value(program).to_json() + ", with all your rights; if you trust it, name it with --allow";
    if (std::none_of(errors.begin(), errors.end(), [&](const Error& error) { return error.what == what; }))
      errors.push_back({path, std::move(what)});
  }
}

void admit(const check::SystemInfo& protocol, const Value& config, Scenario& scenario, const std::string& path, Errors& errors) {
  if (protocol.admit != nullptr) {
    std::string mistake = protocol.admit(config, scenario.program_context);
    if (!mistake.empty()) errors.push_back({path, std::move(mistake)});
  }
  if (protocol.launches == nullptr) return;
  for (const check::Launched& launched : protocol.launches(config)) {
    const check::SystemInfo* started = scenario.registry->find(launched.program.protocol);
    if (started == nullptr || started->admit == nullptr) continue;
    const auto settings = parse_json(launched.program.settings.empty() ? "{}" : launched.program.settings);
    if (settings) admit(*started, *settings, scenario, path, errors);
  }
}

}  // namespace sim::reading
