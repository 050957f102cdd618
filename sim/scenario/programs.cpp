#include "sim/scenario/programs.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace sim::reading {

namespace {

Value member_or_nil(const Value& map, std::string_view key) { return map.find(key) == nullptr ? Value() : *map.find(key); }

Value program_named(const Value& name, const Value::List& systems) {
  for (const Value& system : systems) {
    const Value own = member_or_nil(system, system.find("name") == nullptr ? "protocol" : "name");
    if (!(own == name) || !(member_or_nil(system, "nodes") == Value(std::int64_t{0}))) continue;
    return Value::Map{{"system", name},
                      {"protocol", member_or_nil(system, "protocol")},
                      {"settings", system.find("config") == nullptr ? "" : system.find("config")->to_json()},
                      {"mutant", member_or_nil(system, "mutant")}};
  }
  return name;
}

/// A copy of a map in which `change` has replaced each value. Any other value stays.
template <class Change>
Value with_members(const Value& map, const Change& change) {
  if (map.map() == nullptr) return map;
  Value::Map out;
  out.reserve(map.map()->size());
  for (const auto& [key, value] : *map.map()) out.emplace_back(key, change(key, value));
  return out;
}

}  // namespace

Value with_programs(const Value& system, const Value::List& systems) {
  const auto in_object = [&](const std::string& key, const Value& value) {
    return key == "runs" ? program_named(value, systems) : value;
  };
  const auto in_config = [&](const std::string&, const Value& setting) {
    if (setting.list() == nullptr) return setting;
    Value::List out;
    out.reserve(setting.list()->size());
    for (const Value& object : *setting.list()) out.push_back(with_members(object, in_object));
    return Value(std::move(out));
  };
  return with_members(
      system, [&](const std::string& key, const Value& value) { return key == "config" ? with_members(value, in_config) : value; });
}

void check_settings(const SystemPlan& system, const std::string& path, Errors& errors) {
  constexpr std::size_t kLargestTried = 64;
  Errors found;
  for (std::size_t size = system.members.size();; ++size) {
    found.clear();
    if (system.protocol->make_node(system.config, system.mutant, size, path, found)) break;
    if (!system.members.empty() || size == kLargestTried) break;
  }
  errors.insert(errors.end(), found.begin(), found.end());
}

void check_order(const Scenario& scenario, Errors& errors) {
  const auto has = [](const std::vector<std::string>& all, const std::string& one) {
    return std::find(all.begin(), all.end(), one) != all.end();
  };
  for (const SystemPlan& started : scenario.systems) {
    if (!started.members.empty()) continue;
    const auto starter = std::find_if(scenario.systems.begin(), scenario.systems.end(), [&](const SystemPlan& other) {
      return other.protocol->starts != nullptr && has(other.protocol->starts(other.config), started.protocol->name);
    });
    for (auto caller = scenario.systems.begin(); starter != scenario.systems.end() && caller != starter; ++caller) {
      if (caller->members.empty() || caller->protocol->intercepts || !has(systems_called(*caller), started.name)) continue;
      errors.push_back({"/systems/" + std::to_string(caller - scenario.systems.begin()),
                        "it calls \"" + started.name + "\", so it must stand after \"" + starter->name + "\", which starts that"});
    }
  }
}

}  // namespace sim::reading
