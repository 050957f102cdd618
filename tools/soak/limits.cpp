#include "tools/soak/limits.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

#include "sim/scenario/client_requests.hpp"
#include "sim/scenario/step_results.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"

namespace sim::cli {

namespace {

// Twice the size or half the speed may take twice as long, and where each node talks to each, four times.
constexpr std::int64_t kSlower = 4;
// The variation has at most doubled the load. A quarter of it is half of what the scenario was written for.
constexpr std::int64_t kLighter = 4;

Duration bound_of(const Scenario& scenario, const std::string& claim) {
  Duration usual = kProgressWithin;
  for (const auto& [name, info] : scenario.claims()) {
    if (name == claim) usual = info->within;
  }
  return scenario.bound_of(claim, usual);
}

/// Whether a claim about liveness holds in the same run, if it gets more time.
bool holds_later(const Scenario& varied, std::uint64_t seed, const std::string& claim) {
  Scenario longer = varied;
  const Duration bound = std::min(bound_of(varied, claim), Duration::longest() / kSlower);
  longer.within[claim] = bound * kSlower;
  longer.duration = longer.duration + bound * (kSlower - 1);
  Run run(longer, seed, {.history = false, .only = claim});
  run.finish();
  const Report report = run.report();
  return std::any_of(report.claims.begin(), report.claims.end(),
                     [&](const ClaimReport& one) { return one.name == claim && one.status == ClaimStatus::holds; });
}

/// Of the requests that end in the quiet time, the percentage without success.
std::uint64_t percent_failed(const Scenario& scenario, std::uint64_t seed) {
  Run run(scenario, seed, {.claims = false, .history = false});
  run.finish();
  std::uint64_t ended = 0;
  std::uint64_t failed = 0;
  for (const ClientRequest& request : client_requests(run.world())) {
    if (!request.outcome || request.ended < run.quiet_from()) continue;
    ++ended;
    if (!request.succeeded()) ++failed;
  }
  return ended == 0 ? 0 : failed * 100 / ended;
}

/// Whether requests still fail when the faults have stopped, because there are too many of them.
bool is_overloaded(const Scenario& varied, std::uint64_t seed) {
  constexpr std::uint64_t kMany = 10;  // per cent
  if (varied.clients.empty()) return false;
  const std::uint64_t failed = percent_failed(varied, seed);
  if (failed < kMany) return false;
  Scenario lighter = varied;
  for (ClientPlan& group : lighter.clients) {
    group.workload.think = group.workload.think * kLighter;
    group.workload.interval = group.workload.interval * kLighter;
  }
  return percent_failed(lighter, seed) * 2 < failed;
}

bool violates(const Scenario& scenario, std::uint64_t seed, const std::string& claim) {
  Run run(scenario, seed, {.only = claim});
  run.finish();
  return run.report().violation() != nullptr;
}

/// A bug needs much luck with the order of events. Numbers that do not fit each other need little.
bool follows_from_variation(const Scenario& original, const Scenario& varied, std::uint64_t seed, const std::string& claim) {
  constexpr std::uint64_t kSeeds = 32;
  constexpr std::uint64_t kEnough = 4;
  std::uint64_t violated = 1;  // the seed itself
  for (std::uint64_t i = 1; i < kSeeds && violated < kEnough; ++i) {
    if (!violates(varied, seed + i, claim)) continue;
    if (violates(original, seed + i, claim)) return false;
    ++violated;
  }
  return violated == kEnough;
}

/// Whether the varied system stalls often, and only under faults: it has too few copies for them, or needs too many.
bool tolerates_fewer_faults(const Scenario& original, const Scenario& varied, std::uint64_t seed, const std::string& claim) {
  Scenario calm = varied;
  calm.plan = {};
  return !violates(calm, seed, claim) && follows_from_variation(original, varied, seed, claim);
}

/// How many ranges of a setting NAME_min and a setting NAME_max have only one value.
std::size_t closed_ranges(const Scenario& scenario) {
  constexpr std::string_view kMin = "_min";
  std::size_t count = 0;
  for (const SystemPlan& system : scenario.systems) {
    if (system.config.map() == nullptr) continue;
    for (const auto& [name, least] : *system.config.map()) {
      if (!name.ends_with(kMin)) continue;
      const Value* most = system.config.find(name.substr(0, name.size() - kMin.size()) + "_max");
      if (most != nullptr && most->to_json() == least.to_json()) ++count;
    }
  }
  return count;
}

/// The name of a claim by its protocol, also if the scenario has it by its system.
std::string name_by_protocol(const Scenario& scenario, const std::string& claim) {
  const std::string own = claim.substr(claim.rfind('.') + 1);
  for (const SystemPlan& system : scenario.systems) {
    if (scenario.claim_name(system, own) == claim) return system.protocol->name + "." + own;
  }
  return claim;
}

}  // namespace

void PromiseLimits::learn_from(const Scenario& scenario) {
  const auto in_system = [](const SystemPlan& system) { return !system.mutant.empty(); };
  const auto in_version = [](const VersionPlan& version) { return version.mutant && !version.mutant->empty(); };
  // This claim itself must tell what the numbers allow.
  if (!scenario.expect || scenario.expect == "clients.progress") return;
  if (std::any_of(scenario.systems.begin(), scenario.systems.end(), in_system)) return;
  if (std::any_of(scenario.versions.begin(), scenario.versions.end(), in_version)) return;
  breakable_.insert(name_by_protocol(scenario, *scenario.expect));
}

void PromiseLimits::learn_from_stock(const Registry& registry) {
  for (const std::string& name : stock_scenarios()) {
    if (name.starts_with("mutants/")) continue;
    const std::string path = stock_folder() + "/" + name + ".json";
    const auto text = read_file(path);
    if (!text || text->find("violation of") == std::string::npos) continue;
    // One that this program cannot load has none of the claims that it checks.
    const Loaded loaded = load_scenario(scenario_document(path, *text, {}, registry).scenario, registry);
    if (loaded.scenario) learn_from(*loaded.scenario);
  }
}

std::string PromiseLimits::passed(const Scenario& original, const Variation& variation, const Scenario& varied, std::uint64_t seed,
                                  const ClaimReport& violation) const {
  // Expected results are written for one set of times and sizes.
  if (violation.name == kStepsClaim && !violates(original, seed, violation.name)) return "settings";
  if (variation.easier || violates(original, seed, violation.name)) return {};
  if (violation.kind == "eventually") {
    if (is_overloaded(varied, seed)) return "overload";
    if (holds_later(varied, seed, violation.name)) return "slower";
    if (variation.set.starts_with("systems.") && tolerates_fewer_faults(original, varied, seed, violation.name)) return "faults";
  }
  // Protocols break ties by random timeouts. Without a range to draw from, Raft's votes are split for ever.
  const bool loses_chance = closed_ranges(varied) > closed_ranges(original);
  const bool breakable = loses_chance || breakable_.contains(name_by_protocol(varied, violation.name));
  return breakable && follows_from_variation(original, varied, seed, violation.name) ? "settings" : "";
}

}  // namespace sim::cli
