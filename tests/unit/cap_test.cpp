// The CAP theorem: the definitions of Gilbert and Lynch (2002), and figures that follow from them.
#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "sim/consistency/question.hpp"
#include "sim/history/formats/formats.hpp"
#include "tests/unit/catalog_support.hpp"
#include "tests/unit/catch.hpp"
#include "tests/violated.hpp"
#include "tools/host/report/figures.hpp"
#include "tools/host/report/partitions.hpp"
#include "tools/sweep/compare/threshold.hpp"

namespace {

using sim::check::HistoryBuilder;
using sim::check::Outcome;
using sim::check::Verdict;

/// A history of one register that begins with 0. Processes 1 and 2 are the clients at A and B.
class Register {
 public:
  Register& writes(std::int64_t process, std::int64_t value) { return begin(process, "write", sim::Value(value)); }
  Register& reads(std::int64_t process) { return begin(process, "read", {}); }
  Register& done(std::int64_t process, sim::Value value = {}) {
    const auto ended = history_.complete({.process = process, .time = tick(), .outcome = Outcome::ok, .value = std::move(value)});
    REQUIRE(ended.ok());
    return *this;
  }
  /// An operation that ends before the next one begins.
  Register& wrote(std::int64_t process, std::int64_t value) { return writes(process, value).done(process); }
  Register& read(std::int64_t process, std::int64_t value) { return reads(process).done(process, sim::Value(value)); }

  Verdict verdict() {
    const auto judged = sim::check::judge(*sim::check::question_named("linearizable-register"), std::move(history_).finish());
    REQUIRE(judged.ok());
    return judged->verdict;
  }

 private:
  Register& begin(std::int64_t process, const char* f, sim::Value value) {
    const auto added = history_.invoke({.process = process, .time = tick(), .f = f, .value = std::move(value)});
    REQUIRE(added.ok());
    return *this;
  }
  sim::Time tick() { return sim::Time{++now_}; }

  HistoryBuilder history_;
  std::int64_t now_ = 0;
};

constexpr std::int64_t kA = 1;
constexpr std::int64_t kB = 2;
constexpr std::int64_t kSilent = 3;  // at A; its request is never answered

/// What a store gave up in one run.
struct GivenUp {
  sim::cli::DividedStore store;
  bool violated = false;
};

GivenUp given_up(const sim::Scenario& scenario, std::uint64_t seed) {
  sim::Run run(scenario, seed, {.measures = true});
  sim::cli::PartitionLog partitions;
  while (run.step()) partitions.see(run);
  const sim::Report report = run.report();
  std::vector<sim::cli::DividedStore> stores = partitions.stores(run, report);
  REQUIRE(stores.size() == 1);
  return {std::move(stores.front()), report.violation() != nullptr};
}

sim::cli::Answers all(const sim::cli::PartitionSide& side) {
  return {side.reads.asked + side.changes.asked, side.reads.answered + side.changes.answered};
}

/// The share of answers of a store whose clients are spread evenly over its servers, against a closed form: within 3 sigma.
void near_share(const sim::cli::Answers& answers, double expected) {
  const auto n = static_cast<double>(answers.asked);
  const double share = static_cast<double>(answers.answered) / n;
  INFO(share << " of " << n << ", expected " << expected);
  CHECK(std::abs(share - expected) <= 3 * std::sqrt(expected * (1 - expected) / n));
}

}  // namespace

TEST_CASE("cap: histories of one register that are linearizable, and some that are not") {
  // The register begins with 0, so this is its first write.
  const auto begun = [] { return std::move(Register().wrote(kA, 0)); };
  CHECK(begun().wrote(kA, 1).read(kA, 1).read(kB, 0).verdict() == Verdict::invalid);
  CHECK(begun().writes(kSilent, 1).read(kB, 0).read(kB, 1).verdict() == Verdict::valid);
  CHECK(begun().writes(kSilent, 1).read(kB, 1).read(kB, 0).verdict() == Verdict::invalid);
  CHECK(begun().writes(kA, 1).writes(kB, 2).done(kA).done(kB).read(kA, 2).read(kB, 2).verdict() == Verdict::valid);
  CHECK(begun().writes(kA, 1).writes(kB, 2).done(kA).done(kB).read(kA, 1).read(kB, 2).verdict() == Verdict::invalid);
}

TEST_CASE("cap: a store that stays consistent answers 60 % if it is cut into 3 and 2 of 5 servers") {
  for (const char* protocol : {"quorum", "raft"}) {
    INFO(protocol);
    sim::cli::Answers sum;
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      const auto scenario = catalog_support::scenario("cap/partition.json", {std::string("systems.0.protocol=") + protocol});
      const auto [store, violated] = given_up(scenario, seed);
      CHECK_FALSE(violated);
      CHECK(store.order.status == sim::ClaimStatus::holds);
      REQUIRE(store.sides.size() == 2);
      CHECK(all(store.sides.front()).answered == 0);  // the minority returns nothing at all
      sum.asked += store.all.asked;
      sum.answered += store.all.answered;
    }
    near_share(sum, 0.6);
  }
}

TEST_CASE("cap: a store that answers everything is not consistent, and the checker says why") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const auto scenario = catalog_support::scenario("cap/partition.json", {"systems.0.protocol=gossip"});
    const auto [store, violated] = given_up(scenario, seed);
    CHECK_FALSE(violated);  // it does not promise to be linearizable
    CHECK(store.all.asked > 700);
    CHECK(store.all.answered == store.all.asked);
    CHECK(store.order.status == sim::ClaimStatus::violated);
    CHECK(store.order.message.find("the get on key") != std::string::npos);
  }
}

TEST_CASE("cap: quorums of 3 and 3 survive on one side, and quorums of 1 and 5 read on both sides and write on none") {
  const auto store = [](const std::string& r, const std::string& w, const std::string& reads) {
    const std::string config = "systems.0.config.";
    const std::vector<std::string> sets{"systems.0.protocol=dynamo", config + "n=5",    config + "quorum=strict",
                                        config + "read_repair=none", config + "r=" + r, config + "w=" + w,
                                        "clients.0.reads=" + reads};
    return given_up(catalog_support::scenario("cap/partition.json", sets), 1).store;
  };
  const auto majority = store("3", "3", "50%").sides;
  CHECK(all(majority[0]).answered == 0);
  CHECK(all(majority[1]).answered == all(majority[1]).asked);
  const sim::cli::Answers reads = store("1", "5", "100%").all;
  CHECK(reads.asked > 0);
  CHECK(reads.answered == reads.asked);
  const sim::cli::Answers writes = store("1", "5", "0%").all;
  CHECK(writes.asked > 0);
  CHECK(writes.answered == 0);
}

// Fox and Brewer (1999): the yield is the share of answered requests, and the harvest the share of the data in an answer.
TEST_CASE("cap: a consistent store loses yield and no harvest, and an available one loses harvest and no yield") {
  const auto harvest = [](const sim::cli::Harvest& h) { return static_cast<double>(h.complete) / static_cast<double>(h.reads); };
  const auto store = [](const std::string& protocol) {
    return given_up(catalog_support::scenario("cap/partition.json", {"systems.0.protocol=" + protocol}), 1).store;
  };
  CHECK(harvest(store("quorum").harvest) == 1);
  const sim::cli::DividedStore available = store("dynamo");
  CHECK(available.all.answered == available.all.asked);
  for (const sim::cli::PartitionSide& side : available.sides) CHECK(harvest(side.harvest) < 0.9);

  // A search over five shards that sees three of them, and one that sees two.
  sim::cli::Harvest two;
  sim::cli::Harvest three;
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const sim::cli::DividedStore shards = given_up(catalog_support::scenario("cap/shards.json"), seed).store;
    CHECK(shards.all.answered == shards.all.asked);
    REQUIRE(shards.sides.size() == 2);
    two = two + shards.sides[0].harvest;
    three = three + shards.sides[1].harvest;
  }
  CHECK(std::abs(harvest(two) - 0.4) < 0.05);
  CHECK(std::abs(harvest(three) - 0.6) < 0.05);
}

TEST_CASE("cap: without faults, a consistent write takes a round trip to the nearest region, and one more to reach the leader") {
  // Round trips in ms between europe, america and asia. Within a region it is 2 ms, and a disk needs 1 ms.
  constexpr double trips[3][3] = {{0, 80, 200}, {80, 0, 80}, {200, 80, 0}};
  const std::vector<std::string> regions{"europe", "america", "asia"};
  const auto latencies = [&](const char* protocol, std::uint64_t seed) {
    const auto scenario =
        catalog_support::scenario("cap/regions.json", {std::string("systems.0.protocol=") + protocol, "duration=10s"});
    sim::Run run(scenario, seed);
    run.finish();
    std::vector<double> out(3);
    for (const auto& [name, value] : sim::cli::figures_in(run, run.report(), nullptr)) {
      for (std::size_t i = 0; i < 3; ++i) {
        if (name == regions[i] + ".changes.p50-ms") out[i] = value;
      }
    }
    return out;
  };
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const std::vector<double> raft = latencies("raft", seed);
    const auto leader = static_cast<std::size_t>(std::min_element(raft.begin(), raft.end()) - raft.begin());
    for (std::size_t i = 0; i < 3; ++i) {
      INFO(regions[i] << ", the leader is in " << regions[leader]);
      CHECK(std::abs(raft[i] - (trips[i][leader] + 80)) <= 4);
    }
    for (const double own : latencies("gossip", seed)) CHECK(own <= 4);
  }
}

TEST_CASE("cap: a comparison can show which stores were consistent, also without faults") {
  for (const auto& [protocol, expected] : {std::pair{"raft", 100.0}, {"gossip", 0.0}}) {
    const auto scenario =
        catalog_support::scenario("cap/regions.json", {std::string("systems.0.protocol=") + protocol, "duration=5s"});
    sim::Run run(scenario, 1);
    run.finish();
    const auto figures = sim::cli::figures_in(run, run.report(), nullptr, true);
    const auto at = std::find_if(figures.begin(), figures.end(), [](const auto& f) { return f.first == sim::cli::kLinearizable; });
    REQUIRE(at != figures.end());
    CHECK(at->second == expected);
  }
}

TEST_CASE("cap: a store that promises both breaks its promise") {
  const auto scenario = catalog_support::scenario("cap/claims-both.json");
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    sim::Run run(scenario, seed);
    run.finish();
    CHECK(run.report().violation() != nullptr);
  }
}

TEST_CASE("cap: a lease of 10 s without a margin, and a clock that is 1 s fast, give an old answer. A margin of 1 s prevents it") {
  // The new leader is elected when the fast clocks show 10 s, after 9 s of true time. The old one reads after 9.5 s.
  const std::vector<std::string> ten_seconds{"systems.0.config.lease_duration=10s",
                                             "faults.0.at=10500ms",
                                             "faults.0.drift=11.1111111%",
                                             "faults.1.at=11s",
                                             "duration=21500ms",
                                             "clients.0.from=19950ms",
                                             "clients.1.from=19950ms",
                                             "systems.0.config.heartbeat_interval=50ms",
                                             "systems.0.config.election_timeout_min=60ms",
                                             "systems.0.config.election_timeout_max=90ms"};
  const auto stale = [&](const std::string& drift) {
    std::vector<std::string> sets = ten_seconds;
    sets.push_back("systems.0.config.clock_drift=" + drift);
    const auto scenario = catalog_support::scenario("cap/lease.json", sets);
    bool out = false;
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      sim::Run run(scenario, seed);
      run.finish();
      out = run.report().violation() != nullptr || out;
    }
    return out;
  };
  CHECK(stale("0%"));
  CHECK_FALSE(stale("5%"));  // the margin is twice the drift, because both clocks can be wrong: 1 s
}

// The old leader reads alone for D (1 - 2 e), where e is the error that the lease allows for. The others elect a new leader after
// D / (1 + d) of true time, where d is the drift of their clocks. So its first write can be early enough only if the difference is
// longer than an election and this write. That takes eight messages of 100 us at least. A random election time-out of at most 20 ms
// comes before it.
TEST_CASE("cap: the drift at which lease reads become stale, to a billionth, is that of the formula") {
  const auto range = *sim::cli::parse_range("0%..40%/exact");
  for (const int allowed : {0, 5, 10}) {
    const auto make = [&](const std::string& drift) {
      return std::optional(catalog_support::scenario(
          "cap/lease.json", {"systems.0.config.clock_drift=" + std::to_string(allowed) + "%", "faults.0.drift=" + drift}));
    };
    const auto run = [](const sim::Scenario& scenario) {
      sim::cli::Tried out;
      for (out.seed = 1; out.seed <= 5 && out.claim.empty(); ++out.seed) out.claim = tests::violated(scenario, out.seed);
      return std::optional(out);
    };
    const auto found = sim::cli::find_threshold(range, make, run);
    REQUIRE(found);
    CHECK(found->below.claim.empty());
    CHECK(found->above.claim == "paxos.linearizable-kv");
    CHECK(found->above.number == found->below.number + 1);
    const double drift = static_cast<double>(found->above.number) / 1e9;
    const double spare_ms = 1000 * (1 - 0.02 * allowed) - 1000 / (1 + drift);
    INFO("clock_drift " << allowed << " %: a drift of " << range.text(found->above.number) << " leaves " << spare_ms << " ms");
    CHECK(spare_ms > 0.8);
    CHECK(spare_ms < 20.8);
  }
}
