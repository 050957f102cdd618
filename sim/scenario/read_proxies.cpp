// Reads who stands between whom: "beside" and "through".
#include <algorithm>

#include "sim/scenario/reading.hpp"

namespace sim::reading {

namespace {

constexpr std::int64_t kMostClientsOfGroup = 10'000;

bool has_name(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

/// Clients are read after the systems, but their names are known before. Mistakes in them are reported then.
std::vector<std::string> client_names(const Value& document) {
  std::vector<std::string> out;
  const Value* clients = document.find("clients");
  if (clients == nullptr || clients->list() == nullptr) return out;
  for (const Value& group : *clients->list()) {
    const Value* stated = group.find("count");
    const std::int64_t count = stated == nullptr || stated->integer() == nullptr ? 1 : *stated->integer();
    for (std::int64_t i = 0; i < std::min(count, kMostClientsOfGroup) && out.size() < kMostNodes; ++i)
      out.push_back("c" + std::to_string(out.size() + 1));
  }
  return out;
}

bool has_sidecar(const Scenario& scenario, const std::string& node) {
  return std::any_of(scenario.systems.begin(), scenario.systems.end(),
                     [&](const SystemPlan& s) { return has_name(s.beside, node); });
}

/// What is wrong if these callers of these systems go through that proxy; empty if nothing is.
std::string wrong_way(const Scenario& scenario, NodeId caller, const std::vector<std::string>& called, const std::string& name) {
  const SystemPlan* proxy = find_system(scenario, name);
  if (proxy == nullptr) return "unknown system \"" + name + "\", " + expected_one_of(name, system_names(scenario));
  if (!proxy->protocol->intercepts) return "\"" + name + "\" has the protocol " + proxy->protocol->name + ", which is no proxy";
  if (!proxy->beside.empty()) return "\"" + name + R"(" is a system of sidecars: its "beside" says whom it serves)";
  if (has_sidecar(scenario, scenario.name_of(caller))) return "these callers have sidecars, which choose the way themselves";
  const std::vector<std::string> behind = systems_called(*proxy);
  if (std::none_of(called.begin(), called.end(), [&](const std::string& one) { return has_name(behind, one); }))
    return "\"" + name + "\" stands in front of none of the systems that are called here";
  return {};
}

void check_placement(const Scenario& scenario, const SystemPlan& sidecars, const std::string& path, Errors& errors) {
  const auto own = [&](NodeId id) { return id >= sidecars.members.front() && id <= sidecars.members.back(); };
  const auto names_one = [&](const auto& place) { return std::any_of(place.nodes.begin(), place.nodes.end(), own); };
  if (std::any_of(scenario.hosts.begin(), scenario.hosts.end(), names_one) ||
      std::any_of(scenario.zones.begin(), scenario.zones.end(), names_one) ||
      std::any_of(scenario.clocks.begin(), scenario.clocks.end(), [&](const ClockPlan& plan) { return own(plan.node); }))
    errors.push_back({path, R"(a sidecar has the host of its process: "hosts", "zones" and "clocks" must name that process)"});
  for (const std::string& needed : systems_called(sidecars)) {
    const SystemPlan* system = find_system(scenario, needed);
    if (system != nullptr && has_name(sidecars.beside, scenario.name_of(system->members.front())))
      errors.push_back({path, "the sidecars call \"" + needed + "\" themselves, so it cannot be behind them"});
  }
  if (!scenario.plan.cores.empty()) errors.push_back({path, R"(sidecars do not go with "core")"});
}

}  // namespace

void read_names(const Object& object, std::string_view key, std::vector<std::string>& into) {
  const Value* names = object.find(key);
  if (names == nullptr) return;
  if (names->text() != nullptr) return into.push_back(*names->text());
  if (!check::detail::read(into, *names).empty() || into.empty())
    object.wrong(key, "found " + names->to_json() + ", expected the name of a system, or a list of names");
}

void read_beside(const Object& object, const Scenario& scenario, SystemPlan& system) {
  if (object.find("nodes") != nullptr) return object.wrong("nodes", R"("beside" gives the number of nodes: one for each process)");
  if (system.protocol != nullptr && !system.protocol->intercepts)
    return object.wrong("beside", "the protocol " + system.protocol->name + " is no proxy");
  std::vector<std::string> names;
  read_names(object, "beside", names);
  for (const std::string& name : names) {
    std::vector<std::string> nodes;
    if (const SystemPlan* served = find_system(scenario, name); served != nullptr) {
      if (!served->beside.empty()) return object.wrong("beside", "\"" + name + "\" is a system of sidecars itself");
      for (const NodeId id : served->members) nodes.push_back(scenario.name_of(id));
    } else if (name == "clients") {
      nodes = client_names(scenario.source);
      if (nodes.empty()) return object.wrong("beside", "the scenario has no clients");
    } else {
      std::vector<std::string> known = system_names(scenario);
      known.emplace_back("clients");
      return object.wrong("beside", "no system \"" + name + "\" stands before this one, " + expected_one_of(name, known));
    }
    if (!nodes.empty() && (has_sidecar(scenario, nodes.front()) || has_name(system.beside, nodes.front())))
      return object.wrong("beside", "\"" + name + "\" has sidecars already");
    system.beside.insert(system.beside.end(), nodes.begin(), nodes.end());
  }
}

void check_proxies(const Scenario& scenario, Errors& errors) {
  std::vector<std::string> used;
  const auto check = [&](const auto& callers, const std::vector<std::string>& called, const std::string& path) {
    for (const std::string& name : callers.through) {
      used.push_back(name);
      std::string wrong = callers.members.empty() ? "the calls of a system without nodes cannot go through a proxy"
                                                  : wrong_way(scenario, callers.members.front(), called, name);
      if (!wrong.empty()) errors.push_back({path + "/through", std::move(wrong)});
    }
  };
  for (std::size_t i = 0; i < scenario.clients.size(); ++i)
    check(scenario.clients[i], {scenario.clients[i].workload.target}, "/clients/" + std::to_string(i));
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    const SystemPlan& system = scenario.systems[i];
    const std::string path = "/systems/" + std::to_string(i);
    check(system, systems_called(system), path);
    if (has_name(system.through, system.name)) errors.push_back({path + "/through", "a proxy cannot go through itself"});
    if (!system.beside.empty()) check_placement(scenario, system, path + "/beside", errors);
  }
  for (std::size_t i = 0; i < scenario.systems.size() && errors.empty(); ++i) {
    const SystemPlan& system = scenario.systems[i];
    if (system.protocol->intercepts && !system.members.empty() && system.beside.empty() && !has_name(used, system.name) &&
        !systems_called(system).empty())
      errors.push_back(
          {"/systems/" + std::to_string(i),
           "no message passes this proxy: give it \"beside\", or give its callers \"through\": \"" + system.name + "\""});
  }
}

}  // namespace sim::reading
