#include "sim/scenario/final_reads.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/scenario/fault_classes.hpp"
#include "sim/scenario/tolerated_mix.hpp"

namespace sim::reading {

namespace {

bool can_read(const ClientPlan& group) {
  constexpr auto kWithoutReads = std::to_array<std::string_view>({"unique-ids", "script", "http", "test-commands"});
  return group.protocol->traits.has_real_files && !group.workload.has_steps() &&
         std::ranges::count(kWithoutReads, group.kind->name) == 0;
}

}  // namespace

std::vector<NodeId> final_readers(const Scenario& scenario) {
  std::vector<NodeId> readers;
  for (const SystemPlan& system : scenario.systems) {
    const auto reads_it = [&](const ClientPlan& group) { return group.workload.target == system.name && can_read(group); };
    const auto group = std::ranges::find_if(scenario.clients, reads_it);
    if (group != scenario.clients.end()) readers.push_back(group->members.front());
  }
  return readers;
}

std::map<std::string, std::string> replaced_roles(const Scenario& scenario) {
  std::map<std::string, std::string> roles;
  if (!FaultSelection::in(scenario.source).allows({check::FaultClass::partition})) return roles;
  for (const SystemPlan& system : scenario.systems) {
    const bool has_leader = std::ranges::count(roles_of_servers(system.config), "leader") > 0;
    if (system.members.size() >= (has_leader ? 2 : 3)) roles[system.name] = has_leader ? "leader" : Target::kBusiest;
  }
  return roles;
}

void read_final_reads(Scenario& scenario, Errors& errors) {
  const Value* stated = scenario.source.find("final_reads");
  if (stated == nullptr) {
    scenario.final_reads = errors.empty() && scenario.faults_stop < scenario.duration && !final_readers(scenario).empty();
    return;
  }
  const auto report = [&](std::string what) { errors.push_back({"/final_reads", std::move(what)}); };
  if (std::string problem = check::detail::read(scenario.final_reads, *stated); !problem.empty()) return report(std::move(problem));
  if (scenario.final_reads && errors.empty() && final_readers(scenario).empty())
    report("it needs clients of real servers whose workload has reads, and no steps");
}

}  // namespace sim::reading
