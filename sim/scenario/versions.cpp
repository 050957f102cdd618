// Versions: the programs of nodes after an upgrade.
#include <algorithm>
#include <cassert>

#include "sim/scenario/briefing.hpp"
#include "sim/scenario/dependencies.hpp"
#include "sim/scenario/reading.hpp"

namespace sim {

namespace reading {

namespace {

constexpr std::size_t kNone = ~std::size_t{0};

std::size_t system_of(const Scenario& scenario, NodeId id) {
  if (const auto added = AddedNode::of(id); added && added->system < scenario.systems.size()) return added->system;
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    const std::vector<NodeId>& members = scenario.systems[i].members;
    if (std::find(members.begin(), members.end(), id) != members.end()) return i;
  }
  return kNone;
}

/// The system that all nodes of a target belong to. Reports an error if there is none.
std::size_t only_system(const Object& object, const Scenario& scenario, const Pick& target) {
  if (!target.role.empty()) {
    const auto named = [&](const SystemPlan& system) { return system.name == target.system; };
    return static_cast<std::size_t>(std::find_if(scenario.systems.begin(), scenario.systems.end(), named) -
                                    scenario.systems.begin());
  }
  std::vector<NodeId> nodes = target.nodes;
  for (const std::vector<NodeId>& zone : target.zones) nodes.insert(nodes.end(), zone.begin(), zone.end());
  for (const NodeId id : nodes) {
    const std::size_t system = system_of(scenario, id);
    if (system == kNone) {
      object.wrong("upgrade", scenario.name_of(id) + " is a client, expected nodes of a system");
      return kNone;
    }
    if (const std::size_t first = system_of(scenario, nodes.front()); system != first) {
      object.wrong("upgrade", scenario.name_of(nodes.front()) + " belongs to " + scenario.systems[first].name + " and " +
                                  scenario.name_of(id) + " to " + scenario.systems[system].name + ", expected nodes of one system");
      return kNone;
    }
  }
  return nodes.empty() ? kNone : system_of(scenario, nodes.front());
}

}  // namespace

void read_mutant(const Object& object, const check::SystemInfo& protocol, std::string& into) {
  object.read("mutant", into);
  if (into.empty()) return;
  std::vector<std::string> known;
  for (const check::MutantInfo& mutant : protocol.mutants) {
    if (into == hidden_mutant(mutant.name)) into = mutant.name;
    known.push_back(mutant.name);
  }
  if (std::find(known.begin(), known.end(), into) == known.end())
    object.wrong("mutant", "unknown mutant \"" + into + "\" of " + protocol.name + ", " + expected_one_of(into, known));
}

void read_version(const Object& object, Scenario& scenario, PlannedFault& planned) {
  VersionPlan version{.system = only_system(object, scenario, planned.target), .config = {}, .mutant = {}};
  if (version.system >= scenario.systems.size()) return;
  const SystemPlan& system = scenario.systems[version.system];
  if (object.find("mutant") != nullptr) read_mutant(object, *system.protocol, version.mutant.emplace());
  if (const Value* config = object.find("config"); config != nullptr) {
    version.config = *config;
    if (config->map() == nullptr) return object.wrong("config", "found " + config->to_json() + ", expected an object of settings");
    const Value upgraded = with_settings(system.config, *config);
    if (system.protocol->make_node(upgraded, "", system.members.size(), object.path("config"), object.errors())) {
      admit(*system.protocol, upgraded, scenario, object.path("config"), object.errors());
      check_programs(*system.protocol, upgraded, *scenario.registry, object.path("config"), object.errors());
    }
  }
  planned.version = static_cast<std::uint32_t>(scenario.versions.size());
  scenario.versions.push_back(std::move(version));
}

}  // namespace reading

std::string hidden_mutant(std::string_view name) {
  Digest d;
  d.add(name);
  std::string out = "#";
  for (unsigned shift = 0; shift < 32; shift += 4) out += "0123456789abcdef"[(d.value() >> shift) & 15U];
  return out;
}

Value with_settings(const Value& config, const Value& changes) {
  if (changes.map() == nullptr) return config;
  Value::Map out;
  if (config.map() != nullptr) out = *config.map();
  std::erase_if(out, [&](const auto& member) { return changes.find(member.first) != nullptr; });
  out.insert(out.end(), changes.map()->begin(), changes.map()->end());
  return Value(std::move(out));
}

std::vector<Rc<Version>> make_versions(const Scenario& scenario) {
  std::vector<Rc<Version>> out;
  std::vector<Error> none;  // empty: the loader has already made each version once
  for (const VersionPlan& plan : scenario.versions) {
    const SystemPlan& system = scenario.systems[plan.system];
    auto node = system.protocol->make_node(with_settings(system.config, plan.config), plan.mutant.value_or(system.mutant),
                                           system.members.size(), "", none);
    assert(node.has_value());
    brief(*node, *system.protocol, scenario);
    std::string name;
    if (plan.mutant) name = plan.mutant->empty() ? "no mutant" : "mutant " + *plan.mutant;
    if (plan.config.map() != nullptr) {
      for (const auto& [setting, value] : *plan.config.map())
        name += (name.empty() ? "" : ", ") + setting + " " + (value.text() == nullptr ? value.to_json() : *value.text());
    }
    out.push_back(Rc<Version>::make(Version{*std::move(node), std::move(name)}));
  }
  return out;
}

}  // namespace sim
