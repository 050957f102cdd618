#include "tools/programs/compose/start_order.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include "sim/core/tree.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/programs/compose/sets.hpp"

namespace sim::servers::compose {

namespace {

/// Beyond the start period. Docker's default health check gives up after 90 s.
constexpr Duration kMaxStartTime = 120_s;
// From the time at which all services are ready: one that ends so soon is a job, and one that listens so soon is a server.
constexpr Duration kJobTakes = 5_s;
constexpr Duration kListenTakes = 15_s;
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

Time last_ready(const Starts& starts) {
  Time last{};
  for (const auto& [system, milestones] : starts) last = std::max(last, milestones.ready.value_or(Time{}));
  return last;
}

bool has_settled(const Plan& plan, Starts& starts, Time now) {
  const Duration waited = now - last_ready(starts);
  return std::ranges::all_of(plan.services, [&](const PlannedService& service) {
    const Milestones& milestones = starts[service.system];
    if (service.is_test || milestones.finished || milestones.listening) return true;
    return milestones.ready && (!service.has_image || waited > (service.exposes_ports ? kListenTakes : kJobTakes));
  });
}

Observed observed_in(const Plan& plan, Starts& starts) {
  Observed out;
  const Time ready = last_ready(starts);
  for (const PlannedService& service : plan.services) {
    const Milestones& milestones = starts[service.system];
    Time settled = ready;
    if (service.has_image && milestones.finished && *milestones.finished <= ready + kJobTakes) {
      out.finished.insert(service.name);
      settled = *milestones.finished;
    } else if (service.has_image && milestones.listening && !milestones.finished) {
      out.listening.insert(service.name);
      settled = *milestones.listening;
    }
    out.start = std::max(out.start, settled - Time{});
  }
  return out;
}

}  // namespace

std::optional<Observed> observe_start(const Plan& plan, const cli::SweepOptions& sweep, std::uint64_t seed,
                                      const Registry& registry) {
  if (!cli::make_folder(sweep.out)) return std::nullopt;
  const Duration patience = *parse_duration(tree::text(plan.scenario, "nemesis/at")) + kMaxStartTime;
  Value document = plan.scenario;
  for (const char* key : {"clients", "within", "promises"}) tree::erase(document, key);
  tree::put(document, "duration", to_text(patience));
  tree::put(document, "quiet", "0s");
  std::vector<std::string> sets;
  std::ranges::copy_if(sweep.sets, std::back_inserter(sets), [](const std::string& set) { return set.starts_with("systems."); });
  for (const PlannedService& service : plan.services) {
    if (service.is_test) sets.push_back(setting(plan, service, "start_at=" + to_text(patience)));
  }
  const auto scenario = cli::open_scenario(sweep.out + "/scenario.json", document.to_json(), without_faults(plan, sets), registry);
  if (!scenario) return std::nullopt;
  const cli::Waiting waiting("starting the services");
  Starts starts;
  Run run(*scenario, seed);
  while (!has_settled(plan, starts, run.world().now()) && run.step()) note_states(run, starts);
  return observed_in(plan, starts);
}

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
