// Captions, the labels of arrows, and what a horizon hides.
#include <algorithm>

#include "sim/scenario/narration.hpp"
#include "viz/model/arrow_labels.hpp"
#include "viz/panels/acting.hpp"
#include "viz/panels/captions.hpp"

#include "pilot.hpp"
#include "tests/unit/catch.hpp"

namespace {

using viz::Pilot;

const char* const kFigure8 = "scenarios/raft/figure-8.json";

std::unique_ptr<viz::Session> session_with(const std::string& path, const std::vector<std::string>& sets, std::uint64_t seed = 1) {
  auto wish = viz::test_door().open(path, sets, seed);
  INFO((wish.ok() ? "" : wish.error().what));
  REQUIRE(wish.ok());
  auto out = std::make_unique<viz::Session>(*std::move(wish));
  while (out->branch(0).advance(100'000)) {
  }
  return out;
}

std::string mistake_in(const std::string& set) {
  const auto wish = viz::test_door().open(kFigure8, {set}, 1);
  return wish.ok() ? "" : wish.error().where + ": " + wish.error().what;
}

bool has_label(const Pilot& pilot, const std::string& label) { return std::ranges::count(pilot.ui.views[0].captions, label) > 0; }

}  // namespace

TEST_CASE("each directed scenario reaches all its captions, in every seed", "[viz]") {
  for (const char* name : {"raft/figure-8", "synod/two-proposers", "gossip/one-rumour", "crdt/add-and-remove", "saga/one-order",
                           "services/one-breaker"}) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      INFO(name << ", seed " << seed);
      viz::Ui ui;
      viz::open_session(ui, viz::test_session("scenarios/" + std::string(name) + ".json", seed));
      REQUIRE(viz::slides(ui).size() >= 4);
      for (const viz::Slide& slide : viz::slides(ui)) {
        CHECK(slide.missed.empty());
        CHECK(slide.from < slide.until);
      }
    }
  }
}

TEST_CASE("one key steps through the captions, and ends at the whole run", "[viz]") {
  Pilot pilot(viz::test_session(kFigure8, 1), 1280, 720);
  const viz::Range whole = pilot.ui.range;
  pilot.click("captions");
  const std::size_t count = viz::slides(pilot.ui).size();
  for (std::size_t i = 0; i < count; ++i) {
    REQUIRE(pilot.ui.slide == i);
    CHECK(pilot.ui.range.length() < whole.length() / 3);
    CHECK_FALSE(pilot.sees("tab/Event"));
    CHECK(viz::hides_verdict(pilot.ui) == (i + 1 < count));
    pilot.type("y");
  }
  CHECK_FALSE(pilot.ui.slide);
  CHECK(pilot.ui.range == whole);

  pilot.key(viz::Key::page_down);
  pilot.key(viz::Key::page_down);
  pilot.key(viz::Key::page_up);
  CHECK(pilot.ui.slide == 0U);
  pilot.key(viz::Key::escape);
  CHECK_FALSE(pilot.ui.slide);
}

TEST_CASE("a caption hides what lies ahead, also when the whole run is in the range", "[viz]") {
  Pilot pilot(viz::test_session(kFigure8, 1), 1280, 720);
  const sim::Timeline& timeline = *pilot.ui.timeline();
  for (std::size_t i = 0; i + 1 < viz::slides(pilot.ui).size(); ++i) {
    for (const viz::Scale scale : {viz::Scale::time, viz::Scale::events}) {
      viz::show_slide(pilot.ui, i);
      viz::set_scale(pilot.ui, scale);
      viz::fit(pilot.ui);
      pilot.wait();
      const sim::Time until = viz::slides(pilot.ui)[i].until;
      const viz::Scene& scene = pilot.ui.views[0].scene;
      REQUIRE(scene.horizon_x);
      REQUIRE_FALSE(scene.arrows.empty());
      const float right = *scene.horizon_x + 0.01F;
      for (const viz::Dot& dot : scene.dots) CHECK(timeline.event(dot.event).at <= until);
      for (const viz::Ribbon& ribbon : scene.ribbons) CHECK(ribbon.x1 <= right);
      for (const viz::Shade& shade : scene.shades) CHECK(timeline.faults[shade.fault].begin <= until);
      for (const viz::ArrowLine& arrow : scene.arrows) {
        const sim::Timeline::Message& message = timeline.messages[arrow.message];
        CHECK(message.sent <= until);
        CHECK(arrow.x1 <= right);
        if (message.event != 0 && message.ended > until) CHECK_FALSE(arrow.inside);
      }
    }
  }
}

TEST_CASE("the logs beside caption (c) are those of the paper's Figure 8", "[viz]") {
  Pilot pilot(viz::test_session(kFigure8, 1), 1280, 720);
  viz::show_slide(pilot.ui, 4);
  pilot.wait();
  REQUIRE(viz::slides(pilot.ui)[4].text.starts_with("(c)"));
  const viz::Scene& scene = pilot.ui.views[0].scene;
  std::vector<std::vector<std::uint64_t>> logs;
  for (const viz::LogCells& log : scene.logs) {
    if (log.x > *scene.horizon_x) logs.push_back(log.terms);
  }
  // In the paper only S1 has the entry of term 4. Here S2 has it too, which is still no majority.
  CHECK(logs == std::vector<std::vector<std::uint64_t>>{{1, 2, 4}, {1, 2, 4}, {1, 2}, {1}, {1, 3}});
}

TEST_CASE("an event beyond a caption ends the captions", "[viz]") {
  Pilot pilot(viz::test_session(kFigure8, 1), 1280, 720);
  pilot.type("y");
  const std::uint32_t last = pilot.ui.timeline()->last_until(viz::slides(pilot.ui)[0].until);
  viz::select(pilot.ui, 0, last);
  pilot.wait();
  CHECK(pilot.ui.slide == 0U);
  CHECK(pilot.sees("tab/Event"));
  pilot.key(viz::Key::right);
  CHECK_FALSE(pilot.ui.slide);
}

TEST_CASE("a caption's cue comes when a fault with that cue begins", "[viz]") {
  const std::vector<std::string> cues{R"({"node": "any", "becomes": "leader"})",
                                      R"({"node": "any", "becomes": "candidate", "after": "3ms"})",
                                      R"({"node": "n2", "gets": "AppendEntries", "skip": 3})",
                                      R"({"node": "any", "sends": "Vote", "fields": {"granted": true}, "skip": 1})",
                                      R"({"node": {"role": "leader"}, "sends": "AppendEntries", "to": "n3", "skip": 2})",
                                      R"({"node": "any", "gets": "Vote", "skip": 1})",
                                      R"({"node": "n1", "starts": true})"};
  std::size_t reached = 0;
  for (const std::string& cue : cues) {
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      INFO(cue << ", seed " << seed);
      const std::string faults = R"(faults=[{"at": "1s", "for": "100ms", "crash": "n1"}, {"pause": "n5", "for": "1ms", "when": )";
      viz::Ui ui;
      viz::open_session(
          ui,
          session_with("scenarios/raft/partition.json",
                       {"duration=2s", "quiet=0s", faults + cue + "}]", R"(captions=[{"text": "x", "when": )" + cue + "}]"}, seed));
      const auto& happened = ui.timeline()->faults;
      const auto pause = std::ranges::find(happened, "pause", &sim::Timeline::Fault::kind);
      const viz::Slide& slide = viz::slides(ui).front();
      REQUIRE(slide.missed.empty() == (pause != happened.end()));
      if (!slide.missed.empty()) continue;
      CHECK(slide.until == pause->begin);
      ++reached;
    }
  }
  CHECK(reached >= 20);
}

TEST_CASE("a caption that the run does not reach is left out by name", "[viz]") {
  Pilot pilot(session_with(kFigure8, {R"(captions=[{"text": "a", "when": {"node": "S3", "becomes": "leader"}},
                                                   {"text": "b", "at": "50ms"}, {"text": "c", "at": "1h"}])"}));
  pilot.type("y");
  CHECK(pilot.ui.slide == 1U);
  CHECK(pilot.ui.notice == "caption 1 is left out: its cue (becomes leader) does not come");
  pilot.type("y");
  CHECK_FALSE(pilot.ui.slide);
  CHECK(pilot.ui.notice == "caption 3 is left out: the run ends at 0.375s");
}

TEST_CASE("a cue that came only before the previous caption says so", "[viz]") {
  viz::Ui ui;
  viz::open_session(ui, session_with(kFigure8, {R"(captions=[{"text": "a", "at": "50ms"},
                                                            {"text": "b", "when": {"node": "S2", "becomes": "leader"}}])"}));
  CHECK(viz::slides(ui)[1].missed == "its cue (becomes leader) does not come after caption 1, which is at 0.05s");
}

TEST_CASE("mistakes in captions and labels have their place", "[viz]") {
  const auto says = [](const std::string& set, const std::string& start) {
    INFO(mistake_in(set));
    CHECK(mistake_in(set).starts_with(start));
  };
  says(R"(captions={"text": "x"})", "/captions: expected a list");
  says(R"(captions=[{"text": "x"}])", R"(/captions/0: expected "at")");
  says(R"(captions=[{"text": "", "at": "1ms"}])", "/captions/0/text: it is empty");
  says(R"(captions=[{"text": "x", "at": "2ms"}, {"text": "y", "at": "1ms"}])", "/captions/1/at: captions are in the order");
  says(R"(captions=[{"text": "x", "at": "2ms", "from": "3ms"}])", "/captions/0/from: ");
  says(R"(captions=[{"text": "x", "when": {"gets": "Vot"}}])", "/captions/0/when/gets: unknown message");
  says(R"(captions=[{"text": "x", "when": {"gets": "Vote", "after": {"uniform": ["0s", "1s"]}}}])", "/captions/0/when/after: ");
  says(R"(labels={"Vot": "x"})", "/labels/Vot: unknown message");
  says(R"(labels={"Vote": "{grantd}"})", "/labels/Vote: unknown field");
  says(R"(labels={"Vote": "{granted"})", "/labels/Vote: found");
}

TEST_CASE("arrows show the fields that the story is about", "[viz]") {
  {
    const Pilot raft(viz::test_session(kFigure8, 1));
    CHECK(has_label(raft, "granted=true"));
    CHECK(has_label(raft, "granted=false"));
    CHECK(has_label(raft, "[2]"));
  }
  {
    const Pilot synod(viz::test_session("scenarios/synod/two-proposers.json", 1));
    CHECK(has_label(synod, "4: v1"));
    CHECK(has_label(synod, "1, has none"));
  }
  {
    const Pilot crdt(viz::test_session("scenarios/crdt/add-and-remove.json", 1));
    CHECK(has_label(crdt, "has [x n1:2], seen [n1 2]"));
  }
  const Pilot misspelt(session_with(kFigure8, {R"(labels={"AppendEntries": "{entries.trem}"})"}));
  CHECK(has_label(misspelt, "?"));
}

TEST_CASE("a label keeps the number of a name if that tells two names apart", "[viz]") {
  sim::Timeline timeline;
  timeline.texts = {"", "Put"};
  viz::Contents contents;
  for (const char* value : {"a.1111111", "a.2222222", "b.3333333:4", "0.1234567s"}) {
    contents.event_fields.push_back(R"({"value": ")" + std::string(value) + "\"}");
    timeline.messages.push_back({.event = static_cast<std::uint32_t>(contents.event_fields.size()), .type = 1});
  }
  sim::Narration narration;
  narration.labels["Put"].pieces.push_back({.text = "", .field = "value"});
  CHECK(viz::labels_of(timeline, contents, narration) == std::vector<std::string>{"a.1111111", "a.2222222", "b:4", "0.1234567s"});
}
