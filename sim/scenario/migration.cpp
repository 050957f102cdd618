#include "sim/scenario/migration.hpp"

#include <algorithm>
#include <string_view>

#include "sim/core/tree.hpp"

namespace sim::migration {

namespace {

bool has_real_servers(const Value& system) { return tree::text(system, "protocol") == "servers"; }

}  // namespace

void upgrade_scenario(Value& scenario) {
  if (tree::text(scenario, "liveness") == "scaled") tree::erase(scenario, "liveness");

  const Value edition = tree::at(scenario, "nemesis/edition");
  if (edition == Value(std::int64_t{1}) || edition == Value(std::int64_t{2})) tree::erase(scenario, "nemesis/edition");

  const auto is_plain = [](const Value& system) {
    return has_real_servers(system) && tree::text(system, "config/behaviour") == "plain";
  };
  if (std::ranges::any_of(tree::items(scenario, "systems"), is_plain)) {
    for (Value& system : tree::list_at(scenario, "systems")) {
      if (is_plain(system)) tree::erase(system, "config/behaviour");
    }
  }
}

void upgrade_manifest_fields(Value& scenario) {
  if (tree::has(scenario, "machines") && !tree::has(scenario, "nodes")) {
    tree::put(scenario, "nodes", Value(tree::at(scenario, "machines")));
    tree::erase(scenario, "machines");
  }
}

// Up to 0.4.0, it did not say which nodes have packets.
void upgrade_trace_header(Value& header) {
  const Value::List& systems = tree::items(header, "scenario/systems");
  if (systems.empty() || !std::ranges::all_of(systems, has_real_servers) || tree::items(header, "nodes").empty()) return;
  for (Value& node : tree::list_at(header, "nodes")) {
    if (node.map() != nullptr) tree::put(node, "packets", true);
  }
}

// These are the forms of the words up to 0.4.0.
std::string action_of_fault(const std::string& words) {
  for (const std::string_view verb : {"lose ", "hold ", "link faults for ", "fire "}) {
    if (words.starts_with(verb))
      return words.substr(0, std::min({words.find(" at "), words.find(" from "), words.find(" between ")}));
  }
  return {};
}

}  // namespace sim::migration
