// Two-phase commit: the memory of the coordinator and of a participant after a crash; whole runs with a crash after every single
// event.
#include "protocols/transactions/two_phase_commit/node.hpp"

#include <cstdint>
#include <string>

#include "sim/core/parse_json.hpp"
#include "sim/node/fixture.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catalog_support.hpp"
#include "tests/unit/catch.hpp"

namespace {

using namespace protocols::two_phase_commit;  // NOLINT(google-build-using-namespace)
using sim::Call;
using sim::Fixture;
using sim::NodeId;

constexpr NodeId kCoordinator{0};
constexpr NodeId kPayer{1};
constexpr NodeId kPayee{2};
constexpr NodeId kClient{3};

/// The answer of the coordinator's last handler to the client; empty if there was none.
std::optional<bool> answered(const Fixture& f) {
  const auto* answer = f.sent<sim::Answer>(kClient);
  if (answer == nullptr) return std::nullopt;
  return answer->body.as<Transferred>()->committed;
}

const Call<Transfer> kAsk{{0, 0}, {.request = 7, .from = 0, .to = 1, .account = 0, .amount = 5}};

/// A coordinator that has asked both participants to prepare kAsk.
struct Asked {
  Fixture f{{.nodes = 3, .self = kCoordinator}};
  Node node{Config{}};
  TxId tx = 0;
  Asked() {
    node.start(f.ctx());
    node.on(f.ctx(), kClient, kAsk);
    tx = f.sent<Prepare>(kPayer)->tx;
  }
  /// A fresh coordinator on the same disk.
  void restart() {
    node = Node(Config{});
    node.start(f.ctx());
  }
};

TEST_CASE("a client that was told of an abort hears the same after the coordinator's restart, and nothing is carried out") {
  Asked asked;
  asked.node.on(asked.f.ctx(), kPayer, Vote{asked.tx, false});
  REQUIRE(answered(asked.f) == false);
  asked.restart();
  asked.node.on(asked.f.ctx(), kClient, kAsk);
  CHECK(answered(asked.f) == false);
  CHECK(asked.f.count_sent<Prepare>() == 0);
}

TEST_CASE("a commit takes the messages and log records that R* counts (Mohan et al. 1986)") {
  Asked asked;  // the coordinator sends two messages to each participant, and writes two records: the second one can wait
  CHECK(asked.f.count_sent<Prepare>() == 2);
  const auto written = [&] { return asked.f.ctx().log<Decided>("decisions").last(); };
  asked.node.on(asked.f.ctx(), kPayer, Vote{asked.tx, true});
  CHECK(written() == 0);
  asked.node.on(asked.f.ctx(), kPayee, Vote{asked.tx, true});
  CHECK(asked.f.count_sent<Decide>() == 2);
  CHECK(written() == 1);
  asked.node.on(asked.f.ctx(), kPayer, Acknowledge{asked.tx});
  asked.node.on(asked.f.ctx(), kPayee, Acknowledge{asked.tx});
  CHECK(written() == 2);

  Fixture f{{.nodes = 3, .self = kPayer}};  // a participant sends two messages, and writes a record before each
  Node participant{Config{}};
  participant.start(f.ctx());
  participant.on(f.ctx(), kCoordinator, Prepare{1, 0, -5, kPayee});
  CHECK(f.sent<Vote>(kCoordinator)->yes);
  CHECK(f.ctx().log<Logged>("journal").last() == 1);
  participant.on(f.ctx(), kCoordinator, Decide{1, Decision::commit});
  CHECK(f.sent<Acknowledge>(kCoordinator) != nullptr);
  CHECK(f.ctx().log<Logged>("journal").last() == 2);
}

TEST_CASE("a transfer of more than any account can have is refused, and not taken for a negative one") {
  Asked asked;
  Call<Transfer> huge{{0, 1}, {.request = 8, .from = 0, .to = 1, .account = 0, .amount = 0}};
  --huge.body.amount;
  asked.node.on(asked.f.ctx(), kClient, huge);
  CHECK(answered(asked.f) == false);
  CHECK(asked.f.count_sent<Prepare>() == 0);
}

TEST_CASE("a client that was told of a commit hears the same after the coordinator's restart") {
  Asked asked;
  asked.node.on(asked.f.ctx(), kPayer, Vote{asked.tx, true});
  CHECK_FALSE(answered(asked.f));
  asked.node.on(asked.f.ctx(), kPayee, Vote{asked.tx, true});
  REQUIRE(answered(asked.f) == true);
  asked.restart();
  CHECK(asked.f.timer_set<DecideAgain>());  // the participants may not know it
  asked.node.on(asked.f.ctx(), kClient, kAsk);
  CHECK(answered(asked.f) == true);
  CHECK(asked.f.count_sent<Prepare>() == 0);
}

TEST_CASE("a vote that was open in a crash is forgotten: the transaction is aborted, and the request gets a new one") {
  Asked asked;
  asked.node.on(asked.f.ctx(), kPayer, Vote{asked.tx, true});
  asked.restart();
  asked.node.on(asked.f.ctx(), kPayer, Inquire{asked.tx});
  CHECK(asked.f.sent<Decide>(kPayer)->decision == Decision::abort);
  asked.node.on(asked.f.ctx(), kClient, kAsk);
  CHECK(asked.f.sent<Prepare>(kPayer)->tx > asked.tx);
}

TEST_CASE("participants hear of an abort without waiting for the disk, the client does not (presumed abort)") {
  Asked asked;
  asked.node.on(asked.f.ctx(), kPayer, Vote{asked.tx, false});
  int at_once = 0;
  for (const sim::Effect& effect : asked.f.effects()) {
    if (effect.kind == sim::EffectKind::send_at_once) ++at_once;
    if (effect.what.as<sim::Answer>() != nullptr) CHECK(effect.kind == sim::EffectKind::send);
  }
  CHECK(at_once == 2);
}

TEST_CASE("a participant may spend all that an account has, and not one more") {
  Fixture f({.nodes = 3, .self = kPayer});
  Node node(Config{.accounts = 2, .balance = 10});
  node.start(f.ctx());
  node.on(f.ctx(), kCoordinator, Prepare{1, 0, -11, kPayee});
  CHECK_FALSE(f.sent<Vote>(kCoordinator)->yes);
  node.on(f.ctx(), kCoordinator, Prepare{2, 0, -10, kPayee});
  CHECK(f.sent<Vote>(kCoordinator)->yes);
  node.on(f.ctx(), kCoordinator, Prepare{3, 0, 1, kPayee});
  CHECK_FALSE(f.sent<Vote>(kCoordinator)->yes);  // the account is locked
  node.on(f.ctx(), kCoordinator, Decide{2, Decision::commit});
  CHECK(node.balance[0] == 0);
  node.on(f.ctx(), kCoordinator, Prepare{4, 0, 1, kPayee});
  CHECK(f.sent<Vote>(kCoordinator)->yes);
}

// ---- whole runs -------------------------------------------------------------------------------------------------------

// Sometimes the client asks again for a transfer. Accounts are so poor that some transfers are refused.
const std::string kFewTransfers = R"({
  "name": "few-transfers",
  "systems": [{"name": "bank", "protocol": "two-phase-commit", "nodes": 3, "config": {"accounts": 2, "balance": 12}}],
  "network": {"latency": {"uniform": ["1ms", "5ms"]}, "duplicate": "20%"},
  "clients": [{"count": 2, "workload": "transfers", "keys": 2, "operations": 5, "retry_after": "20ms", "give_up_after": "5s"}],
  "duration": "14s", "quiet": "7s"
})";

TEST_CASE("every member may crash after any event: what clients were told holds, and no money is lost") {
  auto parsed = sim::parse_json(kFewTransfers);
  REQUIRE(parsed);
  sim::Loaded loaded = sim::load_scenario(*parsed, catalog_support::registry());
  REQUIRE(loaded.scenario);
  std::uint64_t runs = 0;
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    for (std::uint32_t node = 0; node < 3; ++node) {
      for (std::uint64_t event = 4;; ++event) {
        sim::Run run(*loaded.scenario, seed);
        while (run.world().counters().events < event && run.step()) {
        }
        if (run.world().counters().events < event) break;  // the run was over before
        sim::Fault crash;
        crash.kind = sim::FaultKind::crash;
        crash.target.nodes = {NodeId{node}};
        sim::World& world = run.world();
        world.schedule_end(world.now() + sim::Duration{30'000'000}, world.schedule(world.now(), crash));
        run.finish();
        const sim::Report report = run.report();
        INFO("seed " << seed << ", node " << node << " crashes after event " << event);
        INFO((report.violation() != nullptr ? report.violation()->name + ": " + report.violation()->message : std::string()));
        CHECK(report.violation() == nullptr);
        ++runs;
      }
    }
  }
  CHECK(runs > 500);
}

}  // namespace

TEST_CASE("2pc: a transaction number that a crash lost may be given again", "[transactions]") {
  const sim::Scenario chaos = catalog_support::scenario("two-phase-commit/chaos.json");
  for (const std::uint64_t seed : {40000066U, 40000213U}) {
    sim::Run run(chaos, seed);
    run.finish();
    CHECK(run.report().verdict() == "ok");
  }
}
