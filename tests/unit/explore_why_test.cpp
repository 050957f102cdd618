// Why: the event that made a failure likely, tested with protocols whose random choices have known odds.
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/core/digest.hpp"
#include "sim/shrink/look.hpp"
#include "sim/shrink/why.hpp"
#include "tests/unit/catalog_support.hpp"
#include "tests/unit/scenario_support.hpp"

namespace {

using namespace toy;  // NOLINT(google-build-using-namespace)
using explore::Reasons;

constexpr std::uint64_t kThrow = 50;   // the tick at which a gambler throws its dice
constexpr std::uint64_t kNotice = 90;  // the tick at which the claim sees that it lost

/// Ticks every ten milliseconds. One throw in ten is lost, and nobody notices for a while.
struct Gambler {
  std::uint64_t ticks = 0;
  bool lost = false;
  SIM_DESCRIBE(Gambler, ticks, lost)
  using Inbox = Accepts<Tick>;
  void start(Ctx& ctx) { ctx.set_timer(Tick{}, 10_ms); }
  void on(Ctx& ctx, const Tick&) {
    if (++ticks == kThrow) lost = ctx.stream("dice").chance(Ratio::percent(10));
    ctx.set_timer(Tick{}, 10_ms);
  }
};

/// A registry with one protocol, whose claim is that no node ever has this flaw.
template <class N>
Registry never(const std::string& protocol, const std::string& claim, bool (*flawed)(const N&)) {
  check::Spec<N> spec(protocol, "A protocol with one flaw");
  spec.always(claim, "no node has the flaw", [flawed](const check::Cluster<N>& c, NodeId changed) -> check::Violation {
    if (!flawed(c.node(changed))) return {};
    return c.name(changed) + " has the flaw";
  });
  Registry out;
  out.add(spec);
  return out;
}

const Registry& gamblers() {
  static const Registry all =
      never<Gambler>("gambler", "solvent", [](const Gambler& it) { return it.lost && it.ticks >= kNotice; });
  return all;
}

Scenario casino() {
  Loaded loaded = load_scenario(parsed(R"({"name": "casino", "systems": [{"protocol": "gambler", "nodes": 3}], "duration": "2s"})"),
                                gamblers());
  REQUIRE(loaded.scenario);
  return *std::move(loaded.scenario);
}

std::uint64_t failing_seed(const Scenario& scenario) {
  for (std::uint64_t seed = 1; seed < 1000; ++seed) {
    Run run(scenario, seed);
    run.finish();
    if (run.violated()) return seed;
  }
  FAIL("no seed fails");
  return 0;
}

Reasons reasons(const ShrinkCase& of, std::uint64_t work = 20'000'000) {
  auto out = explore::why(of, explore::fates_of(of), work);
  REQUIRE(out.ok());
  return *std::move(out);
}

/// Decides at random at its start whether it can lose at all, and throws its dice later.
struct Heir {
  std::uint64_t ticks = 0;
  bool cursed = false;
  bool lost = false;
  SIM_DESCRIBE(Heir, ticks, cursed, lost)
  using Inbox = Accepts<Tick>;
  void start(Ctx& ctx) {
    cursed = ctx.stream("birth").chance(Ratio::percent(30));
    ctx.set_timer(Tick{}, 10_ms);
  }
  void on(Ctx& ctx, const Tick&) {
    if (++ticks == kThrow) lost = cursed && ctx.stream("dice").chance(Ratio::percent(40));
    ctx.set_timer(Tick{}, 10_ms);
  }
};

}  // namespace

TEST_CASE("what a node draws at its start is not told if a later event decided more", "[why]") {
  static const Registry all = never<Heir>("heir", "solvent", [](const Heir& it) { return it.lost && it.ticks >= kNotice; });
  Loaded loaded =
      load_scenario(parsed(R"({"name": "heirs", "systems": [{"protocol": "heir", "nodes": 1}], "duration": "2s"})"), all);
  REQUIRE(loaded.scenario);
  const ShrinkCase of{*loaded.scenario, failing_seed(*loaded.scenario), {}};
  const Reasons found = reasons(of);
  REQUIRE(found.turns.size() == 1);
  CHECK(found.turns[0].before.at > Time{});
  CHECK(found.turns[0].after.percent() == 100);
}

TEST_CASE("the decisive event is the throw of the dice, not the moment when the loss is seen", "[why]") {
  const Scenario scenario = casino();
  const ShrinkCase of{scenario, failing_seed(scenario), {}};
  const Reasons found = reasons(of);
  REQUIRE(found.complete);
  CHECK_FALSE(found.inevitable);
  CHECK(found.violation.name == "gambler.solvent");
  REQUIRE(found.turns.size() == 1);

  // The same event, found by looking at every state.
  Run run(scenario, of.seed);
  const auto lost = [&](NodeId id) { return *node_state(run, id).find("state")->find("lost")->boolean(); };
  while (run.step() && !lost(NodeId{0}) && !lost(NodeId{1}) && !lost(NodeId{2})) {
  }
  CHECK(found.turns[0].event == run.world().last().event);
  // One of three throws in ten, by the time of this one: the others may be over.
  CHECK(found.turns[0].before.percent() >= 5);
  CHECK(found.turns[0].before.percent() <= 35);
  CHECK(found.turns[0].after.percent() == 100);

  REQUIRE(found.curve.size() > 30);
  for (const explore::Risk& risk : found.curve) {
    if (risk.event >= index(found.turns[0].event)) CHECK(risk.percent() == 100);
    if (risk.event < index(found.turns[0].event)) CHECK(risk.percent() < 50);
  }
}

TEST_CASE("the same case has the same reasons, whoever tries the futures and in whichever order", "[why]") {
  const Scenario scenario = casino();
  const ShrinkCase of{scenario, failing_seed(scenario), {}};
  const Reasons once = reasons(of);
  const auto backwards = [&](const explore::Sought& sought, std::uint64_t end, std::span<const explore::Future> futures) {
    explore::Futures mine(of, sought, end);
    std::vector<explore::Fate> out(futures.size());
    for (std::size_t i = futures.size(); i-- > 0;) out[i] = mine.fate(futures[i]);
    return std::optional(std::move(out));
  };
  const auto again = explore::why(of, backwards, 20'000'000);
  REQUIRE(again.ok());
  CHECK(again->futures == once.futures);
  CHECK(again->events == once.events);
  REQUIRE(again->turns.size() == once.turns.size());
  for (std::size_t i = 0; i < once.turns.size(); ++i) CHECK(again->turns[i].event == once.turns[i].event);
  for (std::size_t i = 0; i < once.curve.size(); ++i) CHECK(again->curve[i].failed == once.curve[i].failed);
}

TEST_CASE("what every run does is inevitable, whichever kind of claim says so", "[why]") {
  for (const std::string setting :
       {R"(systems.0.config={"limit":50})", R"(systems.0.mutant="tires")", R"(systems.0.mutant="deaf")"}) {
    INFO(setting);
    const ShrinkCase of{scenario({setting, "duration=40s"}), 1, {}};
    const Reasons found = reasons(of);
    CHECK(found.inevitable);
    CHECK(found.complete);
    CHECK(found.turns.empty());
  }
}

TEST_CASE("a violated history has decisive events too", "[why]") {
  const ShrinkCase of{catalog_support::scenario("mutants/raft-read-no-quorum.json"), 1, {}};
  const Reasons found = reasons(of);
  CHECK(found.violation.kind == "history");
  CHECK((found.inevitable || !found.turns.empty()));
}

TEST_CASE("without a violation there is no reason, and without a budget only a beginning", "[why]") {
  const ShrinkCase sound{scenario(), 1, {}};
  CHECK(explore::why(sound, explore::fates_of(sound), 1000).error().what == "the run violates no claim");
  const Scenario gambling = casino();
  const ShrinkCase of{gambling, failing_seed(gambling), {}};
  const Reasons little = reasons(of, 1);
  CHECK_FALSE(little.complete);
  CHECK(little.turns.empty());
}

TEST_CASE("a timeline is told the risk up to the violation, with a step at the decisive event", "[why]") {
  const Scenario scenario = casino();
  const ShrinkCase of{scenario, failing_seed(scenario), {}};
  const auto found = explore::glance(of);
  REQUIRE(found);
  REQUIRE(found->turns.size() == 1);
  Timeline timeline;
  timeline.events.resize(index(found->violation.event));
  explore::tell(*found, timeline);
  REQUIRE(timeline.decisive.size() == 1);
  const Timeline::Decisive& decisive = timeline.decisive[0];
  CHECK(decisive.event == index(found->turns[0].event));
  CHECK(timeline.most_decisive() == &decisive);
  const auto risk_after = [&](std::uint32_t event) {
    const auto at = std::find_if(timeline.risk.begin(), timeline.risk.end(), [&](const auto& risk) { return risk.event == event; });
    return at == timeline.risk.end() ? std::uint32_t{1000} : at->percent;
  };
  CHECK(risk_after(decisive.event - 1) == decisive.before);
  CHECK(risk_after(decisive.event) == decisive.after);
  for (std::size_t i = 1; i < timeline.risk.size(); ++i) {
    CHECK(timeline.risk[i - 1].event < timeline.risk[i].event);
    CHECK(timeline.risk[i - 1].at <= timeline.risk[i].at);
  }
  CHECK(timeline.risk.back().event == index(found->violation.event));
  CHECK(timeline.risk.back().percent == 100);

  // A handler's messages wait for its disk. So the result names the handler, not the sync with which its message left.
  const auto number = static_cast<std::uint32_t>(index(found->turns[0].event));
  Timeline::Event& event = timeline.events[number - 1];
  event = {.at = found->turns[0].after.at, .cause = number - 1, .node = 0, .kind = RecordKind::sync};
  explore::tell(*found, timeline);
  CHECK(timeline.decisive.front().event == number - 1);
  timeline.messages.push_back({.sent = event.at, .ended = event.at, .cause = number - 2, .from = 0, .to = 1});
  explore::tell(*found, timeline);
  CHECK(timeline.decisive.front().event == number - 2);

  const ShrinkCase sure{toy::scenario({R"(systems.0.config={"limit":50})", "duration=40s"}), 1, {}};
  explore::tell(explore::glance(sure).value(), timeline);
  CHECK(timeline.risk.empty());
  CHECK(timeline.most_decisive() == nullptr);
}

TEST_CASE("a glance ends when nobody wants to know more", "[why]") {
  const Scenario scenario = casino();
  const ShrinkCase of{scenario, failing_seed(scenario), {}};
  int asked = 0;
  const auto some = explore::glance(of, [&] { return ++asked < 100; });
  REQUIRE(some);
  CHECK(asked == 100);
  CHECK_FALSE(some->complete);
  CHECK(some->turns.empty());
  Timeline timeline;
  explore::tell(*some, timeline);
  CHECK(timeline.risk.empty());  // an event that was not tried has an unknown risk, not a risk of zero
  CHECK_FALSE(explore::glance({toy::scenario(), 1, {}}));
}

namespace {

struct Confide {
  SIM_DESCRIBE(Confide)
};
struct Secret {
  SIM_DESCRIBE(Secret)
};

/// The first node tells the second a secret, once, at a random time. The second keeps it only in its memory.
struct Confidant {
  bool knows = false;
  SIM_DESCRIBE(Confidant, knows)
  using Inbox = Accepts<Tick, Confide, Secret>;
  void start(Ctx& ctx) {
    knows = ctx.self() == ctx.peers().front();
    if (knows) ctx.set_timer(Confide{}, ctx.jitter(50_ms, 60_ms));
    ctx.set_timer(Tick{}, ctx.jitter(5_ms, 15_ms));
  }
  void on(Ctx& ctx, const Tick&) { ctx.set_timer(Tick{}, ctx.jitter(5_ms, 15_ms)); }
  void on(Ctx& ctx, const Confide&) { ctx.send(ctx.peers().back(), Secret{}); }
  void on(Ctx&, NodeId, const Secret&) { knows = true; }
};

Scenario confidants(const std::string& faults, const std::string& duration = "1s") {
  static const Registry all = [] {
    check::Spec<Confidant> spec("confidant", "Keeps a secret");
    spec.always("known", "after 500 ms, all know it", [](const check::Cluster<Confidant>& c, NodeId changed) -> check::Violation {
      if (c.now() < Time{} + 500_ms || !c.up(changed) || c.node(changed).knows) return {};
      return c.name(changed) + " does not know it";
    });
    Registry out;
    out.add(spec);
    return out;
  }();
  Loaded loaded = load_scenario(parsed(R"({"name": "secret", "systems": [{"protocol": "confidant", "nodes": 2}], "faults": )" +
                                       faults + R"(, "duration": ")" + duration + "\"}"),
                                all);
  REQUIRE(loaded.scenario);
  return *std::move(loaded.scenario);
}

}  // namespace

TEST_CASE("the decisive fault is the one that does the harm, and not the first or the last", "[why]") {
  const ShrinkCase of{confidants(R"([{"at": "10ms", "for": "10ms", "crash": "n2"}, {"at": "200ms", "for": "10ms", "crash": "n2"},
                                     {"at": "300ms", "for": "10ms", "crash": "n2"}, {"at": "400ms", "for": "10ms", "pause": "n1"}])"),
                      1,
                      {}};
  const Reasons found = reasons(of);
  REQUIRE(found.fault);
  CHECK(found.fault->after.at == Time{} + 200_ms);
  CHECK(found.fault->before.percent() == 0);
  CHECK(found.fault->after.percent() == 100);

  Timeline timeline;
  timeline.events.resize(index(found.violation.event));
  explore::tell(found, timeline);
  REQUIRE(timeline.most_decisive() != nullptr);
  CHECK(timeline.most_decisive()->event == index(found.fault->event));
  CHECK(timeline.most_decisive()->text() == "0 % before it, 100 % after it, if no other fault follows");
}

TEST_CASE("a fault that changes nothing is not decisive", "[why]") {
  const std::string faults = R"([{"at": "40ms", "for": "100ms", "partition": "n1"}])";
  const Reasons cut = reasons({confidants(faults), 1, {}});
  REQUIRE(cut.fault);
  CHECK(cut.fault->after.at == Time{} + 40_ms);

  Loaded loaded = load_scenario(parsed(R"({"name": "casino", "systems": [{"protocol": "gambler", "nodes": 3}], "duration": "2s",
                                           "faults": [{"at": "200ms", "for": "1s", "partition": "n1"}]})"),
                                gamblers());
  REQUIRE(loaded.scenario);
  const Reasons gambled = reasons({*loaded.scenario, failing_seed(*loaded.scenario), {}});
  CHECK_FALSE(gambled.fault);
  CHECK(gambled.turns.size() == 1);
}

TEST_CASE("in a shrunk run, the risk rises at the message that is left out, although the run ends at its violation", "[why]") {
  const Decisions lost{.omissions = {{Omission::Kind::message, NodeId{0}, 0}}};
  const Time violated = reasons({confidants("[]"), 1, lost}).violation.at;
  const Reasons found = reasons({confidants("[]", to_text(violated - Time{} + 1_ns)), 1, lost});
  CHECK(found.sought.calm);
  CHECK_FALSE(found.inevitable);
  REQUIRE(found.turns.size() == 1);
  CHECK(found.turns[0].after.at >= Time{} + 50_ms);
  CHECK(found.turns[0].after.at <= Time{} + 60_ms);
  CHECK(found.turns[0].before.percent() == 0);
  CHECK(found.turns[0].after.percent() == 100);
}

namespace {

/// Breaks its claim at its first tick, whenever that is.
struct Doomed {
  bool ticked = false;
  SIM_DESCRIBE(Doomed, ticked)
  using Inbox = Accepts<Tick>;
  void start(Ctx& ctx) { ctx.set_timer(Tick{}, ctx.jitter(1_ms, 500_ms)); }
  void on(Ctx&, const Tick&) { ticked = true; }
};

}  // namespace

TEST_CASE("a start is not decisive if it only decides how soon the run fails", "[why]") {
  static const Registry all = never<Doomed>("doomed", "quiet", [](const Doomed& it) { return it.ticked; });
  Loaded loaded =
      load_scenario(parsed(R"({"name": "doom", "systems": [{"protocol": "doomed", "nodes": 1}], "duration": "2s"})"), all);
  REQUIRE(loaded.scenario);
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const Reasons found = reasons({*loaded.scenario, seed, {}});
    CHECK(found.inevitable);
    CHECK(found.turns.empty());
  }
}

namespace {

Reasons reasons_with_spare(const ShrinkCase& of, std::uint64_t spare) {
  auto out = explore::why(of, explore::fates_of(of), {.precision = explore::Precision::quick, .work = 20'000'000, .spare = spare});
  REQUIRE(out.ok());
  return *std::move(out);
}

}  // namespace

TEST_CASE("a brief search finds the throw of the dice with a small part of the futures", "[why]") {
  const Scenario scenario = casino();
  const ShrinkCase of{scenario, failing_seed(scenario), {}};
  const Reasons quick = explore::glance(of).value();
  const Reasons brief = reasons_with_spare(of, 0);
  CHECK(brief.brief);
  CHECK(brief.complete);
  REQUIRE(brief.turns.size() == 1);
  CHECK(brief.turns[0].event == quick.turns.at(0).event);
  CHECK(5 * brief.futures < quick.futures);

  // Spare events make its figures those of the quick search, and enough of them make it that search.
  const Reasons exact = reasons_with_spare(of, 200'000);
  CHECK(exact.brief);
  CHECK(exact.turns.at(0).before.tried > brief.turns[0].before.tried);
  CHECK(exact.turns.at(0).before.failed == quick.turns[0].before.failed);
  CHECK(reasons_with_spare(of, 100'000'000).futures == quick.futures);
}

TEST_CASE("a brief search finds the fault that does the harm, also if another ends at that instant", "[why]") {
  const ShrinkCase of{confidants(R"([{"at": "10ms", "for": "190ms", "pause": "n2"}, {"at": "250ms", "for": "10ms", "pause": "n1"},
                                     {"at": "260ms", "for": "10ms", "crash": "n2"}, {"at": "400ms", "for": "10ms", "crash": "n2"}])"),
                      1,
                      {}};
  const Reasons brief = reasons_with_spare(of, 0);
  REQUIRE(brief.fault);
  CHECK(brief.fault->after.at == Time{} + 260_ms);
  CHECK(brief.fault->event == reasons(of).fault.value().event);
}

TEST_CASE("a brief search names no event if the risk never rises", "[why]") {
  const Scenario scenario = casino();
  const ShrinkCase of{scenario, failing_seed(scenario), {}};
  std::size_t accused = 0;
  for (std::uint64_t coin = 1; coin <= 50; ++coin) {
    const auto tosses = [&](const explore::Sought&, std::uint64_t, std::span<const explore::Future> futures) {
      std::vector<explore::Fate> out;
      for (const explore::Future& future : futures) {
        const std::string toss = std::to_string(coin) + " " + std::to_string(future.after) + " " + std::to_string(future.luck);
        out.push_back({.fails = digest_of_text(toss) % 2 == 0, .events = 1});
      }
      return std::optional(std::move(out));
    };
    accused += explore::why(of, tosses, {.precision = explore::Precision::quick, .work = 20'000'000, .spare = 0})->turns.size();
  }
  CHECK(accused <= 1);  // the test of significance allows about one in a hundred
}

TEST_CASE("a future ends soon after it is no longer wanted", "[why]") {
  const Scenario scenario = casino();
  const ShrinkCase of{scenario, failing_seed(scenario), {}};
  const explore::Sought sought{.claim = "gambler.solvent", .kind = "always", .node = {}, .until = scenario.duration};
  CHECK(explore::Futures(of, sought, 300).fate({.after = 0, .luck = 1}).events > 200);
  int polls = 0;
  explore::Futures stopped(of, sought, 300, [&] { return ++polls < 4; });
  CHECK(stopped.fate({.after = 0, .luck = 1}).events < 50);
  CHECK(stopped.fate({.after = 0, .luck = 2}).events == 0);
}
