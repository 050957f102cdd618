// The planted bugs as a whole; tests/mutants.cpp looks for each. And seeds that violated a claim once.
#include <algorithm>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "tests/unit/catalog_support.hpp"
#include "tests/unit/catch.hpp"
#include "tests/violated.hpp"

namespace {

using catalog_support::registry;
using catalog_support::scenario;
using tests::violated;

}  // namespace

TEST_CASE("every planted bug has a scenario of its own, which plants it and says which claim it breaks") {
  std::set<std::string> planted;
  std::set<std::string> exposed;
  for (const sim::check::SystemInfo* listed : registry().all()) {
    const sim::check::SystemInfo& system = *listed;
    for (const sim::check::MutantInfo& mutant : system.mutants) {
      if (mutant.origin != sim::check::Origin::ours) CHECK_FALSE(mutant.source.empty());
      // Systems may share a bug, as those with the same log or client do. Then one scenario is enough.
      planted.insert(mutant.name + ": " + mutant.doc);
      const std::string name = system.name + "-" + mutant.name;
      INFO("scenarios/mutants/" << name << ".json");
      if (!std::ifstream(std::string(FAULTLINE_SOURCE_DIR) + "/scenarios/mutants/" + name + ".json")) continue;
      exposed.insert(mutant.name + ": " + mutant.doc);
      const sim::Scenario own = scenario("mutants/" + name + ".json");
      CHECK(own.name == name);
      const auto has_it = [&](const auto& s) { return s.protocol->name == system.name && s.mutant == mutant.name; };
      CHECK(std::any_of(own.systems.begin(), own.systems.end(), has_it));
      CHECK(own.expect);
      CHECK_FALSE(own.description.empty());
    }
  }
  CHECK(planted.size() > 70);
  CHECK(planted == exposed);
}

TEST_CASE("a breaker that leaks places is stuck half-open") {
  const std::vector<std::string> sets = {"quiet=6s", "duration=16s", "checks=[\"gateway.half-open-ends\"]"};
  std::vector<std::string> leaks = sets;
  leaks.emplace_back("expect=violation of gateway.half-open-ends");
  CHECK(violated(scenario("mutants/service-half-open-leak.json", leaks), 1) == "gateway.half-open-ends");
  std::vector<std::string> correct = sets;
  correct.emplace_back("systems.0.mutant=");
  correct.emplace_back("expect=no violation");
  CHECK(violated(scenario("mutants/service-half-open-leak.json", correct), 1).empty());
}

TEST_CASE("seeds that failed once") {
  const auto holds = [](const std::string& path, const std::vector<std::string>& sets, std::uint64_t seed) {
    INFO(path << " seed " << seed);
    CHECK(violated(scenario(path, sets), seed).empty());
  };
  // protocols/consensus/raft/README.md: a limit that heartbeats lifted.
  holds("raft/nemesis.json", {}, 4260);
  // protocols/messaging/queue/README.md has the rules about time.
  for (const std::uint64_t seed : {500004463U, 610007015U, 610007561U}) holds("queue/nemesis-fifo.json", {}, seed);
  // A store won an election by itself while the leader was handing the shard over to it, so the old lease was still there.
  holds("ranges/clocks-nemesis.json", {}, 620000017);
  const std::string dormant = "systems.0.config.certificate_dormant=60s";  // as it was then
  // protocols/gossip/rumour/README.md has the rules. The clients are those of that time, because others would make another run.
  holds("gossip/nemesis.json",
        {dormant, R"(clients=[{"count": 4, "keys": 12, "think": "30ms", "reads": "30%", "operations": 500}])"}, 3002086);
  const std::string mail =
      R"(clients=[{"count": 4, "keys": 20, "think": "50ms", "reads": "20%", "cas": false, "operations": 150}])";
  holds("gossip/mail.json", {mail, "systems.0.config.certificate_active=20s"}, 3002876);
  holds("gossip/mail.json", {mail}, 3001652);
  holds("gossip/nemesis.json", {dormant}, 300008691);
  holds("gossip/nemesis.json", {dormant}, 300007634);
  holds("gossip/nemesis.json", {dormant}, 400000601);
  holds("gossip/nemesis.json", {dormant}, 420003885);
  holds("gossip/nemesis.json", {dormant}, 430003769);
  // All servers were paused at once. The claim counted this time to the lease.
  holds("lock-service/nemesis.json", {}, 257);
  // A crash came while a server with a damaged disk began a new life: the damaged changes were gone, and the old life was back.
  holds("primary-backup/rotten-disks.json", {}, 622);
  // An old primary was no copy for a while, and came back with a change that nobody else knew.
  holds("primary-backup/five-copies.json", {}, 75);
  // protocols/gossip/swim/README.md. Members send more now, so the old failures also have tests in swim_paper_test.cpp.
  holds("swim/churn.json", {}, 3003349);
  holds("swim/core.json", {}, 3003107);
  holds("swim/core.json", {}, 70000093);
  // A server heard that it had left the chain, and stopped in the same event, because its disk was full.
  holds("chain/nemesis.json", {}, 310000045);
  // protocols/replication/quorum/README.md: an answer was lost, and only one server could repeat it.
  holds("quorum/sizes.json", {}, 490000134);
  // The claims about slots ended the run with a failed assertion: a snapshot had left no record in the log.
  holds("paxos/nemesis.json", {}, 400001075);
  // protocols/consensus/paxos/README.md.
  holds("paxos/nemesis.json", {}, 400006719);
  holds("paxos/nemesis.json", {}, 440002648);
  // protocols/replication/isr/README.md, and the broker's.
  holds("isr/fast-elections.json", {}, 470000116);
  holds("storefront/three-regions-nemesis.json", {}, 470000075);
  holds("raft/nemesis.json", {}, 470140224);
  holds("swim/core.json", {}, 480006257);
  holds("isr/set-back-clocks.json", {}, 2);
  holds("isr/set-back-clocks.json", {}, 71);
  holds("broker/short-retention.json", {}, 30);
  // A producer's first batch came after the second one, and later one that had six others after it. Neither ever got an answer.
  holds("broker/batches.json", {}, 16);
  holds("broker/batches.json", {}, 69);
  const std::string mixed =
      R"(faults=[{"at": "1s", "every": "3s", "for": "1500ms", "partition": "any"},
                 {"at": "2s", "every": "4s", "for": "1200ms", "pause": "any"},
                 {"at": "3s", "every": "5s", "for": "800ms", "crash": "any"},
                 {"at": "1s", "every": "2s", "for": "1s", "link": "any", "duplicate": "20%", "jitter": "50ms"}])";
  holds("broker/at-least-once.json", {R"(checks=["broker.commits-are-fenced"])", mixed}, 12);
  holds("queue/too-old.json", {mixed}, 161);
  holds("broker/nemesis.json", {}, 440008091);
  holds("broker/nemesis.json", {}, 440005946);
  holds("broker/nemesis.json", {}, 440010177);
  // protocols/messaging/queue/README.md.
  holds("storefront/three-regions-nemesis.json", {}, 310000006);
  holds("storefront/three-regions-nemesis.json", {}, 482001390);
  // protocols/eventual/dynamo/README.md.
  holds("dynamo/sessions.json", {"network.latency=0s", "systems.0.fsync=0s", "duration=5s", "quiet=3s"}, 1);
  // The claim counted a token that a storage had accepted, but not yet saved, when the power failed.
  holds("lock-service/tokens.json",
        {R"(systems.1.config={"think": "5ms", "retry_after": "400ms"})", "systems.0.config.lease=100ms", "systems.2.fsync=20ms",
         R"(faults=[{"at": "500ms", "every": "200ms", "for": "120ms", "pause": {"role": "writer", "of": "users"}},
                    {"at": "500ms", "every": "50ms", "for": "1ms", "crash": "storage"}])",
         "duration=8s", "quiet=0s"},
        651);
}
