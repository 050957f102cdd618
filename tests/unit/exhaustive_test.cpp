// A claim that skips too much misses bugs, and nobody notices. So whole runs are compared with the same runs in which every claim
// looks at everything after every event.
#include <algorithm>
#include <filesystem>
#include <string>

#include "tests/unit/catalog_support.hpp"
#include "tests/unit/catch.hpp"
#include "tools/host/files/bundle.hpp"

namespace {

namespace fs = std::filesystem;

/// Requires the same results in both ways, and returns them.
sim::Report report_of_both(const sim::Scenario& scenario, std::uint64_t seed, const sim::Decisions& decisions = {}) {
  INFO(scenario.name << " seed " << seed);
  const auto report = [&](bool asks_all) {
    sim::Run run(scenario, seed, {.decisions = decisions, .asks_all = asks_all});
    run.finish();
    return run.report();
  };
  const sim::Report exhaustive = report(true);
  sim::Report usual = report(false);
  CHECK(usual.digest == exhaustive.digest);
  REQUIRE(usual.claims.size() == exhaustive.claims.size());
  for (std::size_t i = 0; i < usual.claims.size(); ++i) {
    INFO(usual.claims[i].name);
    CHECK(usual.claims[i].status == exhaustive.claims[i].status);
    CHECK(usual.claims[i].event == exhaustive.claims[i].event);
    CHECK(usual.claims[i].message == exhaustive.claims[i].message);
  }
  return usual;
}

/// "raft-votes-not-voters.json", and so on.
std::vector<std::string> files_of_mutants() {
  std::vector<std::string> names;
  for (const fs::directory_entry& entry : fs::directory_iterator(FAULTLINE_SOURCE_DIR "/scenarios/mutants"))
    names.push_back(entry.path().filename());
  REQUIRE_FALSE(names.empty());
  return names;
}

}  // namespace

TEST_CASE("each mutant has the same violation at the same event if claims skip nothing") {
  for (const std::string& name : files_of_mutants()) {
    INFO(name);
    const auto opened = sim::cli::open_bundle(FAULTLINE_SOURCE_DIR "/docs/museum/runs/" + name, catalog_support::registry());
    REQUIRE(opened);
    CHECK(report_of_both(opened->scenario, opened->bundle.seed, opened->decisions).verdict() == "violation");
  }
}

TEST_CASE("whole runs of each mutant have the same results if claims skip nothing", "[long]") {
  for (const std::string& name : files_of_mutants()) {
    sim::Scenario scenario = catalog_support::scenario("mutants/" + name);
    for (const std::uint64_t seed : {1U, 2U}) report_of_both(scenario, seed);
    scenario.checks.clear();  // also the claims that are not meant to find it
    report_of_both(scenario, 3);
  }
}

TEST_CASE("systems without a bug reach the same claims at the same events if claims skip nothing") {
  std::size_t systems = 0;
  for (const fs::directory_entry& folder : fs::directory_iterator(FAULTLINE_SOURCE_DIR "/scenarios")) {
    if (!fs::exists(folder.path() / "nemesis.json")) continue;
    const sim::Scenario scenario = catalog_support::scenario(folder.path().filename() / "nemesis.json");
    CHECK(report_of_both(scenario, 1).violation() == nullptr);
    ++systems;
  }
  CHECK(systems > 20);
}
