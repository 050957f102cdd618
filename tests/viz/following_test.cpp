// One actor below the run, and lanes by workload and by machine.
#include "pilot.hpp"
#include "tests/unit/catch.hpp"
#include "viz/app/start.hpp"
#include "viz/model/actors.hpp"
#include "viz/model/pools.hpp"

namespace following_test {

using sim::Timeline;
using Names = std::vector<std::string>;

Names names_in(const Timeline& timeline, const viz::LaneGroup& group) {
  Names out;
  for (const viz::Lane& lane : group.lanes) out.push_back(lane.name.empty() ? timeline.nodes[lane.node].name : lane.name);
  return out;
}

/// In how many lanes each node is drawn.
std::vector<int> drawn(const Timeline& timeline, const viz::Lanes& lanes) {
  std::vector<int> out(timeline.nodes.size());
  for (const viz::LaneGroup& group : lanes.groups) {
    for (const viz::Lane& lane : group.lanes) {
      for (const std::uint32_t node : lane.drawn()) ++out[node];
    }
  }
  return out;
}

TEST_CASE("an actor's timeline has its letters as messages, and its behaviours as roles", "[viz]") {
  const auto session = viz::test_session("scenarios/actors/supervision.json", 1);
  const Timeline& run = session->branch(0).timeline();
  CHECK(viz::actors_of(run) == Names{"root", "supervisor", "store", "worker"});
  const Timeline actors = viz::actor_timeline(run);
  std::map<std::string, int> letters;
  for (const Timeline::Message& message : actors.messages) {
    ++letters[actors.text(message.type) + " " + actors.nodes[message.from].name + " " + actors.nodes[message.to].name];
    CHECK(actors.event(message.cause).node == message.from);
    CHECK(message.sent <= message.ended);
  }
  CHECK(letters["Write worker store"] == 100);
  CHECK(letters["Job store root"] == 95);
  Names roles;
  for (const Timeline::Role& role : actors.roles_of(3)) roles.push_back(actors.text(role.role));
  REQUIRE(roles.size() == 17);
  CHECK(Names(roles.begin(), roles.begin() + 5) == Names{"NewWorker", "Worker", "", "NewWorker", "Worker"});
  const viz::Lanes lanes = viz::lanes_around(actors, "worker");
  CHECK(names_in(actors, lanes.groups.at(0)) == Names{"worker"});
  CHECK(names_in(actors, lanes.groups.at(1)) == Names{"store", "root"});
}

TEST_CASE("an entity has a lane for each of its homes, and a split brain shows as two at once", "[viz]") {
  const auto most_at_once = [](const char* scenario) {
    const auto session = viz::test_session(scenario, 1);
    const Timeline actors = viz::actor_timeline(session->branch(0).timeline());
    std::map<std::string, std::map<std::uint32_t, int>> changes;  // by name and event
    for (const Timeline::Role& role : actors.roles) changes[actors.nodes[role.node].system][role.event] += role.role == 0 ? -1 : 1;
    int most = 0;
    for (const auto& [name, its] : changes) {
      int living = 0;
      for (const auto& [event, by] : its) most = std::max(most, living += by);
    }
    return most;
  };
  CHECK(most_at_once("scenarios/actors/split-brain.json") == 2);
  CHECK(most_at_once("scenarios/actors/split-brain-cured.json") == 1);
}

TEST_CASE("an actor is followed by click, by key and by option", "[viz]") {
  viz::Pilot pilot(viz::test_session("scenarios/actors/supervision.json", 1));
  viz::Ui& ui = pilot.ui;
  pilot.click("actors/store");
  pilot.wait();
  REQUIRE(ui.views.size() == 2);
  CHECK(ui.views[1].actor == "store");
  CHECK(pilot.sees("lane/1/worker"));
  pilot.type("g");
  CHECK(ui.views[1].actor == "worker");
  viz::select(ui, 1, 1);
  pilot.type("g");
  CHECK(ui.views[1].actor == "root");
  viz::select(ui, 0, 3);  // the node's start, then a turn for each of the first actors
  pilot.type("g");
  REQUIRE(ui.views.size() == 2);
  CHECK(ui.views[1].actor == "supervisor");
  pilot.type("x");
  CHECK(ui.views.size() == 1);
  CHECK(viz::start(ui, {.actor = "stor"}) == R"(--actor: found "stor", did you mean "store"?)");
  CHECK(viz::start(ui, {.lanes = "machines"}) == "--lanes machines: this run has no pods");
  CHECK(viz::start(ui, {.actor = "store"}).empty());
  CHECK(ui.views.at(1).actor == "store");
}

TEST_CASE("pods share the lane of their workload, or of their machine", "[viz]") {
  viz::Pilot pilot(viz::test_session("scenarios/kubernetes/rollout-errors-cured.json", 1));
  const Timeline& run = *pilot.ui.timeline();
  const viz::Lanes& lanes = pilot.ui.views[0].lanes;
  viz::pool_lanes(pilot.ui, viz::Pool::none);
  pilot.type("m");
  REQUIRE(names_in(run, lanes.groups.at(0)) == Names{"deployment/web"});
  CHECK(lanes.groups[0].lanes[0].all.size() == 6);  // three of each version
  CHECK(lanes.groups[0].lanes[0].led.back().count == 3);
  CHECK(lanes.most_led > 3);
  CHECK(drawn(run, lanes) == std::vector<int>(run.nodes.size(), 1));
  pilot.click("lane/0/" + run.nodes[lanes.groups[0].lanes[0].node].name);
  CHECK(lanes.groups.at(0).title == "deployment/web");
  CHECK(lanes.groups[0].lanes.size() == 6);

  pilot.type("m");
  const Names machines = names_in(run, lanes.groups.at(0));
  CHECK(std::count_if(machines.begin(), machines.end(), [](const std::string& name) { return name.starts_with("m"); }) == 3);
  CHECK(drawn(run, lanes) == std::vector<int>(run.nodes.size(), 1));
  pilot.type("m");
  CHECK(lanes.pool == viz::Pool::none);
}

TEST_CASE("a seat is counted on the machine that it runs on, also if the hosts have names", "[viz]") {
  Timeline run;
  for (const char* name : {"m1", "m2"}) run.nodes.push_back({.name = name, .system = "machines", .zone = {}, .epoch = {}});
  for (const char* name : {"db-0", "db-1"}) run.nodes.push_back({.name = name, .system = "db", .zone = {}, .epoch = {}});
  run.by_node.resize(4);
  const auto seat = [&](std::uint32_t machine, std::uint32_t node) {
    run.events.push_back({.node = machine, .kind = sim::RecordKind::timer});
    const auto event = static_cast<std::uint32_t>(run.events.size());
    run.asides.push_back({event, machine, sim::RecordKind::note, run.nodes[node].name + " runs on a-host, v1"});
    run.events.push_back({.cause = event, .node = node, .kind = sim::RecordKind::start});
    run.by_node[node].push_back(event);
  };
  seat(0, 2);
  seat(0, 3);
  seat(1, 3);
  const viz::Lanes lanes = viz::pooled(run, viz::Pool::machine);
  REQUIRE(names_in(run, lanes.groups.at(0)) == Names{"m1", "m2"});
  CHECK(lanes.groups[0].lanes[0].all == std::vector<std::uint32_t>{0, 2});
  CHECK(lanes.most_led == 2);
  CHECK(lanes.groups[0].lanes[0].led.back().count == 1);
  CHECK(lanes.groups[0].lanes[1].led.back().count == 1);
  CHECK(names_in(run, lanes.groups.at(1)) == Names{"db-1"});
  CHECK(viz::pooled(run, viz::Pool::workload).groups.at(0).lanes.at(0).led.back().count == 2);
}

TEST_CASE("a name without room keeps what tells it from its neighbours", "[viz]") {
  const auto parts = [](viz::Pool pool, std::string_view name) {
    const auto [head, tail] = viz::short_name({.pool = pool}, name);
    return std::string(head).append("|").append(tail);
  };
  CHECK(parts(viz::Pool::workload, "deployment/frontend") == "frontend|");
  CHECK(parts(viz::Pool::workload, "frontend") == "frontend|");
  CHECK(parts(viz::Pool::none, "machines-zone-a") == "machines-zone|-a");
  CHECK(parts(viz::Pool::none, "web-7d9f8-x7k2p") == "web-7d9f8|-x7k2p");
  CHECK(parts(viz::Pool::none, "n1/store-directory") == "n1/store-directory|");
}

}  // namespace following_test
