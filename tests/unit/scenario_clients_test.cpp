// Clients that come, leave and change their rate during a run.
#include <algorithm>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tests/unit/scenario_support.hpp"

namespace {

using namespace toy;  // NOLINT(google-build-using-namespace)

/// The times at which the clients of a run began their operations.
std::vector<Time> requests(const std::vector<std::string>& sets) {
  const Scenario s = scenario(sets);
  Run run(s, 1);
  run.finish();
  std::vector<Time> out;
  const auto& seen = run.world().observations();
  for (std::uint64_t i = seen.first(); i <= seen.last(); ++i) {
    if (seen.at(i).what.as<check::Invoked>() != nullptr) out.push_back(seen.at(i).at);
  }
  return out;
}

auto between(const std::vector<Time>& all, Duration from, Duration to) {
  return std::count_if(all.begin(), all.end(), [&](Time t) { return t >= at(from) && t < at(to); });
}

ClaimStatus progress(const std::vector<std::string>& sets) {
  const Scenario s = scenario(sets);
  Run run(s, 1);
  run.finish();
  for (const ClaimReport& claim : run.report().claims) {
    if (claim.name == "clients.progress") return claim.status;
  }
  return ClaimStatus::undecided;
}

}  // namespace

TEST_CASE("clients ask from the time at which they come until they leave", "[scenario]") {
  for (const char* loop : {"clients.0.think=10ms", "clients.0.think=0s", "clients.0.interval=10ms"}) {
    CAPTURE(loop);
    const std::vector<Time> all = requests({loop, "clients.0.from=5s", "clients.0.until=8s"});
    CHECK(all.size() > 100);
    CHECK(between(all, 5_s, 8_s) == static_cast<std::ptrdiff_t>(all.size()));
  }
}

TEST_CASE("clients that restart keep to their times", "[scenario]") {
  const std::vector<Time> all = requests({"clients.0.from=5s", "clients.0.until=8s",
                                          R"(faults=[{"at":"1s","for":"1s","kill":"c1"},{"at":"7s","for":"3s","kill":"c2"}])"});
  CHECK(between(all, 5_s, 8_s) == static_cast<std::ptrdiff_t>(all.size()));
}

TEST_CASE("a rate makes clients ask more often, less often or not at all", "[scenario]") {
  for (const char* loop : {"clients.0.think=200ms", "clients.0.interval=200ms"}) {
    CAPTURE(loop);
    const std::vector<Time> all = requests({loop, R"(clients.0.rate={"5s": 10, "10s": 0, "15s": "50%"})"});
    const auto usual = between(all, 0_s, 5_s);
    CHECK(usual > 30);
    CHECK(between(all, 5_s, 10_s) > 5 * usual);
    CHECK(between(all, 10_s, 15_s) == 0);
    CHECK(between(all, 15_s, 20_s) > 5);
    CHECK(between(all, 15_s, 20_s) < usual);
  }
}

TEST_CASE("a wait goes on at the new rate when the rate changes", "[scenario]") {
  check::Workload w;
  w.rate = {{10_s, Ratio::percent(1000)}, {11_s, {}}, {20_s, Ratio::percent(50)}};
  CHECK(w.wait(at(1_s), 2_s) == 2_s);
  CHECK(w.wait(at(9_s), 2_s) == 1_s + 100_ms);  // half of it at the usual rate, half ten times as fast
  CHECK(w.wait(at(10_s), 12_s) == 10_s + 4_s);  // ten of the twelve in one second, then nothing until 20s
  CHECK(w.wait(at(12_s), {}) == 8_s);           // at rate 0 there are no requests, not even at once
  w.until = 21_s;
  CHECK(w.wait(at(20_s), 500_ms) == std::nullopt);  // it would ask at 21s
  CHECK(w.wait(at(20_s), 499_ms) == 998_ms);
  w.rate[20_s] = {};
  CHECK(w.wait(at(12_s), 1_ms) == std::nullopt);
}

TEST_CASE("a client that has left, or is silent, is owed no progress", "[scenario]") {
  const std::string deaf = "systems.0.mutant=deaf";  // faults stop at 15s
  CHECK(progress({deaf}) == ClaimStatus::violated);
  CHECK(progress({deaf, "clients.0.until=16s"}) == ClaimStatus::not_judged);
  CHECK(progress({deaf, "clients.0.until=10s"}) == ClaimStatus::not_judged);
  CHECK(progress({deaf, "clients.0.from=16s"}) == ClaimStatus::violated);  // after the end of the run
  CHECK(progress({deaf, R"(clients.0.rate={"16s": 0})"}) == ClaimStatus::not_judged);
  // The client that stays gets answers, so it does not matter that the other never did.
  CHECK(progress({"systems.0.mutant=deaf-to-one", R"(clients=[{"think":"10ms"},{"think":"10ms","until":"16s"}])"}) ==
        ClaimStatus::holds);
}
