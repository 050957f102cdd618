#include "viz/model/kept_decisions.hpp"

#include <algorithm>
#include <map>
#include <tuple>

namespace viz {

namespace {

/// Its time, its kind, and how many faults of the same time and kind come before it.
using FaultIdentity = std::tuple<sim::Time, sim::FaultKind, std::uint32_t>;

std::vector<FaultIdentity> fault_identities(const sim::Scenario& scenario, std::uint64_t seed) {
  const sim::Expansion expansion = sim::expand(scenario.plan, seed, scenario.faults_stop, scenario.node_names);
  std::map<std::pair<sim::Time, sim::FaultKind>, std::uint32_t> earlier;
  std::vector<FaultIdentity> out;
  for (const sim::Occurrence& occurrence : expansion.occurrences) {
    std::uint32_t& count = earlier[{occurrence.at, occurrence.fault.kind}];
    out.emplace_back(occurrence.at, occurrence.fault.kind, count);
    ++count;
  }
  return out;
}

std::vector<std::uint32_t> renumbered_faults(const std::vector<std::uint32_t>& omitted, const Wish& before,
                                             const sim::Scenario& edited) {
  const std::vector<FaultIdentity> old_faults = fault_identities(*before.scenario, before.seed);
  const std::vector<FaultIdentity> new_faults = fault_identities(edited, before.seed);
  std::vector<std::uint32_t> out;
  for (const std::uint32_t number : omitted) {
    if (number >= old_faults.size()) continue;
    const auto same = std::ranges::find(new_faults, old_faults[number]);
    if (same != new_faults.end()) out.push_back(static_cast<std::uint32_t>(same - new_faults.begin()));
  }
  std::ranges::sort(out);
  return out;
}

/// It gets the id after the scenario's last node, and starts directly after that one.
void make_room_for_client(sim::Decisions& decisions, const Branch& before) {
  const std::size_t nodes = before.wish().scenario->node_names.size();
  const auto shift = [&](sim::NodeId& node) {
    if (index(node) >= nodes) node = sim::NodeId{index(node) + 1};
  };
  const std::vector<std::uint32_t>& of_last_node = before.timeline().by_node[nodes - 1];
  const std::uint64_t last_start = of_last_node.empty() ? nodes : of_last_node.front() + 1;
  for (sim::Omission& omission : decisions.omissions) shift(omission.node);
  for (sim::Delay& delay : decisions.delays) shift(delay.node);
  for (sim::Intervention& intervention : decisions.interventions) {
    for (sim::NodeId& node : intervention.nodes) shift(node);
    const auto after = static_cast<std::uint64_t>(intervention.after);
    if (after > last_start) intervention.after = sim::EventId{after + 1};
  }
}

}  // namespace

sim::Decisions renumbered(sim::Decisions decisions, const Branch& before, const sim::Scenario& edited) {
  if (!decisions.faults.empty()) decisions.faults = renumbered_faults(decisions.faults, before.wish(), edited);
  if (edited.node_names.size() > before.wish().scenario->node_names.size()) make_room_for_client(decisions, before);
  return decisions;
}

bool plans_same_faults(const sim::Scenario& a, const sim::Scenario& b, std::uint64_t seed) {
  return fault_identities(a, seed) == fault_identities(b, seed);
}

}  // namespace viz
