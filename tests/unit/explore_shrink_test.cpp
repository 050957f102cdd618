// Shrinking: delta debugging by itself, and whole runs that become small and still fail by the same claim.
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/shrink/ddmin.hpp"
#include "sim/shrink/shrink.hpp"
#include "tests/unit/catalog_support.hpp"
#include "tests/unit/scenario_support.hpp"

namespace {

using namespace toy;  // NOLINT(google-build-using-namespace)

/// The result of ddmin for the numbers 0 to n-1, if `good` defines which lists are good.
template <class Good>
std::vector<int> left_of(int n, Good&& good) {
  std::vector<int> items;
  for (int i = 0; i < n; ++i) items.push_back(i);
  ddmin([&] { return items.size(); },
        [&](std::size_t begin, std::size_t end) {
          std::vector<int> fewer = items;
          fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(begin), fewer.begin() + static_cast<std::ptrdiff_t>(end));
          if (!good(fewer)) return false;
          items = std::move(fewer);
          return true;
        });
  return items;
}

bool has(const std::vector<int>& items, int wanted) { return std::find(items.begin(), items.end(), wanted) != items.end(); }

ShrinkCase failing(const std::vector<std::string>& sets) { return {scenario(sets), 1, {}}; }

constexpr ShrinkOptions kQuick{.seeds = 16, .work = 1'500'000};

/// The report of a case, run to its end.
Report report_of(const ShrinkCase& it) {
  Run run(it.scenario, it.seed, {.decisions = it.decisions});
  run.finish();
  return run.report();
}

class Impatient final : public ShrinkWatcher {
 public:
  explicit Impatient(std::uint64_t runs) : left_(runs) {}
  bool go_on(std::string_view, const RunSize&, std::uint64_t) override { return left_-- > 0; }

 private:
  std::uint64_t left_;
};

enum class MetronomeMutant : std::uint8_t { none, stops };
SIM_DESCRIBE_ENUM(MetronomeMutant, none, stops)

struct MetronomeConfig {
  Duration period = 10_ms;
  std::uint32_t beats = 200;
  SIM_DESCRIBE(MetronomeConfig, period, beats)
};

/// With its mutant, it stops after these beats, if they take about 2s. So fewer beats need a longer period.
struct Metronome {
  Metronome() = default;
  Metronome(const MetronomeConfig& c, MetronomeMutant m) : config(c), mutant(m) {}
  MetronomeConfig config;
  MetronomeMutant mutant = MetronomeMutant::none;
  std::uint32_t count = 0;
  bool stopped = false;
  SIM_DESCRIBE(Metronome, config, mutant, count, stopped)

  using Inbox = Accepts<Tick>;
  void start(Ctx& ctx) { ctx.set_timer(Tick{}, config.period); }
  void on(Ctx& ctx, const Tick&) {
    const Duration all = config.period * config.beats;
    stopped = ++count == config.beats && mutant == MetronomeMutant::stops && all > 1800_ms && all < 2200_ms;
    ctx.set_timer(Tick{}, config.period);
  }
};

const Registry& metronomes() {
  static const Registry all = [] {
    check::Spec<Metronome> s("metronome", "Beats time");
    s.config<MetronomeConfig, MetronomeMutant>({{"period", "between two beats"}, {"beats", "an important number of them"}});
    s.always("beats", "it does not stop", [](const check::Cluster<Metronome>& c, NodeId changed) -> check::Violation {
      if (!c.node(changed).stopped) return {};
      return c.name(changed) + " has stopped";
    });
    s.mutant("stops", "it stops", "a test");
    Registry r;
    r.add(s);
    return r;
  }();
  return all;
}

/// A node that does nothing but tick.
struct Sentry {
  std::uint64_t ticks = 0;
  SIM_DESCRIBE(Sentry, ticks)

  using Inbox = Accepts<Tick>;
  void start(Ctx& ctx) { ctx.set_timer(Tick{}, 20_ms); }
  void on(Ctx& ctx, const Tick&) {
    ++ticks;
    ctx.set_timer(Tick{}, 20_ms);
  }
};

const Registry& sentries() {
  static const Registry all = [] {
    check::Spec<Sentry> s("sentry", "Guards");
    s.always("two-guard", "two nodes are up", [](const check::Cluster<Sentry>& c, NodeId) -> check::Violation {
      const auto up = std::count_if(c.members().begin(), c.members().end(), [&](NodeId id) { return c.up(id); });
      if (up >= 2) return {};
      return "only one node is up";
    });
    Registry r;
    r.add(s);
    return r;
  }();
  return all;
}

struct Letter {
  Time sent;
  SIM_DESCRIBE(Letter, sent)
};

/// The first node sends letters to the second. Hardly any letter is late, and the first ones never are. The others only tick.
struct Writer {
  std::uint32_t letters = 0;
  bool late = false;
  SIM_DESCRIBE(Writer, letters, late)

  using Inbox = Accepts<Letter, Tick>;
  void start(Ctx& ctx) { ctx.set_timer(Tick{}, 10_ms); }
  void on(Ctx& ctx, const Tick&) {
    if (ctx.self() == ctx.peers().front() && ctx.peers().size() > 1) ctx.send(ctx.peers()[1], Letter{ctx.now()});
    ctx.set_timer(Tick{}, 10_ms);
  }
  void on(Ctx& ctx, NodeId, const Letter& letter) { late = ++letters > 50 && ctx.now() - letter.sent > 49'996'700_ns; }
};

const Registry& writers() {
  static const Registry all = [] {
    check::Spec<Writer> s("writers", "Write letters");
    s.always("in-time", "no letter is late", [](const check::Cluster<Writer>& c, NodeId changed) -> check::Violation {
      if (!c.node(changed).late) return {};
      return c.name(changed) + " has got a late letter";
    });
    Registry r;
    r.add(s);
    return r;
  }();
  return all;
}

}  // namespace

TEST_CASE("delta debugging finds the only elements that matter", "[shrink]") {
  for (const std::vector<int>& needed : std::vector<std::vector<int>>{{}, {0}, {99}, {0, 99}, {3, 50, 51}, {10, 20, 30, 40, 90}}) {
    const auto left = left_of(100, [&](const std::vector<int>& items) {
      return std::all_of(needed.begin(), needed.end(), [&](int n) { return has(items, n); });
    });
    CHECK(left == needed);
  }
}

TEST_CASE("what delta debugging leaves is 1-minimal where elements depend on each other", "[shrink]") {
  // 7 is needed. An element needs the next lower multiple of ten. One of 42 and 77 is needed.
  const auto good = [](const std::vector<int>& items) {
    const bool rooted = std::all_of(items.begin(), items.end(), [&](int n) { return has(items, n / 10 * 10); });
    return rooted && has(items, 7) && (has(items, 42) || has(items, 77));
  };
  const std::vector<int> left = left_of(100, good);
  CHECK(good(left));
  CHECK(left.size() < 10);
  for (std::size_t i = 0; i < left.size(); ++i) {
    std::vector<int> fewer = left;
    fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
    CHECK_FALSE(good(fewer));
  }
}

TEST_CASE("delta debugging of parts leaves what no part of that size can do without", "[shrink]") {
  std::vector<std::size_t> tried;
  ddmin([] { return std::size_t{64}; },
        [&](std::size_t begin, std::size_t end) {
          tried.push_back(end - begin);
          return false;
        },
        16);
  CHECK(tried == std::vector<std::size_t>{32, 32, 16, 16, 16, 16});
}

TEST_CASE("delta debugging of nothing, and of what cannot be shortened", "[shrink]") {
  CHECK(left_of(0, [](const std::vector<int>&) { return true; }).empty());
  CHECK(left_of(9, [](const std::vector<int>& items) { return items.size() == 9; }).size() == 9);
}

TEST_CASE("a run that always fails shrinks to the node and the events that fail", "[shrink]") {
  const auto shrunk = shrink(failing({"systems.0.config.limit=4", "network.loss=5%"}), registry(), kQuick);
  REQUIRE(shrunk.ok());
  CHECK(shrunk->claim == "toy.below-limit");
  CHECK(shrunk->complete);
  CHECK(shrunk->before.nodes == 3);
  CHECK(shrunk->after.nodes == 1);
  CHECK(shrunk->after.clients == 0);
  CHECK(shrunk->after.delivered == 0);
  CHECK(shrunk->after.timers == 4);
  CHECK(shrunk->after.events < shrunk->before.events);
  const Report report = report_of(shrunk->smallest);
  REQUIRE(report.violation() != nullptr);
  CHECK(report.violation()->name == "toy.below-limit");
  CHECK(report.counters.events == shrunk->after.events);
}

TEST_CASE("a history claim shrinks to few operations", "[shrink]") {
  const auto shrunk =
      shrink(failing({"systems.0.mutant=stale-reads", "duration=3s", "quiet=0s", "clients.0.keys=3"}), registry(), kQuick);
  REQUIRE(shrunk.ok());
  CHECK(shrunk->claim == "toy.linearizable-kv");
  CHECK(shrunk->after.events * 10 < shrunk->before.events);
  CHECK(shrunk->after.virtual_time < shrunk->before.virtual_time);
  const Report report = report_of(shrunk->smallest);
  REQUIRE(report.violation() != nullptr);
  CHECK(report.violation()->name == shrunk->claim);
  // A stale read needs two writes and a read.
  CHECK(report.clients.invoked >= 3);
  CHECK(report.clients.invoked <= 8);
}

TEST_CASE("a claim of liveness keeps the fault that it needs and loses the others", "[shrink]") {
  const auto shrunk = shrink(failing({"systems.0.mutant=stuck-after-crash", "clients=[]",
                                      R"(faults=[{"at":"1s","for":"1s","pause":"n1"},{"at":"2s","for":"1s","crash":"n2"}])"}),
                             registry(), kQuick);
  REQUIRE(shrunk.ok());
  CHECK(shrunk->claim == "toy.all-ticking");
  CHECK(shrunk->before.faults == 4);
  CHECK(shrunk->after.faults == 2);
  // If a system is silenced in the quiet time, it makes no progress either: that would be another failure.
  Run run(shrunk->smallest.scenario, shrunk->smallest.seed, {.decisions = shrunk->smallest.decisions});
  run.finish();
  CHECK(run.violated());
  CHECK_FALSE(run.world().omitted_at() >= run.quiet_from());
}

TEST_CASE("a claim of liveness is not made to fail by timers that never fire", "[shrink]") {
  // Each node has its 200th tick after 2s, and is stuck. If all but one were silenced, there would be fewer events.
  const auto shrunk = shrink(failing({"systems.0.mutant=tires", "systems.0.config.period=10ms", R"(systems.0.nodes=["a","b","c"])",
                                      "clients=[]", "duration=8s", "quiet=4s"}),
                             registry(), kQuick);
  REQUIRE(shrunk.ok());
  CHECK(shrunk->claim == "toy.all-ticking");
  const std::vector<Omission>& omitted = shrunk->smallest.decisions.omissions;
  CHECK(std::none_of(omitted.begin(), omitted.end(), [](const Omission& it) { return it.kind == Omission::Kind::timer; }));
}

TEST_CASE("what is done again and again is done less often while a claim of liveness fails", "[shrink]") {
  const auto shrunk = shrink(
      failing({"systems.0.mutant=stuck-after-late-crash", "clients=[]", R"(faults=[{"at":"3s","for":"10ms","crash":"n2"}])"}),
      registry(), kQuick);
  REQUIRE(shrunk.ok());
  const Value* config = shrunk->smallest.scenario.source.find("systems")->list()->front().find("config");
  REQUIRE(config != nullptr);
  // The maximum is a quarter of the claim's 2s; the usual value is 100ms.
  CHECK(config->find("period")->to_json() == R"("400ms")");
}

TEST_CASE("a run that is still long gets longer periods, if its failure needs a mutant", "[shrink]") {
  // After 2s a node has ticked 200 times. No tick can go, because each changes the node.
  const auto shrunk =
      shrink(failing({"systems.0.mutant=hurries", "systems.0.config.period=10ms", "systems.0.config.limit=1000", "clients=[]"}),
             registry(), kQuick);
  REQUIRE(shrunk.ok());
  CHECK(shrunk->claim == "toy.below-limit");
  CHECK(shrunk->after.events < 10);
}

TEST_CASE("a run that is still long gets several changes at a time, if none of them helps alone", "[shrink]") {
  const Loaded loaded =
      load_scenario(parsed(R"({"name": "beats", "duration": "3s", "systems": [{"name": "m", "protocol": "metronome",)"
                           R"( "nodes": 1, "mutant": "stops", "config": {"period": "10ms", "beats": 200}}]})"),
                    metronomes());
  REQUIRE(loaded.scenario);
  const ShrinkOptions options{.runs = 50'000, .seeds = 32};
  const auto shrunk = shrink({*loaded.scenario, 1, {}}, metronomes(), options);
  REQUIRE(shrunk.ok());
  CHECK(shrunk->claim == "metronome.beats");
  CHECK(shrunk->before.events > 200);
  CHECK(shrunk->after.events < 110);
  CHECK_FALSE(shrunk->also_without_mutants);
}

TEST_CASE("of a rare failure, only the faults of the last seconds are kept", "[shrink]") {
  const Loaded loaded = load_scenario(parsed(R"({"name": "guard", "duration": "20s", "quiet": "0s", "nemesis": {"every": "500ms",)"
                                             R"( "mix": [{"crash": "any", "for": "500ms"}]},)"
                                             R"( "systems": [{"name": "s", "protocol": "sentry", "nodes": 8}]})"),
                                      sentries());
  REQUIRE(loaded.scenario);
  std::uint64_t seed = 0;
  while (report_of({*loaded.scenario, ++seed, {}}).violation() == nullptr) REQUIRE(seed < 5000);
  const auto shrunk = shrink({*loaded.scenario, seed, {}}, sentries(), {.seeds = 32, .work = 5'000'000});
  REQUIRE(shrunk.ok());
  CHECK(shrunk->before.events > 1000);
  CHECK(shrunk->after.events < 50);
  CHECK(shrunk->smallest.scenario.plan.nemesis.every == Duration{});
}

TEST_CASE("of a failure that is rare in every scenario, the same seed is kept in simpler ones", "[shrink]") {
  const Loaded loaded = load_scenario(parsed(R"({"name": "letters", "duration": "1s", "quiet": "0s",)"
                                             R"( "network": {"latency": {"uniform": ["1ms", "50ms"]}},)"
                                             R"( "systems": [{"name": "w", "protocol": "writers", "nodes": 8}]})"),
                                      writers());
  REQUIRE(loaded.scenario);
  std::uint64_t seed = 0;
  std::uint64_t events = 0;
  while (events < 600) {
    const Report report = report_of({*loaded.scenario, ++seed, {}});
    if (report.violation() != nullptr) events = report.counters.events;
    REQUIRE(seed < 20'000);
  }
  const ShrinkOptions options{.work = 6'000'000};
  const ShrinkCase rare{*loaded.scenario, seed, {}};
  const auto shrunk = shrink(rare, writers(), options);
  REQUIRE(shrunk.ok());
  CHECK(shrunk->complete);
  CHECK(shrunk->after.nodes < 8);
  CHECK(shrunk->after.events < 170);
}

TEST_CASE("a claim of liveness gets less time in a small run, and fails also with all its time", "[shrink]") {
  const auto shrunk = shrink(failing({"systems.0.mutant=stuck-after-crash", R"(systems.0.nodes=["n1","n2","n3"])", "clients=[]",
                                      R"(faults=[{"at":"2s","for":"1s","crash":"n2"}])"}),
                             registry(), kQuick);
  REQUIRE(shrunk.ok());
  ShrinkCase small = shrunk->smallest;
  const Duration bound = small.scenario.bound_of("toy.all-ticking", 2_s);
  CHECK((bound < 2_s && bound >= 100_ms));
  small.scenario.within.clear();
  small.scenario.duration = small.scenario.duration + (2_s - bound);
  REQUIRE(report_of(small).violation() != nullptr);
  CHECK(report_of(small).violation()->name == "toy.all-ticking");
}

TEST_CASE("a fault comes sooner, up to the moment that it needs", "[shrink]") {
  // Half of 3s would be too soon: the node must restart after 2.5s.
  const auto shrunk = shrink(
      failing({"systems.0.mutant=stuck-after-late-crash", "clients=[]", R"(faults=[{"at":"3s","for":"10ms","crash":"n2"}])"}),
      registry(), kQuick);
  REQUIRE(shrunk.ok());
  const Value* faults = shrunk->smallest.scenario.source.find("faults");
  REQUIRE((faults != nullptr && faults->list()->size() == 1));
  const Duration at = *parse_duration(*faults->list()->front().find("at")->text());
  CHECK((at >= 2490_ms && at < 2700_ms));
}

TEST_CASE("a claim of liveness that has little time also fails with the time of its protocol", "[shrink]") {
  // n1 restarts before 2.5s, so it only rests for a while: it fails the claim because the scenario gives it only 100ms.
  const std::string rests = R"({"at":"2.4s","for":"10ms","crash":"n1"})";
  const std::string stuck = R"({"at":"2.55s","for":"10ms","crash":"n2"})";
  for (const std::string& faults : {rests + "," + stuck, stuck + "," + rests}) {
    const auto shrunk = shrink(failing({"systems.0.mutant=stuck-after-late-crash", "clients=[]", "duration=2.7s", "quiet=130ms",
                                        R"(within={"toy.all-ticking":"100ms"})", "faults=[" + faults + "]"}),
                               registry(), kQuick);
    REQUIRE(shrunk.ok());
    const Value* left = shrunk->smallest.scenario.source.find("faults");
    REQUIRE((left != nullptr && left->list()->size() == 1));
    CHECK(*parse_duration(*left->list()->front().find("at")->text()) >= 2490_ms);
  }
}

TEST_CASE("the settings of a system without a mutant stay as they are", "[shrink]") {
  const auto shrunk = shrink(failing({"systems.0.config.limit=4", "clients=[]"}), registry(), kQuick);
  REQUIRE(shrunk.ok());
  const Value* config = shrunk->smallest.scenario.source.find("systems")->list()->front().find("config");
  REQUIRE(config != nullptr);
  CHECK(config->find("period") == nullptr);
}

TEST_CASE("a fault hits another node if its own is not needed", "[shrink]") {
  const auto shrunk = shrink(failing({"systems.0.mutant=stuck-after-crash", "systems.0.nodes=12", "clients=[]",
                                      R"(faults=[{"at":"2s","for":"1s","crash":"n7"}])"}),
                             registry(), kQuick);
  REQUIRE(shrunk.ok());
  CHECK(shrunk->after.nodes == 1);
}

TEST_CASE("in a fair run, a node can go although a fault names it among others, but no fault hits another node", "[shrink]") {
  const auto shrunk = shrink(failing({"systems.0.mutant=stuck-after-crash", "systems.0.nodes=5", "clients=[]",
                                      R"(faults=[{"at":"1s","for":"1s","crash":["n2","n4","n5"]}])"}),
                             registry(), {.seeds = 8, .fair = true});
  REQUIRE(shrunk.ok());
  CHECK(shrunk->after.nodes == 2);
}

TEST_CASE("zones do not keep nodes in a run, and a small scenario has no members without effect", "[shrink]") {
  const auto shrunk =
      shrink(failing({"systems.0.mutant=stuck-after-crash", "systems.0.nodes=5", "clients=[]",
                      R"(zones={"east":["n1","n2"],"west":["n5"]})", R"(maybe={"on":"50%","fires":"10%"})",
                      R"(faults=[{"at":"1s","for":"1s","crash":"n2"},{"at":"1s","for":"1s","pause":{"random":"zone"}}])"}),
             registry(), kQuick);
  REQUIRE(shrunk.ok());
  CHECK(shrunk->after.nodes == 1);
  for (const char* member : {"zones", "maybe"}) CHECK(shrunk->smallest.scenario.source.find(member) == nullptr);
}

TEST_CASE("what shrinking decided survives JSON and runs the same", "[shrink]") {
  const auto shrunk =
      shrink(failing({"systems.0.mutant=stale-reads", "duration=3s", "quiet=0s", "clients.0.keys=3"}), registry(), kQuick);
  REQUIRE(shrunk.ok());
  const ShrinkCase& it = shrunk->smallest;
  const auto read = read_decisions(parsed(to_value(it.decisions, it.scenario).to_json()), it.scenario, "/decisions");
  REQUIRE(read.ok());
  CHECK(read->omissions == it.decisions.omissions);
  CHECK(read->faults == it.decisions.faults);
  CHECK(report_of({it.scenario, it.seed, *read}).digest == report_of(it).digest);
}

TEST_CASE("shrinking is deterministic, and what is small already stays", "[shrink]") {
  const auto once = shrink(failing({"systems.0.config.limit=4"}), registry(), kQuick);
  const auto twice = shrink(failing({"systems.0.config.limit=4"}), registry(), kQuick);
  REQUIRE((once.ok() && twice.ok()));
  CHECK(once->runs == twice->runs);
  CHECK(report_of(once->smallest).digest == report_of(twice->smallest).digest);
  const auto again = shrink(once->smallest, registry(), kQuick);
  REQUIRE(again.ok());
  CHECK(again->after.events == once->after.events);
}

TEST_CASE("a budget and a watcher stop shrinking with the smallest so far", "[shrink]") {
  const auto whole = shrink(failing({"systems.0.config.limit=4"}), registry(), kQuick);
  const auto few = shrink(failing({"systems.0.config.limit=4"}), registry(), {.runs = 3, .seeds = 32});
  REQUIRE((whole.ok() && few.ok()));
  CHECK(few->runs == 3);
  CHECK_FALSE(few->complete);
  CHECK(few->after.events >= whole->after.events);
  CHECK(report_of(few->smallest).violation() != nullptr);
  Impatient watcher(5);
  ShrinkOptions watched = kQuick;
  watched.watcher = &watcher;
  const auto stopped = shrink(failing({"systems.0.config.limit=4"}), registry(), watched);
  REQUIRE(stopped.ok());
  CHECK(stopped->runs == 5);
  CHECK_FALSE(stopped->complete);
}

TEST_CASE("a run that violates nothing cannot be shrunk", "[shrink]") {
  const auto shrunk = shrink(failing({}), registry(), kQuick);
  REQUIRE_FALSE(shrunk.ok());
  CHECK(shrunk.error().what == "the run violates no claim");
}

TEST_CASE("clients leave out the kinds of operations that a bug does not need", "[shrink]") {
  // The claim counts twenty deletions. With all kinds of operations, these need several hundred events.
  const Scenario scenario = catalog_support::scenario(
      "mutants/gossip-same-retention-sites.json",
      {"systems.0.nodes=2", R"(systems.0.config={"retention_sites":1})", "clients.0.count=1", "clients.0.keys=1"});
  const auto shrunk = shrink({scenario, 1, {}}, catalog_support::registry(), {.seeds = 8, .work = 2'000'000});
  REQUIRE(shrunk.ok());
  const check::Workload& left = shrunk->smallest.scenario.clients.at(0).workload;
  CHECK(left.reads == Ratio{});
  CHECK(left.deletes);
  CHECK(shrunk->after.events <= 200);
}
