// Every run ends: a storm leaves it undecided, and traffic that is only large or long does not.
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tests/support/cave.hpp"
#include "tests/unit/scenario_support.hpp"

namespace {

using namespace toy;  // NOLINT(google-build-using-namespace)

const Registry& caves() {
  static const Registry registry = [] {
    Registry out;
    out.add(cave::spec());
    return out;
  }();
  return registry;
}

constexpr std::uint64_t kStormLimit = 10'000;

Scenario cave_with(const std::string& config, const std::vector<std::string>& sets = {}) {
  Value document = *parse_json(R"({"name": "cave", "duration": "3s", "storm_limit": 10000,
                                   "network": {"latency": {"uniform": ["1ms", "2ms"]}},
                                   "systems": [{"protocol": "cave", "nodes": 3, "config": )" +
                               config + "}]}");
  for (const std::string& set : sets) REQUIRE_FALSE(set_member(document, set));
  Loaded loaded = load_scenario(document, caves());
  if (!loaded.scenario) FAIL(loaded.errors.front().where << ": " << loaded.errors.front().what);
  return *std::move(loaded.scenario);
}

Report cave_report(const Scenario& scenario, std::uint64_t seed = 1, Run::Options options = {}) {
  Run run(scenario, seed, std::move(options));
  run.finish();
  return run.report();
}

std::string storm_in(const Report& report) {
  const ClaimReport* storm = report.stopped_by(verdicts::Limit::storm);
  return storm == nullptr ? "" : storm->message;
}

/// The slow judge: it steps the bare world, and only asks whether the messages under way pass any sensible number.
bool explodes(const Scenario& scenario, std::uint64_t seed) {
  Run run(scenario, seed);
  while (run.world().step(scenario.duration)) {
    if (run.world().pending() > 10 * kStormLimit) return true;
  }
  return false;
}

}  // namespace

TEST_CASE("messages that multiply end the run as undecided, with their type, senders and beginning", "[storm]") {
  const Report report = cave_report(cave_with(R"({"percent": 200})"));
  CHECK(report.verdict() == "undecided");
  CHECK(storm_in(report).starts_with("a storm of messages began at 1.01"));
  CHECK(storm_in(report).find("These multiply: Echo (100%, from n") != std::string::npos);
  CHECK(index(report.stopped_by(verdicts::Limit::storm)->event) == report.counters.events);
}

TEST_CASE("a storm is stopped whether it grows slowly or at once", "[storm]") {
  for (const char* config : {R"({"shouts": 0, "every": "1ms"})", R"({"percent": 103, "burst": 200})", R"({"percent": 5000})"}) {
    INFO(config);
    const Report report = cave_report(cave_with(config, {"duration=1h"}));
    CHECK_FALSE(storm_in(report).empty());
    CHECK(report.in_flight < 20 * kStormLimit);
  }
}

TEST_CASE("a storm that passes through timers is stopped", "[storm]") {
  const Report report = cave_report(cave_with(R"({"percent": 200, "lingers": true})"));
  CHECK(storm_in(report).starts_with("a storm of messages or timers began at 1.0"));
  CHECK(storm_in(report).find("Linger (") != std::string::npos);
}

TEST_CASE("a loop in which no time passes ends the run", "[storm]") {
  const Report timers = cave_report(cave_with(R"({"shouts": 0, "burst": 0})"));
  CHECK(storm_in(timers).starts_with("no time passes since 1s"));
  CHECK(storm_in(timers).find("These repeat: Shout (100%, from n1)") != std::string::npos);
  CHECK(storm_in(cave_report(cave_with(R"({"shouts": 0, "burst": 0, "every": "1ns"})"))).starts_with("hardly any time passes"));
  CHECK(storm_in(cave_report(cave_with("{}", {"network.latency=0s"}))).find("These repeat: Echo (100%") != std::string::npos);
}

TEST_CASE("a storm ends at the same event without claims, and in a copy", "[storm]") {
  const Scenario scenario = cave_with(R"({"percent": 150, "burst": 9})");
  const Report whole = cave_report(scenario);
  REQUIRE_FALSE(storm_in(whole).empty());
  CHECK(cave_report(scenario, 1, {.claims = false, .history = false}).digest == whole.digest);
  Run run(scenario, 1);
  while (run.world().counters().events < whole.counters.events / 2) run.step();
  Run copy = run;
  copy.finish();
  CHECK(copy.report().digest == whole.digest);
}

TEST_CASE("a higher limit lets a flood that ends by itself run to its end", "[storm]") {
  const char* flood = R"({"percent": 200, "hops": 18})";
  CHECK_FALSE(storm_in(cave_report(cave_with(flood))).empty());
  CHECK(cave_report(cave_with(flood, {"storm_limit=1000000"})).verdict() == "ok");
}

TEST_CASE("a run that is only large or long is no storm", "[storm]") {
  struct Case {
    const char* name;
    const char* config;
    std::vector<std::string> sets{};
  };
  const std::vector<Case> cases{
      {"one token for a long time", "{}", {"duration=300s"}},
      {"a wide window", R"({"burst": 3000})", {"duration=1200ms"}},
      {"a bulk transfer with answers", R"({"burst": 100000, "hops": 2})"},
      {"a bulk transfer at one instant", R"({"burst": 100000, "hops": 2})", {"network.latency=0s"}},
      {"a high rate of requests", R"({"shouts": 0, "every": "1ms", "burst": 400, "hops": 8})", {"duration=1100ms"}},
      {"a backlog that grows steadily", R"({"shouts": 0, "every": "1ms", "burst": 200, "hops": 1})", {"network.latency=1s"}},
      {"rounds of all with all", R"({"rounds": true})", {"systems.0.nodes=200", "duration=1012ms"}},
      {"many nodes at one instant", R"({"rounds": true})", {"systems.0.nodes=200", "duration=1006ms", "network.latency=1ms"}}};
  for (const Case& large : cases) {
    INFO(large.name);
    const Report report = cave_report(cave_with(large.config, large.sets));
    CHECK(report.counters.events > 10 * kStormLimit);
    CHECK(storm_in(report).empty());
  }
}

TEST_CASE("the judge of storms agrees with a run that has no limit", "[storm]") {
  Rng random(1);
  std::uint64_t storms = 0;
  constexpr std::uint64_t kCases = 60;
  for (std::uint64_t seed = 1; seed <= kCases; ++seed) {
    const std::uint64_t percent = random.below(2) == 0 ? 50 + random.below(45) : 110 + random.below(200);
    const std::string config =
        R"({"percent": )" + std::to_string(percent) + R"(, "burst": )" + std::to_string(1 + random.below(2000)) + "}";
    const Scenario scenario = cave_with(config, {"systems.0.nodes=" + std::to_string(2 + random.below(20)),
                                                 "network.loss=" + std::to_string(random.below(5)) + "%"});
    INFO(config << ", seed " << seed);
    const bool is_storm = !storm_in(cave_report(scenario, seed)).empty();
    CHECK(is_storm == explodes(scenario, seed));
    storms += is_storm ? 1 : 0;
  }
  CHECK(storms > kCases / 4);
  CHECK(storms < kCases * 3 / 4);
}

TEST_CASE("an interrupted run is undecided, and does not go on", "[storm]") {
  const Scenario scenario = cave_with("{}");
  Run run(scenario, 1);
  run.step();
  run.interrupt("SIGTERM stopped it");
  CHECK_FALSE(run.step());
  const Report report = run.report();
  CHECK(report.verdict() == "undecided");
  REQUIRE(report.stopped_by(verdicts::Limit::interrupted) != nullptr);
  CHECK(report.stopped_by(verdicts::Limit::interrupted)->message == "SIGTERM stopped it");
}
