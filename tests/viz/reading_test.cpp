// Reading a run: its first picture, the search, and one rumour, edit or order among many.
#include <set>

#include "pilot.hpp"
#include "tests/unit/catch.hpp"
#include "viz/app/start.hpp"
#include "viz/model/offers.hpp"
#include "viz/model/query.hpp"

namespace reading_test {

using sim::Timeline;

void open_with(viz::Pilot& pilot, const viz::ViewOptions& options) {
  REQUIRE(viz::start(pilot.ui, options).empty());
  pilot.wait();
}

TEST_CASE("a query matches all digits of a number, and values before names", "[viz]") {
  const std::string_view fields = R"({"term":21,"prev_term":2,"leader":"n3","status":"not-leader"})";
  for (const char* query : {"term 21", "TERM=21", "\"term\":21", "prev_term 2", "n3", "leader:", "leader n3", "append, term 21"}) {
    INFO(query);
    CHECK(viz::matches_query(query, "n1 gets Append", fields));
  }
  for (const char* query : {"term 2", "leader", "lead", "vote, term 21"}) {
    INFO(query);
    CHECK_FALSE(viz::matches_query(query, "n1 gets Append", fields));
  }
}

TEST_CASE("a query excludes with a minus, and searches all the data of a packet", "[viz]") {
  const std::string_view packet =
      R"({"from_port":1,"to_port":2,"size":9,"label":"SET a","data":"Qorder-4711 -5","bytes":"UXRlYQ"})";
  for (const char* query : {"order-4711", "-PING", "SET -PING", "set, -ping", "4711 -5"}) {
    INFO(query);
    CHECK(viz::matches_query(query, "n1 gets SET a", packet));
  }
  for (const char* query : {"-SET", "n1 -order", "UXRlYQ"}) {
    INFO(query);
    CHECK_FALSE(viz::matches_query(query, "n1 gets SET a", packet));
  }
}

TEST_CASE("a failure opens at its violation with its story, and the table follows the focus", "[viz]") {
  viz::Pilot pilot(viz::test_session("scenarios/mutants/raft-vote-not-persisted.json", 3));
  open_with(pilot, {});
  const std::uint32_t violation = pilot.ui.timeline()->violation()->event;
  CHECK(pilot.ui.focus.event() == violation);
  REQUIRE(pilot.ui.table.is_open);
  const std::vector<sim::Timeline::Story::Line> story = pilot.ui.views[0].story.value().lines;
  CHECK(std::ranges::count(story, "crash n4", &sim::Timeline::Story::Line::text) == 1);
  pilot.click("story/" + std::to_string(story.size() - 2));
  CHECK(pilot.ui.focus.event() == story[story.size() - 2].event);

  pilot.click("table/Everything");
  pilot.wait();
  const viz::Journal& journal = *pilot.ui.views[0].journal;
  viz::select(pilot.ui, 0, violation / 2);
  pilot.wait();
  const std::size_t row = journal.row_of(violation / 2) + 1;
  pilot.click("row/" + std::to_string(row));
  CHECK(pilot.ui.focus.event() == journal.line(row).event);

  const std::size_t all = journal.size();
  pilot.ui.filter.text = "-Append";
  pilot.wait();
  CHECK(journal.size() < all / 2);
  pilot.click("table/close");
  CHECK_FALSE(pilot.ui.table.is_open);
}

TEST_CASE("the search finds fields of messages and changes of role", "[viz]") {
  viz::Pilot pilot(viz::test_session("scenarios/raft/partition.json", 8));
  open_with(pilot, {.find = "gets RequestVote, term 2"});
  REQUIRE_FALSE(pilot.ui.found.all.empty());
  for (const viz::Find& found : pilot.ui.found.all)
    CHECK(*pilot.ui.branch()->line_of(found.event).find("value")->find("term")->integer() == 2);

  const Timeline& run = *pilot.ui.timeline();
  viz::Filter filter = pilot.ui.filter;
  filter.text = "leader";
  std::size_t total = 0;
  const std::vector<viz::Find> all = viz::find(run, filter, 1000, total);
  const auto elected =
      std::ranges::count_if(run.roles, [&](const Timeline::Role& role) { return run.text(role.role) == "leader"; });
  CHECK(elected > 1);
  CHECK(std::ranges::count_if(all, [](const viz::Find& found) { return found.text.find("becomes leader") != std::string::npos; }) ==
        elected);
  CHECK(std::ranges::all_of(all, [](const viz::Find& found) { return found.message == Timeline::kNone; }));
}

TEST_CASE("a rumour or an edit reaches a node only by one of its messages", "[viz]") {
  for (const char* scenario : {"scenarios/gossip/push.json", "scenarios/crdt/long-partition.json"}) {
    INFO(scenario);
    viz::Pilot pilot(viz::test_session(scenario, 1));
    open_with(pilot, {.follow = "next"});
    const Timeline& run = *pilot.ui.timeline();
    std::size_t hops = 0;
    for (const viz::Subject& subject : pilot.ui.filter.contents->subjects) {
      std::set<std::uint32_t> reached{subject.phases.at(0).node};
      for (const viz::Subject::Phase& phase : subject.phases) {
        if (!reached.insert(phase.node).second) continue;
        ++hops;
        REQUIRE(subject.has(phase.event));
        REQUIRE(reached.contains(run.messages.at(run.event(phase.event).message).from));
      }
    }
    CHECK(hops > 10);
  }
}

TEST_CASE("each message of a saga belongs to one order, which G shows alone", "[viz]") {
  viz::Pilot pilot(viz::test_session("scenarios/saga/orders.json", 1));
  const Timeline& run = *pilot.ui.timeline();
  const viz::View& view = pilot.ui.views[0];
  CHECK(view.scene.lanes.size() == run.nodes.size());
  std::map<std::size_t, sim::Time> ends;  // by row
  for (const viz::Lifeline& lifeline : pilot.ui.branch()->sketches().lifelines) {
    REQUIRE(ends[lifeline.row] <= lifeline.phases.front().begin);
    ends[lifeline.row] = lifeline.end;
  }
  CHECK(ends.size() < pilot.ui.branch()->sketches().lifelines.size() / 5);

  const auto release = std::ranges::find_if(
      run.messages, [&](const Timeline::Message& one) { return one.event != 0 && run.text(one.type) == "Release"; });
  viz::select(pilot.ui, 0, release->event);
  pilot.type("g");
  pilot.finish();
  const viz::Subject* order = pilot.ui.filter.subject;
  REQUIRE(order != nullptr);
  CHECK(order->has(*release));
  CHECK(order->phase_at(release->from, Timeline::kNone)->name == "refused");
  CHECK_FALSE(view.scene.arrows.empty());
  for (const viz::ArrowLine& arrow : view.scene.arrows) CHECK(order->has(run.messages[arrow.message]));
  for (const Timeline::Message& message : std::span(run.messages).first(2000)) {
    if (message.from == message.to) continue;
    REQUIRE(std::ranges::count_if(pilot.ui.filter.contents->subjects, [&](const viz::Subject& one) { return one.has(message); }) ==
            1);
  }
  pilot.click("follow/next");
  CHECK(pilot.ui.filter.subject == order + 1);
  pilot.key(viz::Key::escape);
  CHECK(pilot.ui.filter.everything());
  CHECK(viz::start(pilot.ui, {.follow = "c9.1"}).find("\"order c1.1\"") != std::string::npos);
}

TEST_CASE("a lab opens on single messages, and any other long run whole", "[viz]") {
  viz::Pilot pilot(viz::test_session("scenarios/crdt/long-partition.json", 1));
  const viz::Scene& scene = pilot.ui.views[0].scene;
  open_with(pilot, {});
  CHECK(pilot.ui.range == pilot.ui.whole());
  CHECK(std::ranges::any_of(scene.bundles, [](const viz::BundleLine& line) { return line.lost; }));
  CHECK(std::ranges::none_of(scene.bundles, [](const viz::BundleLine& line) { return line.late; }));
  open_with(pilot, {.of_lab = true});
  CHECK(scene.arrows.size() >= 8);
  CHECK(scene.arrows.size() <= 70);
}

TEST_CASE("a short run opens on the scale that parts its messages", "[viz]") {
  const bool pauses = GENERATE(false, true);
  const std::string think = pauses ? "5s" : "1ms";
  auto wish = viz::test_door().open(
      "scenarios/saga/orders.json",
      {R"(faults=[{"at":"0s","partition":"orders","message":"Release","count":1}])", R"(network={"latency":"10ms"})",
       R"(clients=[{"count":1,"workload":"orders","operations":2,"think":")" + think + "\"}]", "systems.3.config.refuses=100%"},
      1);
  REQUIRE(wish.ok());
  viz::Pilot pilot(std::make_unique<viz::Session>(*std::move(wish)));
  open_with(pilot, {});
  const viz::View& view = pilot.ui.views[0];
  CHECK(pilot.ui.scale == (pauses ? viz::Scale::events : viz::Scale::time));
  CHECK(view.scene.arrows.size() == pilot.ui.timeline()->messages.size());
  CHECK(std::ranges::count(view.captions, "ok=false") == 2);
  CHECK(view.scene.shades.empty());
  CHECK(view.scene.fault_lines.at(0).label == "lose 1 Release");
  open_with(pilot, {.scale = viz::Scale::time});
  CHECK(pilot.ui.scale == viz::Scale::time);
}

TEST_CASE("the first picture of Figure 8 shows an entry that is overwritten", "[viz]") {
  viz::Pilot pilot(viz::test_session("scenarios/raft/figure-8.json", 1));
  const viz::Scene& scene = pilot.ui.views[0].scene;
  std::vector<std::vector<std::uint64_t>> logs;  // of S3
  for (const viz::LogCells& cells : scene.logs) {
    if (cells.y > scene.lanes[2].y && cells.y < scene.lanes[3].y) logs.push_back(cells.terms);
  }
  CHECK(logs == std::vector<std::vector<std::uint64_t>>{{1}, {1, 2}, {1, 3}, {1, 3, 5}});
}

TEST_CASE("the picker lists the named system first, and otherwise directed scenarios", "[viz]") {
  const std::vector<viz::Offer> offers = {{"labs/votes", "votes", "About Raft", "labs", "", true},
                                          {"scenarios/broker/log.json", "log", "On Raft", "broker", ""},
                                          {"scenarios/mutants/vote.json", "vote", "", "raft", "election-safety"},
                                          {"scenarios/raft/wan.json", "wan", "", "raft", ""},
                                          {"scenarios/saga/one.json", "one", "", "saga", "", false, true}};
  CHECK(viz::matching_offers(offers, "") == std::vector<std::size_t>{4, 0, 1, 3, 2});
  CHECK(viz::matching_offers(offers, "Raft") == std::vector<std::size_t>{3, 2, 0, 1});
}

}  // namespace reading_test
