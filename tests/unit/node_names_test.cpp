// Readers of a run see nodes by their names: in lists of nodes, in ids made of nodes, and in the operations of clients.
#include <string>
#include <string_view>

#include "sim/shrink/look.hpp"
#include "tests/unit/catalog_support.hpp"
#include "tests/unit/catch.hpp"

namespace {

/// The state of the first node that plays `role` at `at`.
sim::Value state_of(sim::Run& run, std::string_view role, sim::Time at) {
  while (run.world().now() < at) REQUIRE(run.step());
  for (std::uint32_t i = 0; i < run.world().size(); ++i) {
    if (sim::node_role(run, sim::NodeId{i}) == role) return *sim::node_state(run, sim::NodeId{i}).find("state");
  }
  FAIL("nobody plays " << role);
  return {};
}

}  // namespace

TEST_CASE("what a leader knows of each server stands under the server's name", "[look]") {
  for (const auto* path : {"raft/partition.json", "paxos/partition.json"}) {
    INFO(path);
    const sim::Scenario scenario = catalog_support::scenario(path);
    sim::Run run(scenario, 1);
    const sim::Value leader = state_of(run, "leader", sim::Time{1'500'000'000});
    const sim::Value* own = leader.find("own");  // of its ballot, in Paxos
    const sim::Value* progress = (own == nullptr ? leader : *own).find("progress");
    REQUIRE(progress != nullptr);
    REQUIRE(progress->map() != nullptr);
    CHECK(progress->map()->size() == 5);
    REQUIRE(progress->find("n3") != nullptr);
    CHECK(progress->find("n3")->find("match") != nullptr);
    CHECK(progress->find("n3")->find("node") == nullptr);  // said already
  }
}

TEST_CASE("the id of a replica begins with the node's name", "[look]") {
  const sim::Scenario scenario = catalog_support::scenario("crdt/deltas.json");
  sim::Run run(scenario, 1);
  while (run.world().now() < sim::Time{100'000'000}) REQUIRE(run.step());
  const std::string& name = scenario.node_names[1];
  const sim::Value seen = sim::node_state(run, sim::NodeId{1});
  const sim::Value* id = seen.find("state")->find("id");
  REQUIRE(id != nullptr);
  REQUIRE(id->text() != nullptr);
  CHECK(id->text()->starts_with(name + "."));
}

TEST_CASE("what a client writes says who wrote it", "[look]") {
  struct Writes final : sim::Sink {
    const std::vector<std::string>* names = nullptr;
    std::size_t seen = 0;
    void write(const sim::Record& record) override {
      if (record.kind != sim::RecordKind::observe || record.what == nullptr || record.what->name() != "Invoked") return;
      std::string line;
      record.what->json(line);
      if (line.find(R"("function":"write")") == std::string::npos) return;
      ++seen;
      CHECK(line.find("\"value\":\"" + (*names)[sim::index(record.node)] + ".") != std::string::npos);
    }
  };
  const sim::Scenario scenario = catalog_support::scenario("raft/partition.json");
  sim::Run run(scenario, 1);
  Writes writes;
  writes.names = &scenario.node_names;
  run.world().watch(&writes);
  while (run.world().now() < sim::Time{1'000'000'000}) REQUIRE(run.step());
  run.world().watch(nullptr);
  CHECK(writes.seen >= 10);
}

TEST_CASE("what a violated history says of clients says their names", "[look]") {
  const sim::Scenario scenario = catalog_support::scenario("mutants/raft-read-no-quorum.json");
  sim::Run run(scenario, 1);
  while (run.step()) {
  }
  const sim::Report report = run.report();
  REQUIRE(report.violation() != nullptr);
  const std::string& message = report.violation()->message;
  INFO(message);
  CHECK(report.violation()->node == "c3");
  CHECK(message.starts_with("the get on key \"1\" by c3 returned nil"));
  CHECK(message.find("by c2 had completed") != std::string::npos);
  CHECK(message.find("process") == std::string::npos);
}
