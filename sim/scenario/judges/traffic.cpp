#include "sim/scenario/judges/traffic.hpp"

#include <algorithm>
#include <string>

#include "sim/scenario/dependencies.hpp"

namespace sim::verdicts {

std::uint32_t group_of_system(const Scenario& scenario, std::string_view name) {
  return static_cast<std::uint32_t>(std::ranges::find(scenario.systems, name, &SystemPlan::name) - scenario.systems.begin());
}

Traffic::Traffic(const Scenario& scenario)
    : has_several_systems_(scenario.systems.size() > 1), clients_(static_cast<std::uint32_t>(scenario.systems.size())) {}

void Traffic::join(std::uint32_t a, std::uint32_t b) {
  while (component_.size() <= std::max(a, b)) component_.push_back(static_cast<std::uint32_t>(component_.size()));
  const std::uint32_t from = component_[a];
  const std::uint32_t into = component_[b];
  if (from != into) std::ranges::replace(component_, from, into);
}

std::vector<std::uint32_t> Traffic::around(const Scenario& scenario, std::span<const std::uint32_t> groups) const {
  if (!has_several_systems_) return {};
  Traffic all = *this;
  for (std::uint32_t caller = 0; caller < scenario.systems.size(); ++caller) {
    const SystemPlan& system = scenario.systems[caller];
    for (const std::string& called : reading::systems_called(system)) all.join(caller, group_of_system(scenario, called));
    for (const std::string& proxies : system.through) all.join(caller, group_of_system(scenario, proxies));
  }
  for (const std::uint32_t group : groups) all.join(group, groups.front());
  std::vector<std::uint32_t> out;
  for (std::uint32_t group = 0; group < all.component_.size(); ++group) {
    if (all.component_[group] == all.component_[groups.front()]) out.push_back(group);
  }
  return out;
}

}  // namespace sim::verdicts
