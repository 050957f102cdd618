// The search of all states: published counts, a slow reference, and counterexamples that the engine repeats.
#include <algorithm>
#include <atomic>
#include <chrono>

#include "sim/core/parse_json.hpp"
#include "tests/support/models.hpp"
#include "tests/unit/catch.hpp"
#include "tests/unit/states_bench.hpp"
#include "tools/explore/search.hpp"
#include "tools/sweep/crew.hpp"

namespace {

using sim::Ctx;
using sim::NodeId;
using sim::states::Bounds;
using sim::states::kAny;
using sim::states::search_all;
using sim::states::Searched;

struct Letter {
  std::uint32_t kind = 0;
  SIM_DESCRIBE(Letter, kind)
};
struct Bell {
  SIM_DESCRIBE(Bell)
};
struct Stored {
  std::uint32_t value = 0;
  SIM_DESCRIBE(Stored, value)
};

/// Its library gives each object a new handle.
struct Wrapper {
  std::uint64_t handle = 0;
  SIM_DESCRIBE(Wrapper, handle)
  using Inbox = sim::Accepts<Bell>;
  void start(Ctx&) {
    static std::atomic<std::uint64_t> opened = 0;
    handle = ++opened;
  }
  void on(Ctx&, const Bell&) {}
};

/// A random protocol: `table` decides what each input makes of each value. A node sends at most twice in one life.
struct Automaton {
  struct Config {
    std::uint64_t table = 0;
    SIM_DESCRIBE(Config, table)
  };
  explicit Automaton(const Config& c) : config(c) {}
  Config config;
  std::uint32_t value = 0;
  std::uint32_t sent = 0;
  SIM_DESCRIBE(Automaton, config, value, sent)

  using Inbox = sim::Accepts<Letter, Bell>;
  void start(Ctx& ctx) {
    value = ctx.saved<Stored>().value;
    ctx.set_timer(Bell{}, {});
  }
  void on(Ctx& ctx, const Bell&) { react(ctx, 2 + ctx.choose("coin", 2)); }
  void on(Ctx& ctx, NodeId, const Letter& letter) { react(ctx, letter.kind); }

  void react(Ctx& ctx, std::uint64_t input) {
    sim::Rng rng(sim::Rng::derive(config.table, value, input));
    if (rng.below(3) == 0) return;
    value = static_cast<std::uint32_t>(rng.below(8));
    if (rng.below(3) == 0) ctx.save(Stored{value});
    const NodeId to{1 - index(ctx.self())};
    const Letter letter{static_cast<std::uint32_t>(rng.below(2))};
    if (sent == 2) return;
    ++sent;
    if (rng.below(2) == 0) return ctx.send(to, letter);
    ctx.send_at_once(to, letter);
  }

  static sim::check::Spec<Automaton> spec(std::string_view name = "automaton", const sim::check::Occasion& when = {}) {
    sim::check::Spec<Automaton> s(name, "a random protocol");
    s.config<Config>({{"table", "its rules"}});
    const auto small = [](const sim::check::Cluster<Automaton>& c, NodeId) {
      const bool both_run = c.up(NodeId{0}) && c.up(NodeId{1});
      return both_run && c.node(NodeId{0}).value + c.node(NodeId{1}).value >= 13 ? sim::check::Violation("too much") : std::nullopt;
    };
    s.always("small", "the values add up to less than 13", small, when);
    return s;
  }
};

/// The first node sends any word of four letters at once, and forgets it. So only the order on the link tells the words apart.
struct Speller {
  static constexpr std::uint32_t kLetters = 4;
  std::uint32_t heard = 1;  // a leading 1, and a bit for each letter
  SIM_DESCRIBE(Speller, heard)

  using Inbox = sim::Accepts<Letter>;
  void start(Ctx& ctx) {
    if (ctx.self() != NodeId{0}) return;
    for (std::uint32_t i = 0; i < kLetters; ++i) ctx.send(NodeId{1}, Letter{static_cast<std::uint32_t>(ctx.choose("letter", 2))});
  }
  void on(Ctx&, NodeId, const Letter& letter) { heard = 2 * heard + letter.kind; }
};

struct Bench {
  Bench(const std::string& protocol, int nodes, const std::string& config = "{}") {
    registry.add(models::TwoPhase::spec());
    registry.add(models::Election::spec());
    registry.add(Automaton::spec());
    const std::string text = R"({"name": "t", "duration": "1s", "systems": [{"protocol": ")" + protocol + R"(", "nodes": )" +
                             std::to_string(nodes) + R"(, "config": )" + config + "}]}";
    scenario = sim::load_scenario(*sim::parse_json(text), registry).scenario.value();
  }
  Searched search(const Bounds& bounds, unsigned jobs = 1) const { return *search_all(scenario, 1, bounds, {.jobs = jobs}); }

  sim::Registry registry;
  sim::Scenario scenario;
};

// ---- the reference: every path, each run by the engine from its beginning ----------------------------------------------

using Moves = std::vector<sim::search::Move>;
using Kind = sim::search::Move::Kind;

/// The fewest steps to a violation, found by trying all steps on the engine, which refuses those that are not possible. It knows at
/// most one crash.
class Reference {
 public:
  Reference(const sim::Scenario& scenario, const Bounds& bounds) : scenario_(&scenario), bounds_(bounds) {}

  bool violated_within(std::uint32_t steps) const {
    return deepen({{.kind = Kind::start, .node = NodeId{0}}, {.kind = Kind::start, .node = NodeId{1}}}, steps);
  }

 private:
  static std::uint32_t count(const Moves& moves, Kind kind) {
    return static_cast<std::uint32_t>(std::count_if(moves.begin(), moves.end(), [&](const auto& it) { return it.kind == kind; }));
  }
  std::vector<Moves> steps_after(const Moves& moves) const {
    std::vector<Moves> out;
    for (const NodeId id : {NodeId{0}, NodeId{1}}) {
      Moves single;
      for (const std::uint64_t coin : {0U, 1U})
        single.push_back({.kind = Kind::timer, .node = id, .what = sim::digest_of(Bell{}), .choices = {coin}});
      for (const std::uint32_t kind : {0U, 1U}) {
        const sim::search::Move letter{
            .kind = Kind::deliver, .node = id, .from = NodeId{1 - index(id)}, .what = sim::digest_of(Letter{kind})};
        single.push_back(letter);
        if (count(moves, Kind::duplicate) < bounds_.duplicates) single.emplace_back(letter).kind = Kind::duplicate;
      }
      for (const sim::search::Move& move : single) out.push_back({move});
      const auto is_stall = [&](const auto& it) { return it.node == id && (it.unsynced || it.kind == Kind::crash); };
      const auto stall = std::find_if(moves.rbegin(), moves.rend(), is_stall);
      if (stall != moves.rend() && stall->unsynced) {
        const auto most_writes = std::count_if(moves.rbegin(), stall + 1, [&](const auto& it) { return it.node == id; });
        for (std::ptrdiff_t kept = 0; kept <= most_writes; ++kept) out.push_back(crash(id, static_cast<std::uint64_t>(kept)));
      }
      const bool stalls = std::any_of(moves.begin(), moves.end(), [](const auto& it) { return it.unsynced; });
      if (bounds_.crashes == 0 || stalls || count(moves, Kind::crash) > 0) continue;
      out.push_back(crash(id, 0));
      for (sim::search::Move move : single) {
        move.unsynced = true;
        if (!writes(moves, move)) continue;
        out.push_back({move});
        for (const std::uint64_t kept : {0U, 1U}) {
          Moves& cut_short = out.emplace_back(crash(id, kept));
          cut_short.insert(cut_short.begin(), move);
        }
      }
    }
    return out;
  }
  static Moves crash(NodeId id, std::uint64_t kept_writes) {
    return {{.kind = Kind::crash, .node = id, .choices = {kept_writes}},
            {.kind = Kind::restart, .node = id},
            {.kind = Kind::start, .node = id}};
  }
  bool writes(Moves moves, const sim::search::Move& last) const {
    moves.push_back(last);
    sim::Run run(*scenario_, 1, {.decisions = {.moves = moves}});
    run.finish();
    return run.world().disk(last.node).written() > run.world().disk(last.node).synced();
  }
  bool deepen(const Moves& moves, std::uint32_t steps) const {
    sim::Run run(*scenario_, 1, {.decisions = {.moves = moves}});
    run.finish();
    if (run.violated()) return true;
    if (steps == 0 || run.world().counters().events < moves.size()) return false;
    for (const Moves& step : steps_after(moves)) {
      Moves longer = moves;
      longer.insert(longer.end(), step.begin(), step.end());
      if (deepen(longer, steps - 1)) return true;
    }
    return false;
  }

  const sim::Scenario* scenario_;
  Bounds bounds_;
};

}  // namespace

// The counts of TLC and of Stateright for Gray and Lamport's specification.
TEST_CASE("two-phase commit has the published numbers of states", "[states]") {
  const Searched three = Bench("two-phase", 4).search({.duplicates = kAny});
  CHECK(three.end == Searched::End::complete);
  CHECK(three.tally.states == 288);
  CHECK(three.tally.depth == 10);  // TLC counts the first state too, and says 11
  CHECK(Bench("two-phase", 6).search({.duplicates = kAny}).tally.states == 8'832);
  CHECK(Bench("two-phase", 8).search({.duplicates = kAny}, 2).tally.states == 296'448);
}

TEST_CASE("the election model has as many states as a search of its packed bits", "[states]") {
  CHECK(Bench("elect", 3).search({.duplicates = kAny}, 3).tally.states == 38'263);
}

TEST_CASE("a node with state behind a handle is refused", "[states]") {
  const states_tests::Trial trial(sim::check::Spec<Wrapper>("case", "wraps a library"), 1);
  const auto searched = search_all(trial.scenario, 1, {}, {});
  REQUIRE(!searched);
  CHECK(searched.error().what.find("n1 does something else when a step is repeated") != std::string::npos);
}

TEST_CASE("any number of workers finds the same shortest counterexample", "[states]") {
  const Bench hasty("two-phase", 7, R"({"hasty": true})");
  const Searched alone = hasty.search({.duplicates = kAny});
  REQUIRE(alone.counterexample);
  CHECK(alone.tally.depth == 12);  // five prepare and are heard, the sixth aborts, the first node commits
  for (const unsigned jobs : {2U, 5U}) {
    const Searched together = hasty.search({.duplicates = kAny}, jobs);
    REQUIRE(together.counterexample);
    CHECK(together.counterexample->decisions.moves == alone.counterexample->decisions.moves);
    CHECK(together.tally.states == alone.tally.states);
    CHECK(together.tally.steps == alone.tally.steps);
  }
}

TEST_CASE("workers share the first levels: two are in a claim at once", "[states]") {
  std::atomic<unsigned> threads = 0;
  sim::cli::run_crew(2, [&](bool /*main*/) { ++threads; });
  if (threads < 2) return;  // a build without OpenMP

  // Level 1 has a few states, and each step from one of them waits here until another thread comes.
  std::atomic<int> waiting = 0;
  std::atomic<bool> met = false;
  std::atomic<bool> given_up = false;
  std::atomic<std::uint32_t> depth = 0;
  sim::check::Spec<models::Election> spec("case", "elections");
  spec.always("good", "it only waits", [&](const sim::check::Cluster<models::Election>&, NodeId) {
    if (depth != 1) return sim::check::Violation();
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    if (++waiting == 2) met = true;
    while (!met && !given_up) given_up = std::chrono::steady_clock::now() > deadline;
    --waiting;
    return sim::check::Violation();
  });
  const auto note_depth = [&](const sim::states::Tally& tally) {
    depth = tally.depth;
    return true;
  };
  const states_tests::Trial trial(spec, 3);
  const auto searched = search_all(trial.scenario, 1, {.depth = 2}, {.jobs = 2, .go_on = note_depth});
  CHECK(searched->tally.depth == 2);
  CHECK(met);
}

TEST_CASE("a search that is stopped, or bounded in depth, says how far it is complete", "[states]") {
  const Bench bench("two-phase", 6);
  const Searched bounded = bench.search({.duplicates = kAny, .depth = 3});
  CHECK(bounded.end == Searched::End::depth_bound);
  const auto stopped =
      search_all(bench.scenario, 1, {.duplicates = kAny}, {.go_on = [](const auto& tally) { return tally.depth < 3; }});
  CHECK(stopped->end == Searched::End::stopped);
  CHECK(stopped->tally.depth == 3);
  CHECK(stopped->tally.states == bounded.tally.states);
}

TEST_CASE("random protocols: the search agrees with all paths on the engine, with and without its reduction", "[states]") {
  constexpr std::uint32_t kDepth = 4;
  int violations = 0;
  int reduced = 0;
  for (std::uint32_t table = 1; table <= 120; ++table) {
    CAPTURE(table);
    const Bench bench("automaton", 2, R"({"table": )" + std::to_string(table) + "}");
    Bounds bounds{.duplicates = table % 2, .crashes = table / 2 % 2, .depth = kDepth};
    const Searched found = bench.search(bounds);
    const Reference reference(bench.scenario, bounds);
    CHECK(found.notes.lessons.unchecked.empty());
    CHECK(found.counterexample.has_value() == reference.violated_within(kDepth));
    if (found.counterexample) CHECK_FALSE(reference.violated_within(found.tally.depth - 1));
    violations += found.counterexample ? 1 : 0;

    bounds.depth = kAny;
    const Searched whole = bench.search(bounds);
    bounds.skip_idle = true;
    const Searched less = bench.search(bounds);
    CHECK(less.end == whole.end);
    if (whole.counterexample) CHECK(less.tally.depth == whole.tally.depth);
    reduced += less.tally.states < whole.tally.states ? 1 : 0;
  }
  CHECK(violations > 10);
  CHECK(violations < 110);
  CHECK(reduced > 10);
}

TEST_CASE("a claim that names the type of its nodes is asked at each of their steps", "[states]") {
  int violations = 0;
  for (std::uint32_t table = 1; table <= 40; ++table) {
    CAPTURE(table);
    const std::string config = R"(, "config": {"table": )" + std::to_string(table) + "}";
    const Searched always = states_tests::Trial(Automaton::spec("case"), 2, config).search();
    const Searched by_type = states_tests::Trial(Automaton::spec("case", sim::check::at_nodes<Automaton>()), 2, config).search();
    CHECK(by_type.end == always.end);
    CHECK(by_type.tally.depth == always.tally.depth);
    violations += always.counterexample ? 1 : 0;
  }
  CHECK(violations > 3);
}

TEST_CASE("states differ by the order of the messages on a fifo link", "[states]") {
  constexpr std::uint32_t kWords = 1U << Speller::kLetters;
  for (std::uint32_t word = kWords; word < 2 * kWords; ++word) {
    CAPTURE(word);
    sim::check::Spec<Speller> spec("case", "spells a word");
    spec.always("good", "one word is never heard", [word](const sim::check::Cluster<Speller>& c, NodeId id) {
      return c.node(id).heard == word ? sim::check::Violation("heard") : std::nullopt;
    });
    CHECK(states_tests::Trial(spec, 2, "", R"(, "network": {"fifo": true})").search().counterexample.has_value());
  }
}
