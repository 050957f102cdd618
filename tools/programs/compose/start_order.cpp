#include "tools/programs/compose/start_order.hpp"

#include <algorithm>
#include <map>

#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/programs/compose/sets.hpp"

namespace sim::servers::compose {

namespace {

/// A job that ends at all ends so soon after its start.
constexpr Duration kJobTakes = 5_s;
/// In the run that shows whether a service has failed because it started too early.
constexpr Duration kLateStart = 20_s;

/// When all nodes of a system had first reached that state.
struct Milestones {
  std::optional<Time> ready{};
  std::optional<Time> listening{};
  std::optional<Time> finished{};
};
using Starts = std::map<std::string, Milestones>;  // by system

void note_states(const Run& run, Starts& starts) {
  const World& world = run.world();
  for (const SystemPlan& system : run.scenario().systems) {
    if (system.protocol->readiness == nullptr) continue;
    const check::Readiness state = system.protocol->readiness(world, world.directory().members(system.name));
    Milestones& milestones = starts[system.name];
    if (!milestones.ready && state != check::Readiness::not_ready) milestones.ready = world.now();
    if (!milestones.listening && state == check::Readiness::listening) milestones.listening = world.now();
    if (!milestones.finished && state == check::Readiness::finished) milestones.finished = world.now();
  }
}

}  // namespace

std::vector<std::string> started_too_late_for(const Plan& plan, const PlannedService& service, const ClaimReport& violation,
                                              cli::RunCall call, const Registry& registry) {
  if (service.is_test || plan.services.size() == 1 || violation.kind == "eventually") return {};
  const Time late = violation.at + kLateStart;
  const Time end = late + (violation.at - Time{}) + kJobTakes;
  call.sets.push_back(setting(plan, service, "start_at=" + to_text(late - Time{})));
  call.sets.emplace_back("ends_when_decided=false");
  const auto delayed = cli::open_scenario(call.path, call.sets, registry);
  if (!delayed || end > delayed->duration) return {};
  const cli::Waiting waiting("starting " + service.name + " later");
  Starts starts;
  Run run(*delayed, call.seed, {.only = violation.name});
  while (run.world().now() < end && run.step()) note_states(run, starts);
  if (run.violated() || !starts[service.system].ready) return {};
  std::vector<std::string> names;
  for (const PlannedService& other : plan.services) {
    const Milestones& milestones = starts[other.system];
    const std::optional<Time> usable = milestones.finished ? milestones.finished : milestones.listening;
    const bool may_be_needed = service.dependencies.empty() || service.dependencies.contains(other.name);
    if (may_be_needed && usable && *usable < late) names.push_back(other.name);
  }
  return names;
}

}  // namespace sim::servers::compose
