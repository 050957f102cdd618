#include "sim/scenario/references.hpp"

#include <algorithm>
#include <utility>

#include "sim/check/surroundings.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/words.hpp"
#include "sim/scenario/unknown_protocol.hpp"

namespace sim::reading {

namespace {

/// Settings that a system has at some time, or in some seed.
struct Variant {
  Value config;
  std::string path;
  std::string when;  ///< the beginning of a message
};

std::vector<Variant> variants_of(const Scenario& scenario, std::size_t place) {
  const SystemPlan& system = scenario.systems[place];
  const std::string path = "/systems/" + std::to_string(place) + "/config";
  std::vector<Variant> out{{.config = system.config, .path = path, .when = ""}};
  for (const VersionPlan& version : scenario.versions) {
    if (version.system != place || version.config.is_nil()) continue;
    out.push_back({.config = with_settings(system.config, version.config), .path = path, .when = "after an upgrade, "});
  }
  for (const SwarmSetting& setting : scenario.swarm.settings) {
    if (setting.system != place) continue;
    for (const Value& choice : setting.choices) {
      out.push_back({.config = with_settings(system.config, Value::Map{{setting.field, choice}}),
                     .path = path_to("/swarm/config/" + system.name, setting.field),
                     .when = ""});
    }
  }
  return out;
}

bool adds_nodes(const FaultPlan& plan) {
  const auto adds = [](const PlannedFault& it) { return it.fault.kind == FaultKind::spawn || it.fault.kind == FaultKind::replace; };
  return std::any_of(plan.faults.begin(), plan.faults.end(), adds) ||
         std::any_of(plan.nemesis.mix.begin(), plan.nemesis.mix.end(), adds);
}

check::Neighbour neighbour_of(const Scenario& scenario, const SystemPlan& system, const std::vector<Variant>& variants) {
  check::Neighbour out;
  out.name = system.name;
  out.protocol = system.protocol->name;
  out.complete = !system.members.empty() && !adds_nodes(scenario.plan);
  for (const Variant& variant : variants) out.configs.push_back(variant.config);
  for (const NodeId id : system.members) out.nodes.push_back(scenario.name_of(id));
  // The members of a system have consecutive ids.
  const auto own = [&](NodeId id) {
    return !system.members.empty() && id >= system.members.front() && id <= system.members.back();
  };
  for (const Zone& zone : scenario.zones) {
    if (std::any_of(zone.nodes.begin(), zone.nodes.end(), own)) out.zones.push_back(zone.name);
  }
  return out;
}

/// If only the run can tell the size of its group, its settings need only go with some size.
std::string wrong_settings(const check::SystemInfo& protocol, const check::Launched& launched) {
  constexpr std::size_t kLargestTried = 64;
  const auto config = parse_json(launched.program.settings.empty() ? "{}" : launched.program.settings);
  if (!config) return "its settings are no JSON";
  Errors first;
  const std::size_t most = launched.nodes == 0 ? kLargestTried : launched.nodes;
  for (std::size_t size = std::max<std::size_t>(launched.nodes, 1); size <= most; ++size) {
    Errors found;
    if (protocol.make_node(*config, launched.program.mutant, size, "settings", found)) return {};
    if (first.empty()) first = std::move(found);
  }
  return first.empty() ? "its settings are refused" : first.front().where + ": " + first.front().what;
}

std::string wrong_launch(const Scenario& scenario, const check::Launched& launched) {
  const Launch::Program& program = launched.program;
  const check::SystemInfo* protocol = scenario.registry->find(program.protocol);
  if (protocol == nullptr) return unknown_protocol_text(program.protocol, *scenario.registry);
  const std::vector<std::string>& mutants = protocol->mutant_names;
  if (!program.mutant.empty() && std::find(mutants.begin(), mutants.end(), program.mutant) == mutants.end())
    return "unknown mutant \"" + program.mutant + "\" of " + protocol->name + ", " + expected_one_of(program.mutant, mutants);
  return wrong_settings(*protocol, launched);
}

/// The first mistake, or "".
std::string wrong_variant(const Scenario& scenario, const Value& config, const check::Surroundings& around) {
  const check::SystemInfo& protocol = *scenario.systems[around.own].protocol;
  if (protocol.launches != nullptr) {
    for (const check::Launched& launched : protocol.launches(config)) {
      if (const std::string wrong = wrong_launch(scenario, launched); !wrong.empty()) return launched.what + ": " + wrong;
    }
  }
  return protocol.wrong_references == nullptr ? "" : protocol.wrong_references(config, around);
}

}  // namespace

void check_references(const Scenario& scenario, Errors& errors) {
  const auto refers = [](const SystemPlan& it) {
    return it.protocol->launches != nullptr || it.protocol->wrong_references != nullptr;
  };
  if (std::none_of(scenario.systems.begin(), scenario.systems.end(), refers)) return;
  std::vector<std::vector<Variant>> variants;
  check::Surroundings around;
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    variants.push_back(variants_of(scenario, i));
    around.systems.push_back(neighbour_of(scenario, scenario.systems[i], variants.back()));
  }
  for (std::size_t i = 0; i < scenario.systems.size() && !enough(errors); ++i) {
    around.own = i;
    for (const Variant& variant : variants[i]) {
      const std::string wrong = wrong_variant(scenario, variant.config, around);
      if (wrong.empty()) continue;
      errors.push_back({variant.path, variant.when + wrong});
      break;  // the other variants may repeat it
    }
  }
}

}  // namespace sim::reading
