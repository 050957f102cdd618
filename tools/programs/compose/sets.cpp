#include "tools/programs/compose/sets.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/tree.hpp"

namespace sim::servers::compose {

std::string setting(const Plan& plan, const PlannedService& service, const std::string& assignment) {
  return fmt::format("systems.{}.config.{}", &service - plan.services.data(), assignment);
}

std::vector<std::string> without_faults(const Plan& plan, std::vector<std::string> sets) {
  if (tree::has(plan.scenario, "nemesis")) sets.emplace_back("nemesis=none");
  // One full run shows a service that fails late by itself. A test keeps every run going for as long.
  if (tree::has(plan.scenario, "nemesis") && std::ranges::none_of(plan.services, &PlannedService::is_test))
    sets.emplace_back("ends_when_decided=false");
  for (const PlannedService& service : plan.services) {
    if (service.retries_only_after_faults) sets.push_back(setting(plan, service, "retry=false"));
  }
  return sets;
}

std::vector<std::string> fresh_disks(const Plan& plan) {
  std::vector<std::string> sets;
  for (const PlannedService& service : plan.services) {
    if (service.reuses_first_start) sets.push_back(setting(plan, service, "reuse=nothing"));
  }
  return sets;
}

}  // namespace sim::servers::compose
