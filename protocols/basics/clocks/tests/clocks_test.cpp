// Logical clocks: the rules of their papers, and causes as the simulator records them.
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocols/basics/clocks/claims.hpp"
#include "protocols/basics/clocks/node.hpp"
#include "sim/check/causal_future.hpp"
#include "sim/engine/world.hpp"
#include "sim/node/fixture.hpp"
#include "tests/unit/catch.hpp"

using namespace protocols::clocks;
using sim::EventId;
using sim::NodeId;

namespace {

/// A group that has not started yet. The clocks of its odd members are ahead by `offset`.
sim::World group(std::uint64_t seed, std::uint32_t nodes, const Config& config, sim::Duration offset = {},
                 sim::Duration cost = {}) {
  sim::World world(seed);
  for (std::uint32_t i = 0; i < nodes; ++i) {
    const std::string name = "n" + std::to_string(i + 1);
    sim::NodeOptions options;
    options.system = "chat";
    options.name = name;
    options.cost = cost;
    if (i % 2 == 1) options.clock.offset = offset;
    world.add(sim::NodeBox(Node(config)), options);
  }
  return world;
}

}  // namespace

TEST_CASE("clocks: Lamport's rules IR1 and IR2, and ids for equal times (Lamport 1978)") {
  LamportClock clock{4};
  clock.tick();
  CHECK(clock.time == 5);
  clock.receive(9);
  CHECK(clock.time == 10);
  clock.receive(3);
  CHECK(clock.time == 11);
  CHECK(LamportStamp{5, NodeId{1}} < LamportStamp{5, NodeId{2}});
  CHECK(LamportStamp{5, NodeId{2}} < LamportStamp{6, NodeId{1}});
}

TEST_CASE("clocks: a vector takes the larger counts and then counts the arrival (Fidge 1988)") {
  VectorClock clock{{2, 1, 0}};
  const VectorClock sent{{1, 3, 0}};
  CHECK_FALSE(happened_before(sent, clock));
  CHECK_FALSE(happened_before(clock, sent));
  clock.receive(0, sent);
  CHECK(clock.counts == std::vector<std::uint64_t>{3, 3, 0});
  CHECK(happened_before(sent, clock));
  CHECK_FALSE(happened_before(clock, clock));
}

TEST_CASE("clocks: the hybrid clock's rules, step by step (Kulkarni et al. 2014, figure 5)") {
  HybridClock clock;
  std::vector<HybridStamp> stamps;
  const auto sends = [&](std::int64_t physical) {
    clock.tick(physical);
    stamps.push_back(clock.last);
  };
  const auto gets = [&](std::int64_t physical, const HybridStamp& sent) {
    REQUIRE(clock.receive(physical, sent));
    stamps.push_back(clock.last);
  };
  sends(5);
  sends(6);
  gets(10, {10, 5});
  sends(7);
  gets(8, {10, 4});
  gets(10, {10, 99});
  gets(11, {10, 31});
  CHECK(stamps == std::vector<HybridStamp>{{5, 0}, {6, 0}, {10, 6}, {10, 7}, {10, 8}, {10, 100}, {11, 0}});
}

// TestHLCClock of cockroachdb/cockroach (pkg/util/hlc/hlc_test.go, 2024). There a message is received between two events of one's
// own, and only these two count.
TEST_CASE("clocks: the hybrid clock gives the stamps of CockroachDB's own test") {
  struct Row {
    std::int64_t physical;
    std::optional<HybridStamp> message;
    HybridStamp expected;
  };
  HybridClock clock;
  for (const Row& row :
       {Row{5, {}, {5, 0}}, Row{6, {}, {6, 0}}, Row{10, {{10, 5}}, {10, 6}}, Row{7, {}, {10, 7}}, Row{8, {{10, 4}}, {10, 9}},
        Row{10, {{10, 99}}, {10, 100}}, Row{11, {{10, 31}}, {11, 1}}, Row{11, {}, {11, 2}}}) {
    clock.tick(row.physical);
    if (row.message) REQUIRE(clock.receive(row.physical, *row.message));
    CHECK(clock.last == row.expected);
  }
}

TEST_CASE("clocks: a hybrid stamp that is too far ahead is refused and changes nothing, and a full counter moves the time on") {
  HybridClock clock{{.max_ahead = 5, .max_counter = 3}, {10, 2}};
  CHECK_FALSE(clock.receive(10, {16, 0}));
  CHECK(clock.last == HybridStamp{10, 2});
  CHECK(clock.receive(10, {15, 0}));
  CHECK(clock.last == HybridStamp{15, 1});
  clock.tick(10);
  clock.tick(10);
  CHECK(clock.last == HybridStamp{15, 3});
  clock.tick(10);
  CHECK(clock.last == HybridStamp{16, 0});
  clock.tick(10, Mutant::counter_wraps);
  clock.last.counter = 3;
  clock.tick(10, Mutant::counter_wraps);
  CHECK(clock.last == HybridStamp{16, 0});
}

TEST_CASE("clocks: after a restart a member's stamps are above all that it has sent, though its clock was set back") {
  sim::Fixture f({.nodes = 3});
  const Config config{.tick = 1_ms, .reserve = 100_ms};
  Node node(config);
  node.start(f.ctx());
  f.advance(50_ms);
  for (int i = 0; i < 5; ++i) node.on(f.ctx(), Say{});
  const Line before = *f.sent<Line>(NodeId{1});
  CHECK(before.hybrid == HybridStamp{50, 4});
  CHECK(node.reserved == 150);
  f.set_clock(sim::Duration{-40'000'000});
  Node again(config);
  again.start(f.ctx());
  again.on(f.ctx(), Say{});
  const Line after = *f.sent<Line>(NodeId{1});
  CHECK(after.hybrid == HybridStamp{150, 1});
  CHECK(after.lamport.time == before.lamport.time + 1);
  CHECK(happened_before(before.vector, after.vector));
}

// Section 4 of the paper: l is ahead of the physical time by at most e, the largest difference between two clocks. If each event
// takes a node one tick, c stays below n(e+1).
TEST_CASE("clocks: hybrid stamps stay within the bounds of the paper (Kulkarni et al. 2014, corollaries 1 and 2)") {
  constexpr std::uint32_t nodes = 4;
  constexpr std::int64_t error = 7;
  const Config config{.pause = 2_ms, .tick = 1_ms};
  std::uint32_t highest = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    sim::World world = group(seed, nodes, config, 7_ms, 1_ms);
    world.start({.latency = sim::Latency::uniform(0_ms, 2_ms)});
    while (world.step(sim::Time{} + 1000_ms)) {
      const NodeId at = world.last().node;
      const HybridStamp& last = world.node_as<Node>(at)->hybrid.last;
      REQUIRE(last.time <= world.clock(at).ns / 1'000'000 + error);
      highest = std::max(highest, last.counter);
    }
  }
  CHECK(highest > 0);
  CHECK(highest < nodes * (error + 1));
}

// The obviously right way: all events that lead to one, found by going back from cause to cause.
TEST_CASE("clocks: a causal future holds the same events as a search in the graph of causes", "[causality]") {
  using Reach = sim::check::CausalFuture::Reach;
  constexpr std::size_t kEvents = 400;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    sim::World world = group(seed, 5, {.pause = 30_ms, .audience = 1});
    world.start({.latency = sim::Latency::uniform(1_ms, 80_ms)});
    std::vector<std::set<std::uint64_t>> past(1);
    std::map<NodeId, std::uint64_t> latest;
    std::vector<std::pair<std::uint64_t, sim::check::CausalFuture>> followed;
    std::size_t related = 0;
    while (past.size() < kEvents && world.step()) {
      const sim::Happening last = world.happening();
      const NodeId at = world.last().node;
      std::set<std::uint64_t> before;
      for (const std::uint64_t cause : {latest[at], index(last.cause)}) {
        if (cause == 0) continue;
        before.insert(past[cause].begin(), past[cause].end());
        before.insert(cause);
      }
      for (auto& [event, future] : followed) {
        const bool comes_after = before.count(event) > 0;
        related += comes_after ? 1 : 0;
        REQUIRE(future.see(last, at, world.incarnation(at), true) == (comes_after ? Reach::yes : Reach::no));
      }
      latest[at] = index(last.event);
      past.push_back(std::move(before));
      if (past.size() % 20 == 0) {
        const std::vector<NodeId> members = world.directory().systems[0].members;
        followed.emplace_back(index(last.event), sim::check::CausalFuture(sim::check::Cluster<Node>(world, members), at));
      }
    }
    CHECK(related > 100);
  }
}

TEST_CASE("clocks: futures that are followed together agree with single ones, also over crashes", "[causality]") {
  using protocols::clocks::CausalFutures;
  using Reach = sim::check::CausalFuture::Reach;
  sim::World world = group(1, 5, {.pause = 30_ms, .audience = 2});
  world.start({.latency = sim::Latency::uniform(1_ms, 80_ms)});
  const std::vector<NodeId> members = world.directory().systems[0].members;
  CausalFutures together;
  std::map<std::size_t, sim::check::CausalFuture> single;
  std::map<NodeId, std::uint32_t> lives;
  std::set<Reach> answers;
  for (std::size_t event = 1; event <= 3000 && world.step(); ++event) {
    const NodeId at = world.last().node;
    if (event % 23 == 0) ++lives[at];
    const bool taken = event % 7 != 0;
    const CausalFutures::Past past = together.see(world.happening(), at, lives[at], taken);
    for (auto& [slot, future] : single) {
      const Reach reach = future.see(world.happening(), at, lives[at], taken);
      REQUIRE(((past.maybe >> slot & 1U) != 0) == (reach != Reach::no));
      REQUIRE(((past.surely >> slot & 1U) != 0) == (reach == Reach::yes));
      answers.insert(reach);
    }
    if (event % 3 != 0) continue;
    const std::size_t slot = event % CausalFutures::kSlots;
    sim::Sight sight = world.sight(at);
    sight.incarnation = lives[at];
    single.insert_or_assign(slot, sim::check::CausalFuture(sim::check::Cluster<Node>(world, members, sight), at));
    together.follow(slot, world.happening().event, at);
  }
  CHECK(answers.size() == 3);
}

TEST_CASE("clocks: what a node has learned and told nobody, it may forget in a crash", "[causality]") {
  using Reach = sim::check::CausalFuture::Reach;
  sim::World world = group(1, 3, {});
  world.start({});
  REQUIRE(world.step());  // the first node's start
  const std::vector<NodeId> members = world.directory().systems[0].members;
  sim::check::CausalFuture future(sim::check::Cluster<Node>(world, members), NodeId{0});
  const auto event = [](std::uint64_t number, std::uint64_t cause, std::uint32_t from) {
    return sim::Happening{EventId{number}, EventId{cause}, NodeId{from}};
  };
  CHECK(future.see(event(10, 1, 0), NodeId{1}, 0, true) == Reach::yes);
  CHECK(future.see(event(11, 0, 1), NodeId{1}, 1, true) == Reach::unclear);  // it has restarted
  CHECK(future.see(event(12, 11, 1), NodeId{2}, 0, true) == Reach::unclear);
  CHECK(future.see(event(13, 1, 0), NodeId{1}, 1, true) == Reach::yes);
  CHECK(future.see(event(14, 13, 1), NodeId{2}, 0, true) == Reach::yes);
  CHECK(future.see(event(15, 0, 1), NodeId{1}, 2, true) == Reach::yes);  // n3 knows it from this node
  CHECK(future.see(event(16, 0, 2), NodeId{2}, 1, true) == Reach::unclear);
}
