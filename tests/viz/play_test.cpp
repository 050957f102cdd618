// A cluster to play with: it opens by hand, takes every action from keys, and loses no work.
#include <algorithm>

#include "pilot.hpp"
#include "sim/core/parse_json.hpp"
#include "tests/unit/catch.hpp"
#include "viz/app/start.hpp"
#include "viz/model/offers.hpp"
#include "viz/panels/acting.hpp"
#include "viz/panels/unsaved.hpp"

namespace {

using viz::Key;

/// A pilot on a small screen, who waits for each action.
class Player : public viz::Pilot {
 public:
  explicit Player(const std::string& folder, std::uint64_t seed = 1)
      : Pilot(viz::test_session("scenarios/" + folder + "/play.json", seed), 1280, 720) {}

  /// Letters, and ^ v < > for the arrows, and a new line for Enter.
  void keys(const std::string& all) {
    const std::map<char, Key> named{{'^', Key::up}, {'v', Key::down}, {'<', Key::left}, {'>', Key::right}, {'\n', Key::enter}};
    for (const char c : all) {
      if (named.contains(c)) {
        key(named.at(c));
      } else {
        type(std::string(1, c));
      }
      finish();
    }
  }
  const viz::Moment& moment() { return ui.branch()->moment(*viz::last_event_by_hand(ui)); }
  sim::Time now() const { return ui.timeline()->event(ui.focus.event()).at; }
  void run_for(std::int64_t milliseconds) {
    const sim::Time end = now() + sim::Duration{milliseconds * 1'000'000};
    viz::select(ui, ui.active, ui.timeline()->last_until(end));
    wait();
  }
  std::string last_action() const { return ui.branch()->edits.empty() ? "" : ui.branch()->edits.back().text; }
  std::vector<std::string> holdings() {
    std::vector<std::string> out;
    for (const viz::Sketch::Holding& holding : moment().holdings) out.push_back(holding.text);
    return out;
  }
  bool has_selection_in_sight() const {
    const auto at = static_cast<double>(now().ns);
    return ui.range.begin < at && at < ui.range.end;
  }
};

std::vector<sim::NodeId> node_ids(std::initializer_list<std::uint32_t> numbers) {
  std::vector<sim::NodeId> out;
  for (const std::uint32_t number : numbers) out.push_back(sim::NodeId{number});
  return out;
}

}  // namespace

TEST_CASE("a cluster to play with opens by hand at its beginning, and takes a request", "[viz][play]") {
  Player player(GENERATE(as<std::string>(), "raft", "paxos", "gossip", "crdt"));
  REQUIRE(viz::is_acting(player.ui));
  CHECK(player.now() == sim::Time{});
  CHECK(player.moment().timers.size() == player.ui.timeline()->nodes.size());
  CHECK(player.ui.range.length() < player.ui.whole().length() / 50);
  CHECK_FALSE(player.sees("toolbar/verdict"));
  CHECK_FALSE(player.sees("minimap"));
  player.keys("vr");
  CHECK(player.last_action().ends_with(" to n2"));
  CHECK(player.has_selection_in_sight());

  player.key(Key::escape);
  CHECK_FALSE(viz::last_event_by_hand(player.ui));
  CHECK(player.sees("toolbar/verdict"));
  CHECK(player.sees("minimap"));
}

TEST_CASE("only empty lists of clients and faults make a cluster to play with, and it is offered first", "[viz][play]") {
  CHECK(viz::is_to_play(*sim::parse_json(R"({"clients": [], "faults": []})")));
  CHECK_FALSE(viz::is_to_play(*sim::parse_json(R"({"faults": []})")));
  CHECK_FALSE(viz::is_to_play(*sim::parse_json(R"({"clients": [], "faults": [], "nemesis": "default"})")));
  std::vector<viz::Offer> offers(2);
  offers[0].directed = true;
  offers[1].to_play = true;
  CHECK(viz::matching_offers(offers, "") == std::vector<std::size_t>{1, 0});

  Player player("raft");
  REQUIRE(viz::start(player.ui, {.panel = "log"}).empty());
  player.wait();
  CHECK_FALSE(viz::is_acting(player.ui));
  CHECK(player.ui.table.is_open);
}

TEST_CASE("a shrunk run without clients and faults opens at its violation", "[viz][play]") {
  const auto wish = viz::test_door().open("scenarios/mutants/gossip-always-listed.json", {"clients=[]", "faults=[]"}, 1);
  REQUIRE(wish.ok());
  REQUIRE(viz::is_to_play(wish->scenario->source));
  viz::Pilot pilot(std::make_unique<viz::Session>(*wish));
  pilot.finish();
  REQUIRE(pilot.ui.timeline()->violation() != nullptr);
  CHECK(pilot.ui.focus.event() == pilot.ui.timeline()->violation()->event);
  CHECK_FALSE(viz::is_acting(pilot.ui));
}

TEST_CASE("a split vote takes four actions, by keys alone", "[viz][play]") {
  Player player("raft", GENERATE(1U, 2U, 3U));
  player.keys("^cvfvfvm\n");
  REQUIRE(player.ui.branch()->edits.size() == 4);
  CHECK(player.last_action() == "deliver RequestVote from n2 to n3");
  player.keys(">>>>>");
  const std::vector<viz::Sketch::Tally> tallies = player.moment().tallies;
  REQUIRE(tallies.size() == 2);
  CHECK(tallies[0].from == node_ids({0, 3}));
  CHECK(tallies[1].from == node_ids({1, 2}));
  CHECK(tallies[0].needed == 3);
  const sim::Timeline& timeline = *player.ui.timeline();
  CHECK(std::ranges::none_of(timeline.roles, [&](const auto& role) { return timeline.role_text(role) == "leader, term 1"; }));
}

TEST_CASE("every action by hand has a key", "[viz][play]") {
  Player player("paxos");
  const auto after = [&](const std::string& keys) {
    player.keys(keys);
    return player.last_action();
  };
  CHECK(after("f") == "fire ElectionTimeout at n1");
  REQUIRE(player.moment().tallies.size() == 1);
  CHECK(player.moment().tallies.front().what == "promises");
  CHECK(after("vd") == "drop Prepare from n1 to n2");
  CHECK(after("vm\n") == "deliver Prepare from n1 to n4");
  CHECK(after("c") == "crash n3");
  CHECK(after("c") == "restart n3");
  CHECK(after("gp") == "split n1 n2 n4 n5 | n3");
  CHECK(after("h") == "heal the network");
  CHECK(after("a7\nnews\nr") == R"(send put key=7 value="news" to n3)");
  CHECK(after("wr") == "send get key=0 to n3");
  CHECK(after("u").starts_with("send put"));
  const sim::Time before = player.now();
  player.keys(">");
  CHECK(player.now() > before);
  player.keys("<");
  CHECK(player.now() == before);
  CHECK(player.ui.session->size() == 2);

  player.keys("1c");  // outside the panel it forks
  CHECK(player.ui.session->size() == 3);
}

TEST_CASE("keys that are typed ahead wait for the running action", "[viz][play]") {
  Player player("raft");
  player.type("cc");
  player.finish();
  player.finish();
  CHECK(player.last_action() == "restart n1");
}

TEST_CASE("a timer's ring runs out, and gossip and CRDTs show what each node holds", "[viz][play]") {
  Player player("raft");
  const viz::Moment::Timer timer = player.moment().timers.front();
  CHECK(timer.share_left(sim::Time{}) > 0.5F);
  CHECK(timer.share_left(sim::Time{timer.due.ns / 2}) <= 0.5F);
  CHECK(viz::about(timer.share_left(timer.due), 0));

  viz::open_session(player.ui, viz::test_session("scenarios/gossip/play.json", 1));
  player.keys("r");
  player.run_for(60);
  CHECK(player.holdings() == std::vector<std::string>{"0=1", "", "", "", ""});
  CHECK(player.sees("cluster/holdings"));

  viz::open_session(player.ui, viz::test_session("scenarios/crdt/play.json", 1));
  player.keys("r");
  player.run_for(60);
  CHECK(player.holdings() == std::vector<std::string>{R"(["x"])", "[]", "[]"});
}

TEST_CASE("the view zooms to an action and follows the run, and a notice moves no button", "[viz][play]") {
  Player player("raft");
  const double length = player.ui.range.length();
  player.keys("0f");
  CHECK(viz::about(player.ui.range.length(), length));
  player.run_for(3000);
  CHECK(player.has_selection_in_sight());
  const float send = player.corner("hand/send").y;
  const float crash = player.corner("hand/crash/n1").y;
  player.keys("s");
  REQUIRE(player.ui.hand.refused);
  CHECK(viz::about(player.corner("hand/send").y, send));
  CHECK(viz::about(player.corner("hand/crash/n1").y, crash));
}

TEST_CASE("a failing run opens by hand before its violation, which shows when it happens", "[viz][play]") {
  viz::Pilot pilot(viz::test_session("scenarios/mutants/raft-vote-not-persisted.json", 1));
  REQUIRE(viz::start(pilot.ui, {.panel = "hand"}).empty());
  pilot.wait();
  CHECK(*viz::last_event_by_hand(pilot.ui) < pilot.ui.timeline()->violation()->event);
  CHECK_FALSE(pilot.sees("toolbar/verdict"));
  pilot.key(Key::right);
  CHECK(pilot.sees("toolbar/verdict"));
}

TEST_CASE("work by hand is not lost without a question", "[viz][play]") {
  Player player("raft");
  const std::string losing = GENERATE(as<std::string>(), "q", "x", "o\n");
  const auto is_lost = [&] { return player.ui.quit || player.ui.session->size() == 1; };
  player.keys("f" + losing);
  REQUIRE(player.sees("question/save"));
  CHECK_FALSE(is_lost());

  SECTION("cancel") {
    player.key(Key::escape);
    CHECK_FALSE(player.sees("question/save"));
    CHECK_FALSE(is_lost());
  }
  SECTION("discard") {
    player.click("question/discard");
    CHECK(is_lost());
  }
  SECTION("save, which fails at first") {
    player.keys("s");
    CHECK(player.sees("question/save"));
    CHECK_FALSE(is_lost());
    std::string saved;
    player.door.save_scenario = [&](const std::string&, const std::string& text, std::uint64_t) -> sim::Result<std::string> {
      saved = text;
      return std::string("saved");
    };
    player.keys("s");
    CHECK(saved.find("ElectionTimeout") != std::string::npos);
    CHECK(is_lost());
  }
}

TEST_CASE("a fork that goes on by hand is saved as a bundle under a free name, and then nothing is asked", "[viz][play]") {
  Player player("raft");
  player.keys("1c8>f");
  REQUIRE(viz::has_unsaved_work(player.ui));
  std::string path;
  player.door.read = [](const std::string& name) {
    return name == "raft-play-by-hand-seed1.json" ? std::optional<std::string>("") : std::nullopt;
  };
  player.door.save = [&](const viz::Branch&, const std::string& name) {
    path = name;
    return std::string();
  };
  player.keys("sq");
  CHECK(path == "raft-play-by-hand-seed1-2.json");
  CHECK(player.ui.quit);
}

TEST_CASE("letters in the picker filter", "[viz][play]") {
  viz::Pilot pilot(nullptr);
  pilot.type("quorum?");
  CHECK(pilot.ui.picker.filter == "quorum");
  CHECK(pilot.ui.help);
  CHECK_FALSE(pilot.ui.quit);
}
