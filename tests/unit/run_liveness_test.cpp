// Liveness: a claim that must come true after faults have stopped stays true until the end. Every client gets answers, again and
// again.
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tests/unit/scenario_support.hpp"

namespace {

using namespace toy;  // NOLINT(google-build-using-namespace)

/// The status of a claim at the end of a run of the base scenario. Its faults stop at 15 s, and it ends at 30 s.
ClaimReport stands(const std::string& claim, std::vector<std::string> sets) {
  sets.insert(sets.begin(), {"duration=30s", "quiet=15s", "checks=[\"" + claim + "\"]"});
  const Scenario s = scenario(sets);
  Run run(s, 1);
  run.finish();
  const Report report = run.report();
  REQUIRE(report.claims.size() == 1);
  return report.claims.front();
}

const std::string kProgress = "clients.progress";
const std::string kTicking = "toy.all-ticking";

}  // namespace

TEST_CASE("what came true after faults had stopped and is false again for too long is violated", "[run]") {
  const ClaimReport stuck = stands(kTicking, {"systems.0.mutant=tires"});
  CHECK(stuck.status == ClaimStatus::violated);
  CHECK(stuck.at > at(22_s));
  CHECK(stuck.at <= at(22'700_ms));  // a true claim is checked four times in its two seconds
  INFO(stuck.message);
  CHECK(stuck.message.starts_with("\"every node ticks again\" was true at 15"));
  CHECK(stuck.message.find("it has been false for more than 2s; no fault is active") != std::string::npos);
}

TEST_CASE("what is false again for a shorter time than its bound holds", "[run]") {
  CHECK(stands(kTicking, {"systems.0.mutant=naps"}).status == ClaimStatus::holds);
  CHECK(stands(kTicking, {}).status == ClaimStatus::holds);
}

TEST_CASE("a copy after the end of a run judges as a longer run does", "[run]") {
  for (const std::string mutant : {"systems.0.mutant=tires", "systems.0.mutant=naps"}) {
    for (const std::string bound : {"300ms", "2s", "6s"}) {
      // They stop ticking at 20 s.
      const std::string within = R"(within={"toy.all-ticking": ")" + bound + "\"}";
      const ClaimReport cut = stands(kTicking, {mutant, within, "duration=20500ms", "quiet=5500ms"});
      INFO(mutant << " " << bound << ": " << cut.message);
      CHECK(cut.status == stands(kTicking, {mutant, within}).status);
    }
  }
}

TEST_CASE("a system that falls silent for good is found out when the run ends", "[run]") {
  // Its nodes stop at 20 s, and there are no events after that.
  const ClaimReport stuck = stands(kTicking, {"systems.0.mutant=tires", "clients=[]"});
  CHECK(stuck.status == ClaimStatus::violated);
  CHECK(stuck.at == at(30_s));
}

TEST_CASE("one client that is never answered violates the progress of all", "[run]") {
  const ClaimReport one = stands(kProgress, {"systems.0.mutant=deaf-to-one"});
  CHECK(one.status == ClaimStatus::violated);
  CHECK(one.node == "c2");
  CHECK(one.at == at(20_s));
  INFO(one.message);
  CHECK(one.message.starts_with("quiet time began at 15s, but no request of c2 succeeded from 15s to 5"));  // in a patient copy
  CHECK(stands(kProgress, {}).status == ClaimStatus::holds);
}

TEST_CASE("a client that gives up too soon for an answer is no stall by itself", "[run]") {
  const std::string deaf = "systems.0.mutant=deaf-to-one";
  CHECK(stands(kProgress, {deaf, "clients.0.give_up_after=100ms"}).status == ClaimStatus::holds);
  CHECK(stands(kProgress, {deaf, "clients.0.give_up_after=300ms"}).node == "c2");
  CHECK(stands(kProgress, {"systems.0.mutant=deaf", "clients.0.give_up_after=100ms"}).status == ClaimStatus::violated);
}

TEST_CASE("clients that are no longer answered late in the quiet time violate their progress", "[run]") {
  const ClaimReport late = stands(kProgress, {"systems.0.mutant=tires"});
  CHECK(late.status == ClaimStatus::violated);
  CHECK(late.at >= at(25_s));
  CHECK(late.at < at(25'100_ms));
  CHECK(index(late.event) > 0);
  CHECK(stands(kProgress, {"systems.0.mutant=naps"}).status == ClaimStatus::holds);
}

TEST_CASE("while some nodes stay broken each client is answered once, and somebody again and again", "[run]") {
  const std::string core = "core=majority";
  CHECK(stands(kProgress, {core}).status == ClaimStatus::holds);
  CHECK(stands(kProgress, {core, "systems.0.mutant=deaf-to-one"}).node == "c2");
  const ClaimReport all = stands(kProgress, {core, "systems.0.mutant=tires"});
  CHECK(all.status == ClaimStatus::violated);
  CHECK(all.node.empty());
  CHECK(all.message.find("but no request of any client succeeded from 2") != std::string::npos);
}

TEST_CASE("a client that has nothing more to ask is no longer waited for", "[run]") {
  CHECK(stands(kProgress, {"clients.0.think=100ms", "clients.0.operations=170"}).status == ClaimStatus::holds);
  // No client asks in the quiet time.
  CHECK(stands(kProgress, {"clients.0.operations=10"}).status == ClaimStatus::not_judged);
}
