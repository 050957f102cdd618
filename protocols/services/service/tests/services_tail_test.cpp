// Endpoints, hedges, cancellation, shedding and discovery, and two incidents.
#include <algorithm>
#include <cmath>
#include <string>

#include "protocols/services/service/spec.hpp"
#include "protocols/services/service/tests/services_runs.hpp"
#include "protocols/services/service/tests/services_support.hpp"

namespace services_test {
namespace {

Config fixed_work(Duration time) {
  Config c;
  c.workers = 1000;
  c.service_time = time;
  c.service_distribution = ServiceTime::fixed;
  return c;
}

TEST_CASE("services: the calls of a step overlap, steps and repetitions in turn add up, and nobody waits for a one-way call") {
  Config front = fixed_work(1_ms);
  const sim::Ratio thrice{3 * sim::Ratio::kOne};
  front.endpoints.emplace_back().name = "page";
  front.endpoints[0].calls = {{.to = "back", .endpoint = "slow", .times = thrice, .step = 2},
                              {.to = "back", .endpoint = "quick", .times = thrice, .step = 1, .in_turn = true},
                              {.to = "back", .endpoint = "quick", .step = 1},
                              {.to = "back", .endpoint = "slow", .step = 3, .wait = false}};
  Config back = fixed_work(10_ms);
  back.endpoints.resize(2);
  back.endpoints[0].name = "quick";
  back.endpoints[1].name = "slow";
  back.endpoints[1].time = 100_ms;
  sim::World world = world_of({{"front", front}, {"back", back}}, {.operations = 1, .rate = {}}, 1, link_of({}));
  CHECK(total(run_until(world, 1_s), 1).arrived == 8);
  CHECK(sojourns(world) == std::vector<double>{0.131});
}

TEST_CASE("services: a spread has its percentiles") {
  const std::map<sim::Ratio, sim::Ratio> spread{
      {{}, {}}, {sim::Ratio::percent(90), sim::Ratio::one()}, {sim::Ratio::one(), sim::Ratio::percent(1100)}};
  sim::Rng rng(1, "spread", 0);
  std::vector<Duration> times(20'000);
  for (Duration& time : times) time = spread_time(rng, 10_ms, spread);
  std::sort(times.begin(), times.end());
  CHECK(std::abs(times[9'000].ns - 5'000'000) < 200'000);
  CHECK(std::abs(times[19'000].ns - 60'000'000) < 5'000'000);
}

TEST_CASE("services: a mistake in an endpoint is named with its place") {
  const auto error_of = [](const std::string& endpoints) {
    std::vector<sim::Error> errors;
    spec().info().make_node(*sim::parse_json("{\"endpoints\": " + endpoints + "}"), "", 1, "", errors);
    return errors.empty() ? std::string() : errors.front().what;
  };
  CHECK(error_of(R"([{"name": "a", "calls": [{"to": "b"}]}])").empty());
  CHECK(error_of(R"([{"name": "a", "calls": [{"too": "b"}]}])").starts_with("/0/calls: /0/too: unknown setting"));
  CHECK(error_of(R"([{"name": "a"}, {"name": "a"}])").starts_with("two endpoints"));
  CHECK(error_of(R"([{"name": "a", "spread": {"50%": 1}}])").ends_with("end at 100%"));
  // The loader refuses an endpoint that no version has. This one comes too late.
  const Ran run =
      ran("services/endpoints",
          {"systems.1.config.endpoints.0.name=got",
           R"(faults=[{"at": "5s", "upgrade": "catalogue", "step": "1s", "config": {"endpoints": [{"name": "get"}]}}])"});
  REQUIRE_FALSE(run.holds());
  CHECK(run.report.violation()->name == "catalogue.endpoints-exist");
}

TEST_CASE("services: a hedge after d costs P(X > d) more calls, and leaves P(X > t) P(X > t - d) (Dean and Barroso 2013)") {
  // Exponential times with a mean of 10 ms: 5 % take more than 30 ms. The 99th percentile falls from 46.05 to 38.03 ms.
  const std::vector<std::string> sets{
      "systems.0.config.fan_out=1", "systems.0.config.hedge_after=30ms", "systems.0.config.hedge_share=100%", "systems.1.config={}",
      "network.latency=0s",         "clients.0.interval=500us"};
  const Ran run = ran("services/hedged-requests", sets);
  CHECK(run.holds());
  CHECK(std::abs(run.report.clients.p99.ns - 38'030'000) < 1'000'000);
  CHECK(run.number("search.extra-calls") >= 5);
  CHECK(run.number("search.extra-calls") <= 6);
}

TEST_CASE("services: hedges hide the tail of a fan-out, and stay within their budget") {
  CHECK(ran("services/hedged-requests", {"systems.0.config.hedge_after=0s"}).report.clients.p99 > 500_ms);
  CHECK(ran("services/hedged-requests").report.clients.p99 < 50_ms);
  CHECK(ran("services/hedged-requests", {"systems.0.config.hedge_after=1ms"}).number("search.extra-calls") == 5);
}

TEST_CASE("services: cancellation reaches the end of a chain (Google SRE book, ch. 22)") {
  CHECK(ran("services/cancellation").holds());
  CHECK_FALSE(ran("services/cancellation", {"systems.0.config.cancellation=false"}).holds());
}

TEST_CASE("services: under overload the least important requests are shed (Google SRE book, ch. 21)") {
  const Ran run = ran("services/priority-shedding");
  const std::string shed = *run.measure("service.shed").text();
  CHECK(shed.ends_with("of priority 2"));
  CHECK(shed.find("of priority 0") == std::string::npos);
}

TEST_CASE("services: a dead server gets calls until its lease and its callers' caches are over") {
  // A third of 50 requests a second, for 2 to 4 s. Without a registry, for the 9 s of the crash.
  const std::uint64_t failed = ran("services/stale-discovery").report.clients.failed;
  CHECK(failed > 25);
  CHECK(failed < 80);
  CHECK(ran("services/stale-discovery", {"systems.0.config.registry=\"\""}).report.clients.failed > 120);
}

TEST_CASE("services: an incident needs its trigger and its cause") {
  for (const auto& [incident, no_trigger] : {std::pair("incidents/dns-out-of-memory", "systems.3.config.brownout_for=0s"),
                                             std::pair("incidents/membership-retries", "faults=[]")}) {
    CAPTURE(incident);
    CHECK_FALSE(ran(incident).holds());
    CHECK(ran(incident, {no_trigger}).holds());
    CHECK(ran(std::string(incident) + "-cured").holds());
  }
}

}  // namespace
}  // namespace services_test
