// Symmetry changes no verdict: a search with it agrees with one without it, or is refused.
#include <optional>
#include <string>
#include <vector>

#include "tests/support/models.hpp"
#include "tests/unit/states_bench.hpp"

namespace {

using sim::Ctx;
using sim::NodeId;
using sim::check::Violation;
using sim::states::Bounds;
using sim::states::kAny;
using sim::states::Searched;
using states_tests::Trial;

struct Note {
  std::uint32_t kind = 0;
  NodeId about{};
  SIM_DESCRIBE(Note, kind, about)
};
struct Tick {
  SIM_DESCRIBE(Tick)
};
struct Remind {
  NodeId whom{};
  SIM_DESCRIBE(Remind, whom)
};
struct Kept {
  std::uint32_t value = 0;
  SIM_DESCRIBE(Kept, value)
};

/// What makes the three nodes of a Gossiper unequal.
enum class Bias : std::uint8_t { none, first_node, tie_break, hidden_order };

/// A random protocol that has ids in messages, in timers and as the bits of a mask. `table` decides what each input makes of each
/// value. A node acts at most twice in one life.
struct Gossiper {
  struct Config {
    std::uint64_t table = 0;
    std::uint32_t bias = 0;
    SIM_DESCRIBE(Config, table, bias)
  };
  explicit Gossiper(const Config& c) : config(c) {}
  Config config;
  std::uint32_t value = 0;
  std::uint32_t acts = 0;
  std::uint32_t heard = 0;  // a bit for each node
  SIM_DESCRIBE(Gossiper, config, value, acts, heard)

  using Inbox = sim::Accepts<Note, Tick, Remind>;
  void start(Ctx& ctx) {
    value = ctx.saved<Kept>().value;
    ctx.set_timer(Tick{}, {});
  }
  void on(Ctx& ctx, const Tick&) {
    std::vector<NodeId> others(ctx.peers().begin(), ctx.peers().end());
    std::erase(others, ctx.self());
    const NodeId to = others[ctx.choose("peer", others.size())];
    ctx.send(to, Note{.kind = 0, .about = ctx.self()});
    const bool is_special = has(Bias::first_node) && ctx.self() == ctx.peers().front();
    value = (value + (is_special ? 2 : 1)) % 8;
  }
  void on(Ctx& ctx, const Remind& remind) { ctx.send(remind.whom, Note{.kind = 1, .about = remind.whom}); }
  void on(Ctx& ctx, NodeId from, const Note& note) {
    if (has(Bias::hidden_order)) {
      value = from < ctx.self() ? 3 : 5;
      return;
    }
    if (acts == 2) return;
    ++acts;
    const std::uint32_t bit = 1U << index(note.about);
    const std::uint64_t is_known = (heard & bit) != 0 ? 2 : 0;
    const std::uint64_t wins = has(Bias::tie_break) && from < ctx.self() ? 4 : 0;
    heard |= bit;
    sim::Rng rng(sim::Rng::derive(config.table, value, note.kind + is_known + wins));
    value = static_cast<std::uint32_t>(rng.below(8));
    if (rng.below(3) == 0) ctx.save(Kept{value});
    const std::uint64_t reaction = rng.below(4);
    if (reaction == 0) ctx.send(from, Note{.kind = 1, .about = note.about});
    if (reaction == 1) ctx.set_timer(Remind{from}, {});
  }

  bool has(Bias bias) const { return config.bias == static_cast<std::uint32_t>(bias); }
};

using Cluster = sim::check::Cluster<Gossiper>;

Violation sum_is_small(const Cluster& cluster, NodeId /*changed*/) {
  std::uint32_t sum = 0;
  for (const NodeId id : cluster.members()) sum += cluster.up(id) ? cluster.node(id).value : 0;
  return sum > 17 ? Violation("too much") : Violation();
}

/// Its memory has an id.
class OneReachesTheTop {
 public:
  Violation operator()(const Cluster& cluster, NodeId changed) {
    if (cluster.node(changed).value != 7) return {};
    if (!first_) first_ = changed;
    return first_ == changed ? Violation() : Violation("a second one");
  }
  void hash(sim::Digest& d) const { hash_into(d, first_); }

 private:
  std::optional<NodeId> first_;
};

/// It names a node, and its memory has no hash.
class NeverTwoNotes {
 public:
  explicit NeverTwoNotes(NodeId at) : at_(at) {}
  Violation operator()(const Cluster& cluster, NodeId changed) {
    if (changed == at_) most_ = std::max(most_, cluster.node(changed).acts);
    return most_ == 2 ? Violation("two notes") : Violation();
  }

 private:
  NodeId at_;
  std::uint32_t most_ = 0;
};

template <class Claim>
Trial gossip(std::uint64_t table, Bias bias, Claim claim, const std::string& rest = {}) {
  sim::check::Spec<Gossiper> spec("case", "a random protocol");
  spec.config<Gossiper::Config>({{"table", "its rules"}, {"bias", "what tells its nodes apart"}});
  spec.always("good", "a claim", claim);
  const std::string config = R"("table": )" + std::to_string(table) + R"(, "bias": )" + std::to_string(static_cast<int>(bias));
  return {spec, 3, R"(, "config": {)" + config + "}", rest};
}

sim::Result<Searched> with_symmetry(const sim::Scenario& scenario, Bounds bounds, unsigned jobs = 1) {
  bounds.symmetry = true;
  return sim::states::search_all(scenario, 1, bounds, {.jobs = jobs});
}

bool replays(const sim::states::Counterexample& found) {
  sim::Run run(found.scenario, 1, {.decisions = found.decisions});
  run.finish();
  return run.violated();
}

void check_same_verdict(const Searched& whole, const Searched& reduced) {
  CHECK(reduced.end == whole.end);
  CHECK(states_tests::calls_it_checked(reduced) == states_tests::calls_it_checked(whole));
  CHECK(reduced.tally.states <= whole.tally.states);
  CHECK(reduced.tally.states * reduced.renamings >= whole.tally.states);
  if (!reduced.counterexample) return;
  CHECK(reduced.tally.depth == whole.tally.depth);
  CHECK(replays(*reduced.counterexample));
}

}  // namespace

TEST_CASE("random protocols: symmetry changes no verdict and no shortest depth", "[states]") {
  constexpr std::uint64_t kTables = 48;
  std::uint64_t violations = 0;
  for (std::uint64_t table = 1; table <= kTables; ++table) {
    CAPTURE(table);
    const Bias bias = table % 3 == 0 ? Bias::first_node : Bias::none;
    const std::string links = table % 5 == 0 ? R"(, "network": {"fifo": true})" : "";
    const Trial trial = table % 2 == 0 ? gossip(table, bias, sum_is_small, links) : gossip(table, bias, OneReachesTheTop{}, links);
    const std::uint32_t duplicates = table % 7 == 0 ? kAny : 0;
    const Bounds bounds{.losses = table % 5 == 0 ? 1U : 0U,
                        .duplicates = duplicates,
                        .crashes = table % 8 < 2 ? 1U : 0U,
                        .timers = 3,
                        .skip_idle = table % 4 == 3};
    const Searched whole = trial.search(bounds);
    const sim::Result<Searched> reduced = with_symmetry(trial.scenario, bounds);
    REQUIRE(reduced);
    check_same_verdict(whole, *reduced);
    CHECK(reduced->renamings == (bias == Bias::none ? 6 : 2));
    CHECK(reduced->tally.states < whole.tally.states);
    violations += whole.counterexample ? 1U : 0U;

    const sim::Result<Searched> together = with_symmetry(trial.scenario, bounds, 3);
    REQUIRE(together);
    CHECK(together->tally.states == reduced->tally.states);
    REQUIRE(together->counterexample.has_value() == reduced->counterexample.has_value());
    if (reduced->counterexample) CHECK(together->counterexample->decisions.moves == reduced->counterexample->decisions.moves);
  }
  CHECK(violations >= 8);
  CHECK(violations <= kTables - 8);
}

TEST_CASE("two-phase commit: the resource managers are equal, and a bug is still found", "[states]") {
  sim::Registry registry;
  registry.add(models::TwoPhase::spec());
  const auto scenario = [&](const std::string& hasty) {
    const std::string system = R"({"protocol": "two-phase", "nodes": 5, "config": {"hasty": )" + hasty + "}}";
    return sim::load_scenario(*sim::parse_json(R"({"name": "t", "duration": "1s", "systems": [)" + system + "]}"), registry)
        .scenario.value();
  };
  for (const std::string hasty : {"false", "true"}) {
    const sim::Scenario model = scenario(hasty);
    const Searched whole = *sim::states::search_all(model, 1, {.duplicates = kAny});
    const sim::Result<Searched> reduced = with_symmetry(model, {.duplicates = kAny});
    REQUIRE(reduced);
    CHECK(whole.counterexample.has_value() == (hasty == "true"));
    check_same_verdict(whole, *reduced);
    CHECK(reduced->renamed == std::vector<std::string>{"n2", "n3", "n4", "n5"});
    CHECK(reduced->tally.states * 5 < whole.tally.states);
  }
}

// The controls. In each, a search that took all servers for equal would go through one state of each orbit, and miss the others.
TEST_CASE("a claim that names nodes is violated with symmetry too, whichever it names", "[states]") {
  for (std::uint32_t named = 0; named < 3; ++named) {
    CAPTURE(named);
    const auto stays_fresh = [named](const Cluster& cluster, NodeId) {
      return cluster.node(NodeId{named}).acts > 0 ? Violation("it has acted") : Violation();
    };
    const Trial trial = gossip(1, Bias::none, stays_fresh);
    const Searched whole = trial.search({.timers = 1});
    REQUIRE(whole.counterexample);
    const sim::Result<Searched> reduced = with_symmetry(trial.scenario, {.timers = 1});
    REQUIRE(reduced);
    check_same_verdict(whole, *reduced);
  }
}

TEST_CASE("symmetry is refused if ids break ties", "[states]") {
  const auto holds = [](const Cluster&, NodeId) { return Violation(); };
  for (const unsigned jobs : {1U, 3U}) {
    const sim::Result<Searched> reduced = with_symmetry(gossip(1, Bias::tie_break, holds).scenario, {.timers = 3}, jobs);
    REQUIRE_FALSE(reduced);
    CHECK(reduced.error().where == "symmetry");
    CHECK(reduced.error().what.starts_with("no two servers are equal"));
  }
}

// No message shows the order of the ids. But n1 and n3 come to one state whoever sends, and n2 does not.
TEST_CASE("a state with two images is no symmetry", "[states]") {
  const auto holds = [](const Cluster&, NodeId) { return Violation(); };
  for (const unsigned jobs : {1U, 3U}) {
    const sim::Result<Searched> reduced = with_symmetry(gossip(1, Bias::hidden_order, holds).scenario, {.timers = 3}, jobs);
    REQUIRE(reduced);
    CHECK(reduced->renamed == std::vector<std::string>{"n1", "n3"});
  }
}

TEST_CASE("a link that keeps order tells its ends from other servers", "[states]") {
  const auto holds = [](const Cluster&, NodeId) { return Violation(); };
  const Trial trial = gossip(1, Bias::none, holds, R"(, "network": {"links": [{"from": "n1", "to": "n2", "fifo": true}]})");
  const sim::Result<Searched> reduced = with_symmetry(trial.scenario, {.timers = 2});
  REQUIRE(reduced);
  CHECK(reduced->renamed == std::vector<std::string>{"n1", "n2"});
}

TEST_CASE("a claim about one node is not lost by symmetry, also if its memory has no hash", "[states]") {
  for (std::uint32_t node = 0; node < 3; ++node) {
    CAPTURE(node);
    const Trial trial = gossip(1, Bias::none, NeverTwoNotes(NodeId{node}));
    const Bounds bounds{.timers = 2};
    REQUIRE(trial.search(bounds).counterexample);
    const sim::Result<Searched> reduced = with_symmetry(trial.scenario, bounds);
    REQUIRE(reduced);
    CHECK(reduced->counterexample);
  }
}
