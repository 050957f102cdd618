#include "sim/scenario/read_twins.hpp"

#include <algorithm>
#include <set>

#include "sim/node/connection.hpp"

namespace sim::reading {

namespace {

std::string path_of_entry(const FaultPlan& plan, const PlannedFault& planned) {
  const std::size_t entry = planned.fault.entry - 1;
  if (entry < plan.faults.size()) return "/faults/" + std::to_string(entry);
  return "/nemesis/mix/" + std::to_string(entry - plan.faults.size());
}

}  // namespace

std::optional<NodeId> parse_twin(const Scenario& scenario, std::string_view name) {
  const std::string suffix = twin_name("");
  if (!name.ends_with(suffix)) return std::nullopt;
  const auto original = scenario.node_ids.find(name.substr(0, name.size() - suffix.size()));
  if (original == scenario.node_ids.end()) return std::nullopt;
  return twin_reference(original->second);
}

std::string why_no_twins(const Scenario& scenario, const SystemPlan& system) {
  const check::SystemInfo& protocol = *system.protocol;
  const bool has_connections = std::ranges::count(protocol.inbox, tcp::Connected::type_name(), &check::InboxEntry::name) > 0;
  if (protocol.traits.has_real_files || has_connections) return "its nodes have connections, which two copies cannot share";
  if (protocol.starts != nullptr && !protocol.starts(system.config).empty()) return "its nodes start other nodes";
  if (protocol.launches != nullptr) return "its nodes start other nodes";
  const auto is_proxy = [](const SystemPlan& other) { return other.protocol->intercepts; };
  if (std::ranges::any_of(scenario.systems, is_proxy)) return "the scenario has proxies";
  if (std::ranges::any_of(scenario.plan.entries(), &PlannedFault::changes_members))
    return "a fault changes the members of a system";
  for (const NodeId id : system.members) {
    const std::string name = twin_name(scenario.name_of(id));
    if (scenario.find_node(name)) return "the name \"" + name + "\" is taken";
  }
  return {};
}

void read_twin(const Object& object, const Scenario& scenario, PlannedFault& planned) {
  const Pick& target = planned.target;
  if (target.empty()) return;  // reported already
  const auto has_all = [&](const SystemPlan& system) {
    return std::ranges::all_of(target.nodes, [&](NodeId id) { return std::ranges::binary_search(system.members, id); });
  };
  const auto system = std::ranges::find_if(scenario.systems, has_all);
  if (target.nodes.empty() || system == scenario.systems.end())
    return object.wrong("twin", R"(expected nodes of one system: by their names, or {"random": N})");
  if (const std::string why = why_no_twins(scenario, *system); !why.empty())
    object.wrong("twin", system->name + " cannot have twins: " + why);
  if (!target.is_drawn() && target.nodes.size() == system->members.size())
    object.wrong("twin", "it leaves no honest node for claims to judge");
  if (object.find("when") != nullptr) object.wrong("when", "it does not apply to a twin");
  if (object.find("shape") != nullptr && (planned.shape != Shape::bridge || object.find("step") == nullptr))
    object.wrong("shape", R"(a twin has only the shape "bridge", for the partitions of its "step")");
  if (object.find("step") != nullptr && planned.step < 1_ms) object.wrong("step", "expected at least 1ms");
  planned.others.nodes = system->members;
}

void check_twins(const Scenario& scenario, Errors& errors) {
  const std::vector<const PlannedFault*> entries = scenario.plan.entries();
  std::set<NodeId> originals;
  for (const PlannedFault* planned : entries) {
    if (planned->fault.kind == FaultKind::twin) originals.insert(planned->target.nodes.begin(), planned->target.nodes.end());
  }
  for (const PlannedFault* planned : entries) {
    const auto report = [&](std::string what) { errors.push_back({path_of_entry(scenario.plan, *planned), std::move(what)}); };
    if (!originals.empty() && planned->changes_members()) report("the members cannot change in a scenario with twins");
    for (const Pick* side : {&planned->target, &planned->others}) {
      for (const NodeId id : side->nodes) {
        const std::optional<NodeId> original = original_of(id);
        if (!original || originals.contains(*original)) continue;
        report("it names " + scenario.name_of(id) + R"(, but no fault starts that: add {"at": "before-start", "twin": ")" +
               scenario.name_of(*original) + "\"}");
      }
    }
  }
}

}  // namespace sim::reading
