// Actions by hand: they keep the past, and their scenario gives the same run.
#include "viz/model/by_hand.hpp"

#include <filesystem>

#include "pilot.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "tests/unit/catch.hpp"

namespace {

using Sets = std::vector<std::string>;
using viz::Branch;
using viz::HandAction;

constexpr const char* kThree = R"({"name": "three", "systems": [{"protocol": "raft", "nodes": 3}],
                                   "network": {"latency": "5ms"}, "duration": "2s", "quiet": "1s"})";
constexpr const char* kClients = R"(clients=[{"count": 2, "think": "20ms"}])";

sim::Time ms(std::int64_t n) { return sim::Time{n * 1'000'000}; }
bool has(const std::string& text, const char* part) { return text.find(part) != std::string::npos; }

void run_out(Branch& branch) {
  while (!branch.finished()) branch.advance(100'000);
}

std::unique_ptr<viz::Session> session_of(const std::string& text, const Sets& sets = {}, std::uint64_t seed = 3) {
  sim::Value document = *sim::parse_json(text);
  for (const std::string& set : sets) REQUIRE_FALSE(sim::set_member(document, set));
  sim::Loaded loaded = sim::load_scenario(document, viz::test_registry());
  if (!loaded.scenario) FAIL(loaded.errors.front().what);
  auto out =
      std::make_unique<viz::Session>(viz::Wish{std::make_shared<const sim::Scenario>(*std::move(loaded.scenario)), seed, {}});
  run_out(out->branch(0));
  return out;
}

/// A session, and the place in it at which actions are made.
struct User {
  std::unique_ptr<viz::Session> session;
  viz::Landing place{.branch = 0, .event = 1};

  Branch& branch() const { return session->branch(place.branch); }
  const sim::Timeline& timeline() const { return branch().timeline(); }
  viz::Pending pending() const { return branch().pending(viz::acting_event(timeline(), place.event)); }
  void go_to(sim::Time at) { place.event = timeline().last_until(at); }

  /// The states, disks and timers of the first nodes at the end of an instant.
  std::string states_at(sim::Time at, std::size_t nodes) const {
    std::string out;
    for (std::uint32_t node = 0; node < nodes; ++node) {
      const viz::Inspection seen = branch().inspect(node, timeline().last_until(at));
      out += seen.state.to_json() + seen.timers.to_json();
    }
    return out;
  }

  /// Returns the reason of a refusal, or "".
  std::string attempt(const HandAction& action) {
    auto rerun = viz::rerun_with(*session, place.branch, place.event, action);
    if (!rerun) return rerun.error().what;
    run_out(*rerun->branch);
    const auto landing = viz::adopt(*session, *std::move(rerun));
    if (landing) place = *landing;
    return landing ? "" : landing.error().what;
  }

  void act(const HandAction& action) {
    const sim::Time now = timeline().event(place.event).at;
    INFO(action.text << " after " << to_text(now));
    const std::size_t servers = branch().wish().scenario->systems.front().members.size();
    const std::string before = states_at(now, servers);
    const std::string refusal = attempt(action);
    INFO(refusal);
    REQUIRE(refusal.empty());
    CHECK(states_at(now, servers) == before);
    CHECK(timeline().event(timeline().last_until(now) + 1).at == timeline().event(place.event).at);
  }

  HandAction request(const std::string& label, const std::string& to = "") const {
    const std::vector<viz::RequestForm> forms = viz::request_forms(*branch().wish().scenario);
    const auto form = std::ranges::find(forms, label, &viz::RequestForm::label);
    REQUIRE(form != forms.end());
    return viz::request_action(*form, to);
  }
};

}  // namespace

TEST_CASE("an action gets the roundest time between two events", "[viz][hand]") {
  CHECK(viz::roundest_between(ms(0), ms(180)) == ms(100));
  CHECK(viz::roundest_between(ms(997), ms(1003)) == ms(1000));
  CHECK(viz::roundest_between(ms(100), ms(110)) == ms(101));
  CHECK(viz::roundest_between(sim::Time{7}, sim::Time{8}) == sim::Time{8});
}

TEST_CASE("each pending timer and message can come next, also with ties in time and a nemesis", "[viz][hand]") {
  const Sets sets = GENERATE(
      Sets{R"(clients=[{"count": 4}])"},
      Sets{kClients, "network.duplicate=30%",
           R"(nemesis={"every": "150ms", "mix": [{"partition": "any", "for": "50ms"}, {"clock": "any", "offset": "1ms"}]})"});
  User user{session_of(kThree, sets)};
  std::uint32_t skipped = 0;
  for (std::int64_t at = 500; at < 900; at += 97) {
    const viz::Landing start{.branch = 0, .event = user.session->branch(0).timeline().last_until(ms(at)) - 1};
    user.place = start;
    const viz::Pending pending = user.pending();
    for (const viz::PendingEvent& message : pending.messages) {
      user.place = start;
      user.act(viz::deliver_action(user.branch(), message));
      REQUIRE(user.timeline().event(user.place.event).kind == sim::RecordKind::deliver);
      const auto& delivered = user.timeline().messages[user.timeline().event(user.place.event).message];
      CHECK(delivered.from == message.from);
      CHECK(delivered.number == message.number);
      skipped += message.skip;
    }
    for (const viz::PendingEvent& timer : pending.timers) {
      user.place = start;
      user.act(viz::fire_action(user.branch(), timer));
      CHECK(user.timeline().event(user.place.event).node == timer.node);
      CHECK(sim::tree::text(user.branch().line_of(user.place.event), "type") == timer.type);
    }
  }
  CHECK(skipped > 0);
}

TEST_CASE("nodes are split into any groups, and a second split replaces the first", "[viz][hand]") {
  User user{session_of(kThree, {"systems.0.nodes=4"})};
  const auto cut = [&](std::uint32_t a, std::uint32_t b) { return user.branch().blocked(user.place.event, a, b); };
  user.act(viz::split_action(user.branch(), user.pending(), {{0, 3}, {1}, {2}}));
  CHECK((cut(0, 1) && cut(2, 1) && cut(2, 3) && !cut(0, 3)));
  user.act(viz::split_action(user.branch(), user.pending(), {{0, 1}, {2, 3}}));
  CHECK((!cut(0, 1) && cut(2, 1) && !cut(2, 3) && cut(0, 3)));
  user.act(viz::heal_action());
  CHECK_FALSE(cut(0, 3));
  CHECK_FALSE(user.pending().links_disturbed);
}

TEST_CASE("a request goes to an idle client, or else to a new one", "[viz][hand]") {
  User user{session_of(kThree, {kClients})};
  const auto sender = [&] { return user.timeline().nodes[user.timeline().event(user.place.event).node].name; };
  user.go_to(ms(500));
  user.act(user.request("put", "n2"));
  CHECK(sender() == "c3");
  user.act(user.request("get"));
  CHECK(sender() == "c4");
  user.go_to(ms(1500));
  user.act(user.request("get"));
  CHECK(sender() == "c3");
  CHECK(user.branch().wish().scenario->duration == ms(2000));
}

TEST_CASE("a fault in the quiet time makes the run longer, unless that changes the past", "[viz][hand]") {
  User user{session_of(kThree, {kClients, R"(faults=[{"at": "400ms", "crash": "n3"}])",
                                R"(nemesis={"every": "100ms", "mix": [{"pause": "any", "for": "1ms"}]})"})};
  user.go_to(ms(1500));
  user.act(viz::crash_action(user.branch(), 0));
  CHECK(user.branch().wish().scenario->faults_stop == ms(2000));
  CHECK(user.timeline().end == ms(3000));

  User late{session_of(kThree, {"quiet=0s"})};
  late.go_to(ms(1900));
  late.act(late.request("put"));
  CHECK(late.timeline().end == ms(4000));

  User refused{session_of(kThree, {R"(nemesis={"every": "100ms", "mix": [{"crash": "n3", "for": "1h"}]})"})};
  refused.go_to(ms(1500));
  CHECK(has(refused.attempt(viz::crash_action(refused.branch(), 0)), "faults stop at 1s"));
  CHECK(refused.session->size() == 1);
}

TEST_CASE("an action that cannot happen is refused with its reason", "[viz][hand]") {
  std::string reasons;
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    User swarm{session_of(kThree, {"swarm={}"}, seed)};
    reasons += swarm.attempt(viz::crash_action(swarm.branch(), 0));
  }
  CHECK(has(reasons, "swarm.faults=false"));

  User user{session_of(kThree)};
  CHECK(has(viz::why_not_by_hand(Branch(user.timeline(), "a.jsonl")), "a trace"));
  viz::Wish moves = user.branch().wish();
  moves.decisions.moves.emplace_back();
  CHECK(has(viz::why_not_by_hand(Branch(moves, "moves")), "explore"));
}

TEST_CASE("a run with decisions keeps those of its past, and its omitted faults", "[viz][hand]") {
  constexpr const char* kNemesis = R"(nemesis={"every": "100ms", "mix": [{"pause": "any", "for": "1ms"}]})";
  viz::Wish wish = session_of(kThree, {kClients, kNemesis})->branch(0).wish();
  const auto message = sim::Omission::Kind::message;
  wish.decisions.faults = {0, 1, 5};
  wish.decisions.omissions = {{message, sim::NodeId{0}, 0}, {message, sim::NodeId{0}, 100'000}};
  User user{std::make_unique<viz::Session>(wish)};
  run_out(user.branch());
  const auto pauses = [&] {
    std::vector<sim::Time> out;
    for (const sim::Timeline::Fault& fault : user.timeline().faults) {
      if (fault.kind == "pause") out.push_back(fault.begin);
    }
    return out;
  };
  const std::vector<sim::Time> before = pauses();
  user.go_to(ms(400));
  user.act(viz::fire_action(user.branch(), user.pending().timers.front()));
  CHECK(pauses() == before);
  CHECK(user.branch().wish().decisions.faults == std::vector<std::uint32_t>{1, 2, 6});
  CHECK(user.branch().wish().decisions.omissions == std::vector{wish.decisions.omissions.front()});
}

TEST_CASE("a fork goes on by hand, also with a new client, and loses its change before it", "[viz][hand]") {
  User user{session_of(kThree)};
  user.go_to(ms(400));
  const std::size_t fork = *user.session->fork(0, {.kind = viz::Change::Kind::crash, .event = user.place.event, .nodes = {1}});
  user.place.branch = fork;
  run_out(user.branch());
  user.go_to(ms(600));
  user.act(user.request("put"));
  CHECK_FALSE(user.pending().processes[1].up);
  user.act(viz::restart_action(user.branch(), 1));
  CHECK(user.pending().processes[1].up);

  user.place = {.branch = fork, .event = 1};
  user.act(user.request("put"));
  CHECK(user.branch().wish().decisions.empty());
}

TEST_CASE("shrunk runs go on by hand, beyond the violation at which they were cut", "[viz][hand]") {
  std::size_t with_decisions = 0;
  std::size_t longer = 0;
  for (const auto& file : std::filesystem::directory_iterator(FAULTLINE_SOURCE_DIR "/docs/museum/runs")) {
    if (!file.path().filename().string().starts_with("raft-")) continue;
    INFO(file.path().string());
    const sim::Value bundle = *sim::parse_json(*viz::test_door().read(file.path().string()));
    const sim::Loaded loaded = sim::load_scenario(sim::tree::at(bundle, "scenario"), viz::test_registry());
    REQUIRE(loaded.scenario);
    const sim::Decisions decisions = *sim::read_decisions(sim::tree::at(bundle, "decisions"), *loaded.scenario, "");
    if (decisions.empty() || !decisions.moves.empty() || sim::tree::integer(bundle, "events") > 1000) continue;
    const auto seed = static_cast<std::uint64_t>(sim::tree::integer(bundle, "seed"));
    User user{std::make_unique<viz::Session>(viz::Wish{std::make_shared<const sim::Scenario>(*loaded.scenario), seed, decisions})};
    run_out(user.branch());
    user.place.event = viz::instant_before(user.timeline(), static_cast<std::uint32_t>(user.timeline().events.size()));
    if (user.place.event == 0 || user.pending().messages.empty()) continue;
    const std::string refusal = user.attempt(viz::drop_action(user.branch(), user.pending().messages.front()));
    if (has(refusal, "swarm.faults=false")) continue;
    CHECK(refusal.empty());
    with_decisions += user.branch().wish().decisions.empty() ? 0U : 1U;
    longer += user.branch().wish().scenario->duration > loaded.scenario->duration ? 1U : 0U;
  }
  CHECK(with_decisions >= 5);
  CHECK(longer >= 5);
}

TEST_CASE("what is clicked by hand is saved as a scenario with the same run, and can be undone", "[viz][hand]") {
  viz::Pilot pilot(session_of(kThree), 1280, 1000);
  std::string saved;
  pilot.door.save_scenario = [&](const std::string&, const std::string& text, std::uint64_t) -> sim::Result<std::string> {
    saved = text;
    return std::string("saved");
  };
  std::vector<std::pair<std::uint64_t, std::uint32_t>> history;
  const auto place = [&] { return std::pair(pilot.ui.branch()->report()->digest, pilot.ui.focus.event()); };
  const auto act = [&](const Sets& clicks) {
    for (const std::string& name : clicks) pilot.click(name);
    history.push_back(place());
    pilot.finish();
    INFO(pilot.ui.notice);
    REQUIRE(pilot.ui.branch()->edits.size() == history.size());
  };
  viz::select(pilot.ui, 0, 1);
  act({"tab/By hand", "cluster/n2", "hand/menu/fire/ElectionTimeout"});
  while (!pilot.sees("hand/deliver/1")) pilot.click("hand/next");
  act({"hand/drop/0"});
  act({"hand/deliver/0"});
  CHECK(has(pilot.ui.timeline()->describe(pilot.ui.focus.event()), "n3 gets"));
  act({"hand/function", "hand/function/put", "hand/to", "hand/to/n2", "hand/send"});
  act({"hand/crash/n1"});
  act({"hand/restart/n1"});
  act({"hand/group/n2", "hand/group/n3", "hand/group/n3", "hand/split"});
  CHECK(pilot.ui.branch()->edits.back().text == "split n1 | n2 | n3");
  act({"hand/heal"});
  CHECK(pilot.ui.session->size() == 2);

  pilot.click("hand/argument/key");
  pilot.type("x");
  pilot.click("hand/send");
  CHECK(has(pilot.ui.hand.message, "expected an integer"));
  pilot.click("hand/save");
  CHECK(has(saved, R"("to": "n2", "f": "put")"));
  CHECK(session_of(saved)->branch(0).report()->digest == place().first);

  for (; !history.empty(); history.pop_back()) {
    pilot.type("u");
    pilot.finish();
    CHECK(place() == history.back());
  }
  CHECK(pilot.ui.session->size() == 1);
}

TEST_CASE("the directed scenarios take each request, timer and message that is offered", "[viz][hand]") {
  const std::string name = GENERATE(as<std::string>(), "raft/figure-8", "crdt/add-and-remove", "gossip/one-rumour",
                                    "saga/one-order", "services/one-breaker");
  INFO(name);
  User user{viz::test_session("scenarios/" + name + ".json", 1)};
  const viz::Landing middle{.branch = 0, .event = static_cast<std::uint32_t>(user.timeline().events.size() / 2)};
  user.place = middle;
  std::vector<HandAction> actions;
  for (const viz::RequestForm& form : viz::request_forms(*user.branch().wish().scenario))
    actions.push_back(viz::request_action(form, ""));
  REQUIRE_FALSE(actions.empty());
  const viz::Pending pending = user.pending();
  for (const viz::PendingEvent& timer : pending.timers) actions.push_back(viz::fire_action(user.branch(), timer));
  for (const viz::PendingEvent& message : pending.messages) actions.push_back(viz::drop_action(user.branch(), message));
  for (const HandAction& action : actions) {
    user.place = middle;
    user.act(action);
  }
}
