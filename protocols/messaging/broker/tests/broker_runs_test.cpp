// Whole runs of consumer groups: exactly once, with a crash after every event; what a slow member does to the others; and seeds
// that once violated a claim.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocols/messaging/broker/consumer.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catalog_support.hpp"
#include "tests/unit/catch.hpp"
#include "tests/violated.hpp"

namespace {

using protocols::broker::Consumer;
using sim::ClaimStatus;
using sim::NodeId;
using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// Two workers copy records from one topic to another: they read, work, write, and commit all of it in one transaction.
const std::string kCopying = R"({
  "name": "copying",
  "systems": [
    {"name": "broker", "protocol": "broker", "nodes": 3, "config": {"topics": 2, "partitions": 2, "min_insync_replicas": 2,
      "heartbeat_interval": "100ms", "election_timeout_min": "300ms", "election_timeout_max": "500ms",
      "broker_heartbeat_interval": "200ms", "broker_session_timeout": "600ms", "replica_lag_time_max": "600ms",
      "replica_fetch_backoff": "50ms", "group_initial_rebalance_delay": "100ms", "max_partition_fetch_records": 5}},
    {"name": "workers", "protocol": "consumer", "nodes": 2, "mutant": "MUTANT", "config": {"delivery": "exactly-once",
      "auto_offset_reset": "earliest", "session_timeout": "600ms", "heartbeat_interval": "200ms", "max_poll_interval": "1s",
      "request_timeout": "200ms", "fetch_wait": "100ms", "transaction_timeout": "1s"}}
  ],
  "network": {"latency": {"uniform": ["1ms", "3ms"]}},
  "clients": [{"workload": "kafka", "keys": 2, "reads": "0%", "think": "10ms", "until": "2s"}],
  "within": {"consumer.nothing-lost": "4400ms", "broker.transactions-end": "4400ms"},
  "duration": "7s", "quiet": "4500ms"
})";

sim::Scenario copying(const std::string& mutant) {
  std::string text = kCopying;
  text.replace(text.find("MUTANT"), 6, mutant);
  sim::Loaded loaded = sim::load_scenario(*sim::parse_json(text), catalog_support::registry());
  for (const sim::Error& e : loaded.errors) FAIL_CHECK(e.where << ": " << e.what);
  REQUIRE(loaded.scenario);
  return *std::move(loaded.scenario);
}

/// What happened in all runs with a crash.
struct Crashes {
  std::uint64_t runs = 0;
  std::map<std::string, std::uint64_t> violated;  ///< by claim
  std::map<std::string, std::uint64_t> held;      ///< by claim: it held, or was reached
  std::string first;                              ///< the first violation

  void add(sim::Run run, NodeId node, sim::Duration away) {
    const std::uint64_t event = run.world().counters().events;
    sim::Fault crash;
    crash.kind = sim::FaultKind::crash;
    crash.target.nodes = {node};
    sim::World& world = run.world();
    world.schedule_end(world.now() + away, world.schedule(world.now(), crash));
    run.finish();
    ++runs;
    for (const sim::ClaimReport& claim : run.report().claims) {
      if (claim.status == ClaimStatus::holds || claim.status == ClaimStatus::reached) ++held[claim.name];
      if (claim.status != ClaimStatus::violated || ++violated[claim.name] > 1 || !first.empty()) continue;
      first = "crash of " + world.directory().node_names[sim::index(node)] + " after event " + std::to_string(event) + " for " +
              to_text(away) + ": " + claim.name + ": " + claim.message;
    }
  }
};

/// Every node crashes after each event of one round of the first worker, and after some events more, in which its transaction is
/// completed. In turns, it is away shortly, and for so long that others take over. `enough` violations end the search.
Crashes crash_everywhere(const sim::Scenario& scenario, std::size_t enough) {
  constexpr std::uint64_t kAfterwards = 40;
  Crashes out;
  sim::Run run(scenario, 1);
  const NodeId worker = run.world().directory().members("workers").front();
  const auto done = [&] { return run.world().node(worker).as<Consumer>()->done; };
  while (done() == 0 && run.step()) {
  }
  const std::uint64_t before = done();
  for (std::uint64_t left = kAfterwards; left > 0 && out.violated.size() < enough && run.step();) {
    for (std::uint32_t node = 0; node < 5; ++node) {
      const bool for_long = (run.world().counters().events + node) % 2 == 0;
      out.add(run, NodeId{node}, for_long ? 900_ms : 20_ms);
    }
    if (done() > before) --left;
  }
  return out;
}

}  // namespace

TEST_CASE("broker: exactly once, with a crash of any node after every event of a transaction", "[broker][long]") {
  const sim::Scenario scenario = copying("");
  Crashes crashes = crash_everywhere(scenario, 1);
  INFO(crashes.first);
  CHECK(crashes.violated.empty());
  CHECK(crashes.runs > 500);
  for (const char* claim : {"consumer.no-effect-twice", "consumer.nothing-lost", "broker.transactions-end"}) {
    INFO(claim);
    CHECK(crashes.held[claim] == crashes.runs);
  }
  // The crashes came at every kind of bad moment.
  for (const char* mark : {"zombie-fenced", "retry-recognised", "group-taken-over", "markers-resumed", "session-over"}) {
    INFO(mark);
    CHECK(crashes.held["broker." + std::string(mark)] > 0);
  }
}

TEST_CASE("broker: offsets that are committed outside the transaction are found by a crash after every event", "[broker]") {
  const Crashes crashes = crash_everywhere(copying("offsets-outside"), 1);
  CHECK(crashes.violated.count("consumer.no-effect-twice") == 1);
}

// The others stand still while the slow member does its records. KIP-429: cooperative members go on.
TEST_CASE("broker: a rebalance stops an eager group until its slowest member is back, and a cooperative one not at all",
          "[broker]") {
  const auto stopped = [](const std::string& strategy) {
    const std::string path = ".config.partition_assignment_strategy=" + strategy;
    const sim::Scenario scenario = catalog_support::scenario("broker/slow-consumer.json", {"systems.1" + path, "systems.2" + path});
    sim::Run run(scenario, 1, {.decisions = {}, .only = {}, .measures = true});
    run.finish();
    CHECK(run.report().verdict() == "ok");
    std::map<std::string, std::int64_t> out;
    for (const sim::MeasureReport& m : run.measures()) {
      if (const auto number = m.value.integer()) out[m.name] = *number;
    }
    CHECK(out.at("quick.repeated") == 0);
    CHECK(out.at("quick.missing") > 0);  // the slow member is far behind
    return out.at("quick.stopped-ms");
  };
  CHECK(stopped("range") > 4000);  // two members for more than two seconds each
  CHECK(stopped("cooperative-sticky") == 0);
}

TEST_CASE("broker: seeds that once violated a claim hold", "[broker]") {
  // A commit and the next generation became durable in one event, and the claim took the second for the first.
  const sim::Scenario scenario = catalog_support::scenario("broker/exactly-once.json");
  sim::Run run(scenario, 5000225);
  run.finish();
  CHECK(run.report().verdict() == "ok");
}

TEST_CASE("consumer: without a topic for its results, it takes no work", "[broker]") {
  sim::Scenario scenario = catalog_support::scenario("broker/exactly-once.json");
  sim::tree::put(scenario.systems[0].config, "topics", std::int64_t{1});  // the loader accepts it only from a stored run
  sim::Run run(scenario, 1);
  run.finish();
  const std::vector<sim::Mark> marks = run.report().marks;
  CHECK(std::any_of(marks.begin(), marks.end(), [](const sim::Mark& mark) { return mark.name == "topic-unknown"; }));
}

TEST_CASE("broker: a poll gives at most max_poll_records records of a partition", "[broker]") {
  const auto fullest = [](const std::string& setting) {
    const sim::Scenario scenario = catalog_support::scenario("broker/partitions.json", {setting, "clients.0.reads=5%"});
    sim::Run run(scenario, 1);
    std::size_t most = 0;
    while (run.step()) {
      using protocols::broker::Received;
      for (const Received& told : sim::check::Told<Received>(run.world().told())) most = std::max(most, told.result.batches.size());
    }
    CHECK(run.report().verdict() == "ok");
    return most;  // these clients send one record in each batch
  };
  CHECK(fullest("systems.0.config.max_poll_records=3") == 3);
  CHECK(fullest("systems.0.config.max_poll_records=0") > 3);
}

TEST_CASE("broker: leader-exists holds with either log, and is violated if no election ends in time", "[broker]") {
  const std::string only = R"(checks=["broker.leader-exists"])";
  for (const std::string log : {"raft", "paxos"}) {
    const sim::Scenario scenario = catalog_support::scenario("broker/partitions.json", {only, "systems.0.config.log=" + log});
    sim::Run run(scenario, 1);
    run.finish();
    CHECK(run.report().verdict() == "ok");
  }
  const sim::Scenario slow = catalog_support::scenario(
      "broker/partitions.json", {only, "duration=20s", "quiet=10s", "systems.0.config.election_timeout_min=1min",
                                 "systems.0.config.election_timeout_max=2min", R"(within={"broker.leader-exists": "5s"})"});
  CHECK(tests::violated(slow, 1) == "broker.leader-exists");
}
