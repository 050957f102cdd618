// Figures of others: the vectors of Knative's autoscaler, Lambda's documented limits, and closed forms of queueing theory.
#include <cmath>
#include <map>

#include "protocols/platform/serverless/node.hpp"
#include "protocols/platform/serverless/spec.hpp"
#include "sim/core/random.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catalog_support.hpp"

namespace {

using namespace protocols::serverless;  // NOLINT(google-build-using-namespace)
using sim::Ratio;

Ratio load(std::uint64_t n) { return {n * Ratio::kOne}; }

Config target_of(std::uint64_t n) { return {.platform = Platform::knative, .target = load(n), .target_utilization = Ratio::one()}; }

/// The decision after one sample.
Decision first_decision(const Config& config, std::uint64_t sample, std::uint32_t ready) {
  Autoscaler autoscaler = Autoscaler::of(config);
  autoscaler.record(1, load(sample));
  return autoscaler.decide(config, 1, ready).value();
}

/// A finished run on a network without delay, in which no claim is violated.
struct Played {
  Played(const std::string& config, const std::string& clients, const std::string& duration, const std::string& more = "") {
    const auto document =
        sim::parse_json(R"({"name": "test", "network": {"latency": "1us"}, "quiet": "0s", "duration": ")" + duration +
                        R"(", "systems": [{"protocol": "serverless", "nodes": 2, "fsync": "1us", "config": {)" + config +
                        R"(}}], "clients": [)" + clients + "]" + more + "}");
    REQUIRE(document.ok());
    const sim::Loaded loaded = sim::load_scenario(*document, catalog_support::registry());
    for (const sim::Error& error : loaded.errors) FAIL(error.where << ": " << error.what);
    sim::Run run(*loaded.scenario, 1, {.measures = true});
    while (run.step()) {
      for (const sim::Payload& told : run.world().told()) {
        if (const auto* it = told.as<Ended>()) ended.push_back(*it);
        if (told.as<Began>() != nullptr) began.push_back(run.world().now().ns / 1'000'000);
        if (told.as<Restarted>() != nullptr) size = 0;
        if (const auto* it = told.as<Counted>()) sizes[run.world().now().ns / 1'000'000] = size += it->adds() ? 1 : -1;
      }
    }
    const sim::Report report = run.report();
    if (report.violation() != nullptr) FAIL(report.violation()->message);
    for (const sim::MeasureReport& measure : run.measures())
      measures[measure.name.substr(measure.name.find('.') + 1)] = measure.value;
  }

  std::int64_t count(Status status) const {
    return std::count_if(ended.begin(), ended.end(), [&](const Ended& e) { return e.status == status; });
  }
  double share(std::int64_t n) const { return static_cast<double>(n) / static_cast<double>(ended.size()); }
  std::int64_t number(const std::string& name) const { return *measures.at(name).integer(); }
  std::string text(const std::string& name) const { return *measures.at(name).text(); }
  std::int64_t size_at(sim::Duration time) const { return std::prev(sizes.upper_bound(time.ns / 1'000'000))->second; }

  std::vector<Ended> ended;
  std::vector<std::int64_t> began;                      // in ms
  std::map<std::int64_t, std::int64_t> sizes{{-1, 0}};  // by ms
  std::int64_t size = 0;
  std::map<std::string, sim::Value> measures;
};

/// Clients with so many requests at each of these times.
std::string bursts(const std::vector<std::pair<std::string, int>>& all, const std::string& more = "") {
  std::string times;
  for (const auto& [time, n] : all) {
    for (int i = 0; i < n; ++i) times.append(times.empty() ? "\"" : ",\"").append(time).append("\"");
  }
  return R"({"in_flight": 9999, "give_up_after": "1h", "arrivals": {"times": [)" + times + "]}" + more + "}";
}

}  // namespace

// ---- knative/serving, pkg/autoscaler/scaling/autoscaler.go -----------------------------------------------------------

TEST_CASE("the autoscaler divides the load by the target") {
  CHECK(first_decision(target_of(10), 50, 5).desired == 5);
  CHECK(first_decision(target_of(10), 100, 6).desired == 10);
  CHECK(Config{.container_concurrency = 12, .target_utilization = Ratio::percent(75)}.pod_target() == load(9));
  CHECK(Config{}.pod_target() == load(70));
  CHECK(Config{.metric = Metric::rps}.pod_target() == load(140));
  CHECK(Config{.container_concurrency = 10, .target = load(50)}.pod_target() == load(7));
}

TEST_CASE("one decision at most halves the pods, and multiplies them by at most the rate") {
  CHECK(first_decision(target_of(10), 0, 9).desired == 4);
  CHECK(first_decision(target_of(10), 0, 1).desired == 0);
  CHECK(first_decision(target_of(1), 5000, 0).desired == 1000);
  CHECK_FALSE(Autoscaler::of(target_of(10)).decide(target_of(10), 1, 1).has_value());
}

TEST_CASE("a panic begins at twice the ready pods, and ends a stable window after its last cause") {
  const Config config = target_of(10);
  Autoscaler autoscaler = Autoscaler::of(config);
  std::uint32_t ready = 5;
  std::map<std::int64_t, std::uint32_t> sizes;
  for (std::int64_t second = 1; second <= 140; ++second) {
    autoscaler.record(second, load(second <= 60 ? 50 : second <= 66 ? 100 : 10));
    if (second % 2 == 0) sizes[second] = ready = autoscaler.decide(config, second, ready).value().desired;
  }
  CHECK(sizes[64] == 6);  // the short window asks for 9, which is less than twice 6 or 5
  CHECK(sizes[66] == 6);

  Autoscaler sudden = Autoscaler::of(config);
  sudden.record(1, load(100));
  CHECK(sudden.decide(config, 1, 5).value().desired == 10);
  for (std::int64_t second = 2; second <= 61; ++second) {
    sudden.record(second, load(10));
    CHECK(sudden.decide(config, second, 10).value().desired == 10);
  }
  sudden.record(62, load(10));
  CHECK(sudden.decide(config, 62, 10).value().desired == 5);
}

TEST_CASE("the activator stays in the path until the pods have room for a burst") {
  const Config config{.platform = Platform::knative};
  CHECK(first_decision(config, 89, 3).spare);  // 300 - 211 - 89
  CHECK_FALSE(first_decision(config, 90, 3).spare);
  CHECK(first_decision({.target_burst_capacity = 0}, 900, 1).spare);
  CHECK_FALSE(first_decision({.target_burst_capacity = -1}, 0, 99).spare);
}

TEST_CASE("a scale-down delay of 5 min keeps 4 pods from 0:02 until 5:02") {
  Config config = target_of(10);
  config.scale_down_delay = 300_s;
  config.stable_window = 1_s;
  config.panic_threshold = Ratio::percent(1000);
  Autoscaler autoscaler = Autoscaler::of(config);
  for (std::int64_t second = 2; second <= 302; second += 2) {
    autoscaler.record(second, load(second == 2 ? 40 : 0));
    CHECK(autoscaler.decide(config, second, 1).value().desired == (second <= 300 ? 4 : 0));
  }
}

TEST_CASE("a window agrees with a list of all samples") {
  sim::Rng rng(1, "window", 0);
  for (std::int64_t size = 1; size <= 12; ++size) {
    Window window = Window::of(1_s * size);
    std::map<std::int64_t, std::uint64_t> samples;
    std::int64_t first = 0;
    for (std::int64_t now = 0; now < 2000; now += static_cast<std::int64_t>(rng.below(rng.below(5) == 0 ? 15 : 3))) {
      if (samples.empty() || rng.below(3) != 0) {
        if (samples.empty() || now - samples.rbegin()->first >= size) first = now;
        const std::uint64_t sample = rng.below(1000);
        samples[now] += sample;
        window.record(now, {sample});
      }
      std::uint64_t sum = 0;
      std::uint64_t seconds = 0;
      for (std::int64_t s = std::max(first, now - size + 1); s <= samples.rbegin()->first; ++s, ++seconds)
        sum += samples.contains(s) ? samples[s] : 0;
      REQUIRE(window.average(now) == (seconds == 0 ? std::nullopt : std::optional(Ratio{sum / seconds})));
    }
  }
}

TEST_CASE("50 clients at a target of 10 get 5 pods, which go a stable window after them") {
  const Played run(R"("platform": "knative", "target": 10, "target_utilization": "100%", "duration": "1s")",
                   R"({"count": 50, "until": "100s", "give_up_after": "10s"})", "200s");
  CHECK(run.size_at(99_s) == 5);
  CHECK(run.size_at(158_s) == 1);
  CHECK(run.size_at(164_s) == 0);
}

TEST_CASE("without spare capacity, the last pod stays for the grace period") {
  const Played run(R"("platform": "knative", "target_burst_capacity": 0)", bursts({{"150s", 1}}), "160s");
  CHECK(run.size_at(89_s) == 1);
  CHECK(run.size_at(93_s) == 0);
  CHECK(run.text("cold-starts") == "100%, median wait 500ms");
}

TEST_CASE("an autoscaler that restarts keeps its pods for a stable window") {
  const Played run(R"("platform": "knative", "target": 1, "target_utilization": "100%", "duration": "1s")",
                   R"({"count": 4, "until": "20s", "give_up_after": "3s"})", "130s",
                   R"(, "faults": [{"at": "20s", "for": "1s", "kill": {"role": "front"}}])");
  CHECK(run.size_at(19_s) >= 4);
  CHECK(run.size_at(80_s) == run.size_at(19_s));
  CHECK(run.size_at(129_s) == 0);
}

// ---- the AWS Lambda Developer Guide ----------------------------------------------------------------------------------

TEST_CASE("an event that always fails runs at 0, 1 and 3 min, and is then a dead letter") {
  const Played run(R"("failures": "100%", "duration": "0s", "cold_start": "0s", "init": "0s")",
                   bursts({{"0s", 1}}, R"(, "workload": "events")"), "600s");
  CHECK(run.began == std::vector<std::int64_t>{0, 60'000, 180'000});
  CHECK(run.text("events") == "3 runs, 1 dead letters after their attempts");
}

TEST_CASE("a throttled event is tried from 1 s to 5 min apart, for 6 h") {
  const Played run(R"("account_concurrency": 0)", bursts({{"0s", 1}}, R"(, "workload": "events")"), "7h");
  CHECK(run.count(Status::throttled) == 10 + (21'600 - 511) / 300);  // 1 + 2 + ... + 256 s are 511 s
  CHECK(run.text("events") == "1 dead letters by age");
}

TEST_CASE("a function gains 1,000 instances in 10 s, and saves up no more") {
  const Played run(R"("account_concurrency": 9000, "duration": "100s", "timeout": "200s")",
                   bursts({{"30s", 1500}, {"35.001s", 1500}}), "140s");
  CHECK(run.size_at(31_s) == 1000);
  CHECK(run.size_at(36_s) == 1500);
  CHECK(run.count(Status::throttled) == 1500);
}

TEST_CASE("reserved concurrency is a floor and a cap") {
  const Played run(R"("account_concurrency": 110, "functions": ["greedy", "kept reserved_concurrency=10"])",
                   bursts({{"1s", 200}}, R"(, "keys": 1)") + "," + bursts({{"1.01s", 20}}, R"(, "keys": 1, "key_offset": 1)"),
                   "5s");
  std::map<std::uint32_t, int> served;
  for (const Ended& ended : run.ended) served[ended.function] += ended.status == Status::ok ? 1 : 0;
  CHECK(served == std::map<std::uint32_t, int>{{0, 100}, {1, 10}});
}

TEST_CASE("provisioned instances are warm, and the rest spills over") {
  const Played run(R"("provisioned_concurrency": 3, "keep_alive": "5s")", bursts({{"2s", 5}}), "20s");
  CHECK(run.number("cold-count") == 2);
  CHECK(run.size_at(19_s) == 3);
}

TEST_CASE("init and handler are billed by the millisecond") {
  const Played run(R"("memory": 1024, "duration": "99.2ms", "prices": {"function-time": 3600, "invocations": 1000})",
                   bursts({{"1s", 1}, {"3s", 1}}), "5s");
  CHECK(run.text("cost") == "0.502000");  // 400 ms and 100 ms at 1 a second, and two requests
}

TEST_CASE("an init of more than 10 s is done again, under the timeout") {
  const Played slow(R"("init": "12s", "timeout": "15s")", bursts({{"0s", 1}}), "30s");
  CHECK(slow.count(Status::ok) == 1);
  CHECK(slow.text("cold-starts") == "100%, median wait 22.2s");
  CHECK(Played(R"("init": "12s")", bursts({{"0s", 1}}), "30s").count(Status::timeout) == 1);
}

// ---- closed forms. Margins are three standard deviations or more -------------------------------------------------------

TEST_CASE("the share of cold starts is e^(-rate * keep_alive)") {
  for (const int tenths : {5, 10, 20}) {
    const Played run(
        R"("duration": "10us", "cold_start": "10us", "init": "0s", "keep_alive": ")" + std::to_string(tenths * 100) + "ms\"",
        R"({"workload": "load", "interval": "1s"})", "20000s");
    CHECK(std::abs(run.share(run.number("cold-count")) - std::exp(-tenths / 10.0)) < 0.011);
  }
}

TEST_CASE("reserved concurrency throttles as Erlang B says, with any distribution of durations") {
  double blocked = 1;
  for (int servers = 1; servers <= 10; ++servers) blocked = 8 * blocked / (servers + 8 * blocked);
  for (const std::string distribution : {"constant", "exponential"}) {
    const Played run(R"("reserved_concurrency": 10, "duration": "80ms", "duration_distribution": ")" + distribution + "\"",
                     R"({"workload": "load", "interval": "10ms", "in_flight": 99})", "600s");
    CHECK(std::abs(run.share(run.count(Status::throttled)) - blocked) < 0.01);
  }
}

TEST_CASE("busy instances have a Poisson distribution, and provisioned ones overflow as Erlang B says") {
  double overflow = 1;
  for (int servers = 1; servers <= 7; ++servers) overflow = 5 * overflow / (servers + 5 * overflow);
  // At 10 requests a second, their limit of 70 a second plays no part.
  const Played run(R"("provisioned_concurrency": 7, "duration": "500ms", "keep_alive": "0s", "cold_start": "0s", "init": "0s")",
                   R"({"workload": "load", "interval": "100ms", "in_flight": 99})", "4000s");
  CHECK(std::abs(run.share(run.number("cold-count")) - overflow) < 0.01);
  std::int64_t above = 0;
  const Played free(R"("duration": "50ms", "keep_alive": "0s", "cold_start": "0s", "init": "0s")",
                    R"({"workload": "load", "interval": "10ms", "in_flight": 99})", "400s");
  for (std::int64_t look = 1; look <= 7000; ++look) above += free.size_at(55_ms * look) > 7 ? 1 : 0;
  double tail = 1;
  for (int n = 0; n <= 7; ++n) tail -= std::exp(-5.0) * std::pow(5.0, n) / std::tgamma(n + 1);
  CHECK(std::abs(static_cast<double>(above) / 7000 - tail) < 0.013);
}

// ---- recorded arrivals -----------------------------------------------------------------------------------------------

TEST_CASE("requests begin at their recorded times, but not those of a client that is down") {
  const Played run(R"("cold_start": "0s", "init": "0s")",
                   bursts({{"4s", 1}, {"1s", 2}, {"2.5s", 1}, {"6s", 1}}, R"(, "from": "1s", "until": "7s")"), "9s",
                   R"(, "faults": [{"at": "3s", "for": "1s", "kill": "c1"}])");
  CHECK(run.began == std::vector<std::int64_t>{2000, 2000, 5000});
}

TEST_CASE("a client that does not replay arrivals refuses them") {
  sim::check::SystemInfo info = spec();
  info.workloads.front().replays = false;
  sim::Registry registry;
  registry.add(info);
  const auto document =
      sim::parse_json(R"({"name": "test", "systems": [{"protocol": "serverless", "nodes": 2}], "duration": "9s", "clients": [)" +
                      bursts({{"1s", 1}}) + "]}");
  const sim::Loaded loaded = sim::load_scenario(*document, registry);
  REQUIRE(loaded.errors.size() == 1);
  CHECK(loaded.errors.front().where == "/clients/0/arrivals");
}

TEST_CASE("Lambda's quotas: a second has ten synchronous requests for each unit of concurrency") {
  const std::string quick = R"("duration": "1ms", "cold_start": "1us", "init": "0s", )";
  const std::string callers = R"({"interval": "4ms", "in_flight": 1000, "until": "5s")";
  for (const char* quota : {R"("account_concurrency": 10)", R"("reserved_concurrency": 10)"}) {
    const Played called(quick + quota, callers + "}", "6s");
    CHECK(called.count(Status::ok) == 500);
    CHECK(called.count(Status::throttled) > 600);
    CHECK(Played(quick + quota, callers + R"(, "workload": "events"})", "6s").count(Status::throttled) == 0);
  }
  const Played ahead(quick + R"("provisioned_concurrency": 10)", callers + "}", "6s");
  CHECK(ahead.count(Status::throttled) == 0);
  CHECK(std::count_if(ahead.ended.begin(), ahead.ended.end(), [](const Ended& e) { return e.provisioned; }) == 500);
}

TEST_CASE("Lambda, asynchronous invocation: with a reserved concurrency of 0, an event is a dead letter without retries") {
  const Played played(R"("reserved_concurrency": 0)", R"({"workload": "events", "operations": 1})", "10s");
  CHECK(played.ended.size() == 1);
  CHECK(played.text("events") == "1 dead letters of a function that is switched off");
}
