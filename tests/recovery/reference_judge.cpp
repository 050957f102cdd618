// The slow and obvious twin of the judges of liveness: does the system recover at all?
//
//   reference_judge SCENARIO.json SEED [TIME]
//
// It runs the seed without claims, and lets it go on without new faults for 20 s, then for five times as long, and so on. The
// system has recovered if one such period shows no defect. It shares no bound and no excuse with the product: only a node that is
// down, paused or cut off from all others owes nothing. With TIME, the faults of that moment stay for good.
//
// The exit code is 0 for recovered, 1 for stuck, 3 after too many events, and 4 if breakers open and close for ever, as under heavy
// loss. That is neither.
#include <algorithm>
#include <cstdint>
#include <fstream>
#include <iostream>
#include <iterator>
#include <map>
#include <string>
#include <vector>

#include "protocols/catalog.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/random.hpp"
#include "sim/scenario/run.hpp"
#include "tests/recovery/bare_state.hpp"

namespace {

using namespace sim::literals;
using tests::recovery::Breakers;
using tests::recovery::Defect;

enum Exit : std::uint8_t { recovered = 0, stuck = 1, bad_input = 2, too_many_events = 3, flapping = 4 };

constexpr std::uint64_t kMaxEvents = 20'000'000;
constexpr std::int64_t kSamples = 16;

bool is_spent(const sim::World& world) { return world.counters().events + world.pending() >= kMaxEvents; }

void go_on(sim::World& world, sim::Time until) {
  while (!is_spent(world) && world.step(until)) {
  }
}

/// At irregular times, so that no periodic state is always met in one phase.
std::vector<sim::World> sample(sim::World& world, sim::Duration period) {
  sim::Rng rng(world.seed(), "samples", 0);
  const sim::Duration part = period / kSamples;
  const sim::Time begin = world.now();
  std::vector<sim::World> out{world};
  for (std::int64_t i = 0; i < kSamples; ++i) {
    const sim::Duration offset{static_cast<std::int64_t>(rng.below(static_cast<std::uint64_t>(part.ns)))};
    go_on(world, begin + part * i + offset);
    out.push_back(world);
  }
  return out;
}

/// Does each kind of operation that clients have tried since then succeed sometimes?
Defect operations_succeed(const sim::check::History& history, sim::Time since) {
  std::map<std::string, bool> has_succeeded;
  for (const sim::check::Operation& operation : history.operations) {
    if (operation.return_time && *operation.return_time < since) continue;
    has_succeeded[operation.f] |= operation.outcome == sim::check::Outcome::ok;
  }
  for (const auto& [kind, succeeded] : has_succeeded) {
    if (!succeeded) return "no " + kind + " succeeds";
  }
  return {};
}

/// Convergence is owed once writes stop. Later writes could also hide a lost one.
sim::World without_clients(sim::World world) {
  if (const auto clients = world.directory().members("clients"); !clients.empty()) {
    sim::Fault pause;
    pause.kind = sim::FaultKind::pause;
    pause.target.nodes.assign(clients.begin(), clients.end());
    world.schedule(world.now(), pause);
    go_on(world, world.now());
  }
  world.freeze_faults();
  return world;
}

Defect defect_in(tests::recovery::Samples samples, const sim::Run& run, sim::World& at_rest, sim::Duration period) {
  const sim::Time middle = samples.front().now() + period / 2;
  if (Defect defect = tests::recovery::logs_are_applied(samples)) return defect;
  if (Defect defect = tests::recovery::sagas_end(samples)) return defect;
  if (Defect defect = tests::recovery::members_are_known(samples)) return defect;
  if (Defect defect = operations_succeed(run.history(), middle)) return defect;
  go_on(at_rest, middle);
  if (Defect defect = tests::recovery::replicas_are_equal(sample(at_rest, period / 2))) return defect;
  return tests::recovery::hints_are_delivered(at_rest);
}

Exit judge(const sim::Scenario& scenario, std::uint64_t seed, sim::Time frozen_from) {
  sim::Run run(scenario, seed, {.claims = false, .history = false});
  go_on(run.world(), std::min(frozen_from, scenario.duration));
  sim::World at_rest = without_clients(run.world());
  run.world().freeze_faults();
  Defect defect;
  Breakers breakers{};
  for (const sim::Duration period : {20_s, 100_s, 500_s}) {
    const std::vector<sim::World> samples = sample(run.world(), period);
    breakers = tests::recovery::state_of_breakers(samples);
    defect = breakers == Breakers::closed ? defect_in(samples, run, at_rest, period) : "a breaker is not closed";
    if (is_spent(run.world()) || is_spent(at_rest)) {
      std::cout << "too many events until " << to_text(run.world().now()) << '\n';
      return too_many_events;
    }
    if (!defect) {
      std::cout << "recovered by " << to_text(run.world().now()) << '\n';
      return recovered;
    }
  }
  if (breakers == Breakers::flapping) {
    std::cout << "a breaker opens and closes until " << to_text(run.world().now()) << '\n';
    return flapping;
  }
  std::cout << "stuck until " << to_text(run.world().now()) << ": " << *defect << '\n';
  return stuck;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  const auto frozen_after = sim::parse_duration(arguments.size() == 3 ? arguments[2] : "24h");
  if (arguments.size() < 2 || arguments.size() > 3 || !frozen_after) {
    std::cerr << "usage: reference_judge SCENARIO.json SEED [TIME]\n";
    return bad_input;
  }
  std::ifstream file(arguments[0]);
  const auto document = sim::parse_json(std::string(std::istreambuf_iterator<char>(file), {}));
  if (!document) {
    std::cerr << arguments[0] << " has no JSON\n";
    return bad_input;
  }
  sim::Registry registry;
  protocols::add_all(registry);
  const sim::Loaded loaded = sim::load_scenario(*document, registry);
  for (const sim::Error& error : loaded.errors) std::cerr << error.where << ": " << error.what << '\n';
  if (!loaded.scenario) return bad_input;
  return judge(*loaded.scenario, std::stoull(arguments[1]), sim::Time{} + *frozen_after);
}
