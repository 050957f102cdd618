// The viewer's whole past of an event, and the cuts that protocols announce.
#include <algorithm>

#include "sim/core/parse_json.hpp"
#include "sim/trace/cuts.hpp"
#include "tests/unit/catch.hpp"
#include "tests/unit/viz_scene_support.hpp"
#include "viz/model/clocks.hpp"
#include "viz/model/past.hpp"

namespace {

using namespace viz_support;  // NOLINT(google-build-using-namespace)
using viz::Kin;
using viz::Past;
using viz::Reach;
using viz::Scene;

/// Lamport's definition, word for word: a relation between all events up to one, closed under chains.
std::vector<std::vector<bool>> happened_before(const Timeline& timeline, std::uint32_t until) {
  std::vector<std::vector<bool>> before(until + 1, std::vector<bool>(until + 1, false));
  for (std::uint32_t b = 1; b <= until; ++b) {
    for (std::uint32_t a = 1; a < b; ++a) {
      const auto& first = timeline.event(a);
      const auto& second = timeline.event(b);
      before[a][b] = second.cause == a || (first.node != Timeline::kNone && first.node == second.node);
    }
  }
  for (std::uint32_t via = 1; via <= until; ++via) {
    for (std::uint32_t a = 1; a <= until; ++a) {
      if (!before[a][via]) continue;
      for (std::uint32_t b = 1; b <= until; ++b) before[a][b] = before[a][b] || before[via][b];
    }
  }
  return before;
}

// n1 tells n2, which tells n3. n1 goes on meanwhile, and tells n3 later.
//
//   - 1 start n1   2 start n2   3 start n3   4 Tell at n2 (of 1)
//   - 5 timer n1 (of 1)   6 Tell at n3 (of 4)   7 Tell at n3 (of 5)
Timeline rumour() {
  Maker make(3);
  for (std::uint32_t n = 0; n < 3; ++n) make.start(0, n);
  make.deliver(200, 1, 1, "Tell");
  make.timer(300, 0, 1, "Tick");
  make.deliver(400, 2, 4, "Tell");
  make.deliver(600, 2, 5, "Tell");
  return make.finish(1000);
}

// Three nodes record a cut. n2 does so twice, because it forgets the first time in a crash.
Timeline snapshot() {
  Maker make(3);
  for (std::uint32_t n = 0; n < 3; ++n) make.start(0, n);
  const std::uint32_t first = make.timer(300, 0, 1, "Begin");
  make.aside(RecordKind::note, first, "cut 1");
  const std::uint32_t forgotten = make.deliver(400, 1, first, "Marker");
  make.aside(RecordKind::note, forgotten, "cut 1");
  const std::uint32_t last = make.deliver(500, 1, first, "Marker");
  make.aside(RecordKind::note, last, "cut 1");
  make.aside(RecordKind::note, last, "cutting corners");
  make.aside(RecordKind::mark, last, "cut 1");
  make.timer(502, 0, first, "Pay");
  return make.finish(1000);
}

}  // namespace

TEST_CASE("what happened before an event is more than its causes", "[viz]") {
  const Timeline timeline = rumour();
  const Past past = viz::past_of(timeline, 7);
  CHECK(past.last == std::vector<std::uint32_t>{5, 4, 7});
  CHECK(past.count == 6);
  const Past earlier = viz::past_of(timeline, 6);
  CHECK(earlier.last == std::vector<std::uint32_t>{1, 4, 6});
  CHECK(earlier.count == 4);
  CHECK_FALSE(earlier.holds[5]);  // n1 had not told anybody of it
  const Past none = viz::past_of(timeline, 2);
  CHECK(none.last == std::vector<std::uint32_t>{0, 2, 0});
  CHECK(none.count == 0);
}

TEST_CASE("a sync that let a message leave is in its past, but not what the node did meanwhile", "[viz]") {
  Maker make(2);
  for (std::uint32_t n = 0; n < 2; ++n) make.start(0, n);
  const std::uint32_t writes = make.timer(100, 0, 1, "Write");
  const std::uint32_t meanwhile = make.timer(150, 0, 1, "Tick");
  const std::uint32_t sync = make.sync(200, 0, writes);
  const std::uint32_t later = make.sync(250, 0, meanwhile);
  const std::uint32_t arrives = make.deliver(300, 1, writes, {make.next_number(), 200}, "Tell");
  const Past past = viz::past_of(make.finish(1000), arrives);
  CHECK(past.holds[writes]);
  CHECK(past.holds[sync]);
  CHECK_FALSE(past.holds[meanwhile]);
  CHECK_FALSE(past.holds[later]);
  CHECK(past.last == std::vector<std::uint32_t>{sync, arrives});
  CHECK(past.count == 4);
}

/// Whether a sync was over when a message left its node, which belongs to the past of an event.
bool released(const Timeline& timeline, const std::vector<std::vector<bool>>& before, std::uint32_t sync, std::uint32_t event) {
  if (timeline.event(sync).kind != RecordKind::sync) return false;
  for (std::uint32_t e = sync + 1; e <= event; ++e) {
    if (timeline.event(e).kind != RecordKind::deliver || (e != event && !before[e][event])) continue;
    const Timeline::Message& message = timeline.messages[timeline.event(e).message];
    if (message.from == timeline.event(sync).node && timeline.event(sync).at <= message.sent) return true;
  }
  return false;
}

TEST_CASE("the past is what Lamport's definition says, in random runs", "[viz]") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    const Timeline timeline = random_timeline(seed, 2 + static_cast<std::uint32_t>(seed), 260);
    const auto until = static_cast<std::uint32_t>(timeline.events.size());
    const auto before = happened_before(timeline, until);
    for (std::uint32_t event = 1; event <= until; ++event) {
      const Past past = viz::past_of(timeline, event);
      REQUIRE(past.holds.size() == event + 1);
      std::size_t count = 0;
      std::vector<std::uint32_t> last(timeline.nodes.size(), 0);
      for (std::uint32_t e = 1; e <= until; ++e) {
        const bool in_past = before[e][event] || released(timeline, before, e, event);
        if (e < event) REQUIRE(past.holds[e] == in_past);
        if (e > event) REQUIRE_FALSE(in_past);
        const std::uint32_t node = timeline.event(e).node;
        if (node == Timeline::kNone || (e != event && !in_past)) continue;
        last[node] = e;
        count += e == event ? 0 : 1;
      }
      REQUIRE(past.last == last);
      REQUIRE(past.count == count);
    }
  }
}

TEST_CASE("the focus tells the whole past from the chain of causes", "[viz]") {
  const Timeline timeline = rumour();
  viz::Focus focus;
  focus.set(timeline, 7, viz::Focus::kHops, Reach::whole_past);
  REQUIRE(focus.whole_past() != nullptr);
  CHECK(focus.kin(5) == Kin::past);
  CHECK(focus.kin(1) == Kin::past);
  CHECK(focus.kin(4) == Kin::before);
  CHECK(focus.kin(7) == Kin::self);
  focus.set(timeline, 1, viz::Focus::kHops, Reach::whole_past);
  CHECK(focus.kin(4) == Kin::none);  // an effect: the past is shown alone
  focus.set(timeline, 1);
  CHECK(focus.whole_past() == nullptr);
  CHECK(focus.kin(4) == Kin::future);
}

TEST_CASE("a line ends the whole past in each lane", "[viz]") {
  View view(rumour());
  view.show({0, 1000});
  CHECK(view.compose().cuts.empty());
  view.focus.set(view.timeline, 6, viz::Focus::kHops, Reach::whole_past);
  for (const viz::Detail detail : {viz::Detail::arrows, viz::Detail::bundles, viz::Detail::rates}) {
    view.input.detail = detail;
    const Scene scene = view.compose();
    REQUIRE(scene.cuts.size() == 1);
    CHECK(scene.cuts[0].past);
    const auto& places = scene.cuts[0].places;
    REQUIRE(places.size() == 3);
    CHECK(places[0].x == 7);  // after the start of n1, and before its timer at 300
    CHECK(places[1].x == 207);
    CHECK(places[2].x == 407);
    // The last events are visible from any distance.
    for (const std::uint32_t last : {1U, 4U, 6U}) {
      CHECK(std::any_of(scene.dots.begin(), scene.dots.end(), [&](const viz::Dot& dot) { return dot.event == last; }));
    }
  }
}

TEST_CASE("cuts are found in the notes of the nodes", "[viz]") {
  const auto cuts = sim::cuts_of(snapshot());
  REQUIRE(cuts.size() == 1);
  CHECK(cuts[0].text == "cut 1");
  CHECK(cuts[0].places == std::vector<sim::Cut::Place>{{0, 4}, {1, 6}});
  CHECK(cuts[0].first == 4);
  CHECK(cuts[0].last == 6);
  CHECK(cuts[0].event_at(1) == 6);
  CHECK(cuts[0].event_at(2) == 0);
  CHECK(sim::cuts_of(rumour()).empty());
}

TEST_CASE("two systems may have cuts of the same number", "[viz]") {
  Maker make(std::vector<Timeline::Node>{{"a1", "bank", "", ""}, {"b1", "shop", "", ""}});
  for (std::uint32_t n = 0; n < 2; ++n) make.aside(RecordKind::note, make.start(0, n), "cut 1");
  CHECK(sim::cuts_of(make.finish(10)).size() == 2);
}

TEST_CASE("a cut is drawn directly before the events with its notes", "[viz]") {
  View view(snapshot());
  view.show({0, 1000});
  Scene scene = view.compose();
  REQUIRE(scene.cuts.size() == 1);
  CHECK_FALSE(scene.cuts[0].past);
  CHECK(scene.cuts[0].label == "cut 1");
  REQUIRE(scene.cuts[0].places.size() == 2);  // n3 has no part in it
  CHECK(scene.cuts[0].places[0].x == 293);
  CHECK(scene.cuts[0].places[1].x == 493);
  CHECK(scene.cuts[0].places[0].y0 == 46);
  CHECK(scene.cuts[0].places[1].y1 == 46 + 2 * 44);

  view.show({350, 1350});  // its first place is to the left
  CHECK(view.compose().cuts.size() == 1);
  view.show({600, 1600});
  CHECK(view.compose().cuts.empty());
}

TEST_CASE("logical clocks are found by their names", "[viz]") {
  const auto parsed = sim::parse_json(R"({"state":{"lamport":{"time":12},"vector":{"counts":[3,4]},"clock":7,"clocks":[],
      "vector_of_words":["a"],"hybrid":{"time":1,"counter":2},"clock_name":"x"},"disk":{"clock":9}})");
  REQUIRE(parsed.ok());
  std::vector<viz::LogicalClock> found = viz::logical_clocks(*parsed);
  std::sort(found.begin(), found.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  CHECK(found == std::vector<viz::LogicalClock>{{"clock", "7"}, {"lamport", "12"}, {"vector", "[3,4]"}});
  CHECK(viz::logical_clocks(sim::Value{}).empty());
}
