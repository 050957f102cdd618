// Replicas in the three styles of replication, one handler at a time: Shapiro et al. (INRIA RR-7506, 2.2) for states and
// operations, Almeida, Shoker, Baquero (Delta state replicated data types, 2018, Algorithm 2) for deltas.
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "protocols/eventual/crdt/node.hpp"
#include "protocols/eventual/crdt/tests/crdt_support.hpp"
#include "protocols/eventual/crdt/text_claims.hpp"
#include "protocols/eventual/crdt/types/or_set.hpp"
#include "protocols/eventual/crdt/types/pn_counter.hpp"
#include "sim/node/fixture.hpp"
#include "tests/unit/catch.hpp"

namespace {

using namespace protocols::crdt;  // NOLINT(google-build-using-namespace)
using crdt_test::adding;
using crdt_test::taking;
using sim::NodeId;
using Words = std::set<std::string>;

/// Replica n of three, in a fixture of its own. What it sends is handed over by the test.
template <Crdt T>
struct Site {
  Site(std::uint32_t n, Style style, Mutant planted = Mutant::none, std::uint64_t seed = 1)
      : fixture({.nodes = 3, .self = NodeId{n}, .seed = seed}), replica(empty<T>(), config(style), planted) {
    replica.start(fixture.ctx());
  }
  static Config config(Style style) {
    Config c;
    c.style = style;
    c.delta_buffer = 4;
    c.ops_per_message = 4;
    return c;
  }
  void edit(const typename T::Edit& e) { replica.edit(fixture.ctx(), e); }
  template <class M>
  void gets(NodeId from, const M& m) {
    replica.on(fixture.ctx(), from, m);
  }
  /// Its last message to that node. A copy, because the next handler forgets it.
  template <class M>
  std::optional<M> said(NodeId to) const {
    const M* m = fixture.template sent<M>(to);
    return m == nullptr ? std::nullopt : std::optional<M>(*m);
  }
  /// Makes that peer the next one for anti-entropy.
  void gossips_with(NodeId to) {
    for (int i = 0; i < 100; ++i) {
      replica.on(fixture.ctx(), GossipTimer{});
      for (const sim::Effect& e : fixture.effects()) {
        if (e.kind == sim::EffectKind::send && e.to == to) return;
      }
    }
  }
  void restarts() {
    replica = Replica(empty<T>(), replica.config, replica.mutant);
    replica.start(fixture.ctx());
  }
  /// The value that its user sees.
  auto value() const { return replica.state.as<T>().value(); }
  sim::Fixture fixture;
  Replica replica;
};

constexpr NodeId kA{0};
constexpr NodeId kB{1};
constexpr NodeId kC{2};

}  // namespace

TEST_CASE("crdt replica: a state is merged, and one that brings nothing changes nothing", "[crdt]") {
  Site<OrSet> a(0, Style::state);
  Site<OrSet> b(1, Style::state);
  a.edit(adding("x"));
  b.edit(adding("y"));
  a.gossips_with(kB);
  const auto message = a.said<StateMessage>(kB);
  REQUIRE(message);
  b.gets(kA, *message);
  CHECK(b.value() == Words{"x", "y"});
  const auto changes = b.replica.changes;
  b.gets(kA, *message);
  CHECK(b.replica.changes == changes);
}

TEST_CASE("crdt replica: an edit waits for the disk before it is told", "[crdt]") {
  for (const Style style : {Style::op, Style::delta}) {
    Site<OrSet> a(0, style);
    a.edit(adding("x"));
    CHECK(a.fixture.disk().written() > a.fixture.disk().synced());
    for (const sim::Effect& e : a.fixture.effects()) CHECK(e.kind != sim::EffectKind::send_at_once);
    a.restarts();
    CHECK(a.value() == Words{"x"});
    CHECK(a.replica.known.of(a.replica.id) == 1);
  }
}

TEST_CASE("crdt 2.2.2: an operation that comes again is dropped, applied again it counts twice", "[crdt]") {
  for (const Mutant planted : {Mutant::none, Mutant::op_twice}) {
    Site<PnCounter> a(0, Style::op);
    Site<PnCounter> b(1, Style::op, planted);
    a.edit({5});
    const auto op = *a.said<Ops>(kB);
    b.gets(kA, op);
    b.gets(kA, op);
    CHECK(b.value() == (planted == Mutant::none ? 5 : 10));
  }
}

TEST_CASE("crdt 2.2.2: an operation waits for those that it depends on", "[crdt]") {
  for (const Mutant planted : {Mutant::none, Mutant::no_causal_order}) {
    Site<OrSet> a(0, Style::op);
    Site<OrSet> b(1, Style::op);
    Site<OrSet> c(2, Style::op, planted);
    a.edit(adding("x"));
    const auto add = *a.said<Ops>(kB);
    b.gets(kA, add);
    b.edit(taking("x"));
    const auto remove = *b.said<Ops>(kC);
    c.gets(kB, remove);
    CHECK(c.replica.waiting.size() == (planted == Mutant::none ? 1U : 0U));
    c.gets(kA, add);
    CHECK(c.replica.waiting.empty());
    CHECK(c.value().empty() == (planted == Mutant::none));
  }
}

TEST_CASE("crdt replica: no operation waits for one that was lost with its source's disk", "[crdt]") {
  Site<GSet> a(0, Style::op);
  Site<GSet> b(1, Style::op);
  a.edit(adding("lost"));
  a.edit(adding("x"));
  b.gets(kA, *a.said<Ops>(kB));
  REQUIRE(b.replica.waiting.size() == 1);
  a.gossips_with(kB);
  b.gets(kA, *a.said<Have>(kB));
  CHECK(b.replica.waiting.size() == 1);  // the source still has the first
  a.fixture.disk().wipe();
  a.restarts();
  a.gossips_with(kB);
  b.gets(kA, *a.said<Have>(kB));
  CHECK(b.replica.waiting.empty());
}

TEST_CASE("crdt replica: who says what it has gets what it lacks, and asks on after a full answer", "[crdt]") {
  Site<GSet> a(0, Style::op);
  Site<GSet> b(1, Style::op);
  for (int i = 0; i < 6; ++i) a.edit(adding("x" + std::to_string(i)));
  b.gossips_with(kA);
  auto have = b.said<Have>(kA);
  REQUIRE(have);
  a.gets(kB, *have);
  auto ops = a.said<Ops>(kB);
  REQUIRE(ops);
  CHECK(ops->ops.size() == 4);
  b.gets(kA, *ops);
  have = b.said<Have>(kA);
  REQUIRE(have);
  a.gets(kB, *have);
  ops = a.said<Ops>(kB);
  REQUIRE(ops);
  CHECK(ops->ops.size() == 2);
  b.gets(kA, *ops);
  CHECK(b.value().size() == 6);
  CHECK_FALSE(b.said<Have>(kA));
}

TEST_CASE("crdt replica: operations that all have are forgotten, and who lacks them nevertheless gets the state", "[crdt]") {
  Site<GSet> a(0, Style::op);
  Site<GSet> b(1, Style::op);
  a.edit(adding("x"));
  b.gets(kA, *a.said<Ops>(kB));
  b.gossips_with(kA);
  const Have from_b = *b.said<Have>(kA);
  a.gets(kB, from_b);
  a.gossips_with(kC);
  CHECK(a.replica.ops.size() == 1);  // nothing is known of n2
  a.gets(kC, from_b);
  a.gossips_with(kB);
  CHECK(a.replica.ops.empty());
  Site<GSet> fresh(2, Style::op, Mutant::none, 9);
  fresh.edit(adding("z"));
  fresh.gossips_with(kA);
  a.gets(kC, *fresh.said<Have>(kA));
  const auto state = a.said<StateMessage>(kC);
  REQUIRE(state);
  fresh.gets(kA, *state);
  CHECK(fresh.value() == Words{"x", "z"});
}

TEST_CASE("crdt replica: a long log survives a restart, also after parts of it were forgotten", "[crdt]") {
  Site<GSet> a(0, Style::op);
  Site<GSet> b(1, Style::op);
  sim::Rng rng(1);
  std::size_t longest = 0;
  for (int round = 0; round < 40; ++round) {
    for (std::uint64_t edits = rng.below(100); edits > 0; --edits) {
      b.edit(adding("b"));
      a.gets(kB, *b.said<Ops>(kA));
      a.edit(adding("a"));
    }
    // The peers confirm any number of edits of each writer, so operations also go from the middle of the log.
    VersionVector confirmed;
    for (const auto& [writer, count] : a.replica.known.counts) confirmed.raise(writer, rng.below(count + 1));
    a.gets(kB, Have{b.replica.id, confirmed});
    a.gets(kC, Have{{kC, 1}, confirmed});
    a.gossips_with(kB);
    a.edit(adding("a"));
    const std::vector<LoggedOp> log = a.replica.ops;
    REQUIRE(std::ranges::none_of(log, [&](const LoggedOp& op) { return confirmed.has(op.dot); }));
    longest = std::max(longest, log.size());
    a.restarts();
    REQUIRE(a.replica.ops == log);
  }
  CHECK(longest > 256);
}

TEST_CASE("crdt algorithm 2: an interval behind a gap is refused, and comes again from the acknowledgement on", "[crdt]") {
  for (const Mutant planted : {Mutant::none, Mutant::delta_gap}) {
    Site<OrSet> a(0, Style::delta);
    Site<OrSet> b(1, Style::delta, planted);
    a.edit(adding("x"));
    b.gets(kA, *a.said<Interval>(kB));
    a.gets(kB, *b.said<Joined>(kA));
    a.edit(adding("y"));  // lost
    a.edit(adding("z"));
    b.gets(kA, *a.said<Interval>(kB));
    const auto ack = b.said<Joined>(kA);
    REQUIRE(ack);
    a.gets(kB, *ack);
    if (planted == Mutant::delta_gap) {
      CHECK(ack->until == 3);
      CHECK(b.value() == Words{"x", "z"});  // and "y" never comes
      continue;
    }
    CHECK(ack->until == 1);
    CHECK(b.value() == Words{"x"});
    a.gossips_with(kB);
    const auto again = a.said<Interval>(kB);
    REQUIRE(again);
    CHECK(again->since == 1);
    CHECK(again->until == 3);
    CHECK(again->delta.as<OrSet>().value() == Words{"y", "z"});  // no more than that
    b.gets(kA, *again);
    CHECK(b.replica.state == a.replica.state);
  }
}

TEST_CASE("crdt algorithm 2: deltas that all have acknowledged are forgotten, who lacks forgotten ones gets the state", "[crdt]") {
  Site<OrSet> a(0, Style::delta);
  Site<OrSet> b(1, Style::delta);
  for (int i = 0; i < 6; ++i) a.edit(adding("x" + std::to_string(i)));
  CHECK(a.replica.deltas.size() == 4);  // its buffer
  a.gossips_with(kB);
  const auto whole = a.said<Interval>(kB);
  REQUIRE(whole);
  CHECK(whole->since == 0);
  b.gets(kA, *whole);
  CHECK(b.value().size() == 6);
  const Joined ack = *b.said<Joined>(kA);
  a.gets(kB, ack);
  a.gets(kC, Joined{{kC, 1}, ack.of, ack.until});
  a.gossips_with(kB);
  CHECK(a.replica.deltas.empty());
}

TEST_CASE("crdt replica: of a text's delta only what is new is passed on", "[crdt][text]") {
  Site<Text> a(0, Style::delta);
  Site<Text> b(1, Style::delta);
  a.edit({0, 0, "one"});
  const auto first = *a.said<Interval>(kB);
  a.edit({0, 1, ""});
  b.gets(kA, first);
  a.gossips_with(kB);  // nothing is acknowledged, so this has the first again
  const auto both = *a.said<Interval>(kB);
  REQUIRE(both.delta.as<TextChange>().inserts.size() > 0);
  b.gets(kA, both);
  CHECK(b.value() == "ne");
  REQUIRE(b.replica.deltas.size() == 2);
  CHECK(b.replica.deltas[1].as<TextChange>().inserts.empty());
  CHECK(b.replica.deltas[1].as<TextChange>().erased.size() == 1);
}

TEST_CASE("crdt replica: it keeps its id through a crash and takes a new one with an empty disk", "[crdt]") {
  for (const Mutant planted : {Mutant::none, Mutant::id_reused}) {
    Site<OrSet> a(0, Style::delta, planted);
    const ReplicaId before = a.replica.id;
    a.restarts();
    CHECK(a.replica.id == before);
    a.fixture.disk().wipe();
    a.restarts();
    CHECK((a.replica.id == before) == (planted == Mutant::id_reused));
  }
}

TEST_CASE("crdt replica: no two lives without a disk draw the same id", "[crdt]") {
  std::set<ReplicaId> ids;
  for (std::uint64_t seed = 1; seed <= 5'000; ++seed) ids.insert(Site<GSet>(0, Style::op, Mutant::none, seed).replica.id);
  CHECK(ids.size() == 5'000);
}

TEST_CASE("crdt replica: a peer under a new id is sent everything again", "[crdt]") {
  Site<OrSet> a(0, Style::delta);
  Site<OrSet> b(1, Style::delta);
  a.edit(adding("x"));
  b.gets(kA, *a.said<Interval>(kB));
  a.gets(kB, *b.said<Joined>(kA));
  CHECK(a.replica.peers.at(kB).acknowledged == 1);
  b.fixture.disk().wipe();
  b.restarts();
  b.gossips_with(kA);
  const auto hello = b.said<Interval>(kA);
  REQUIRE(hello);
  a.gets(kB, *hello);
  CHECK(a.replica.peers.at(kB).acknowledged == 0);
  a.gossips_with(kB);
  b.gets(kA, *a.said<Interval>(kB));
  CHECK(b.value() == Words{"x"});
}

TEST_CASE("crdt replica: one that hears more of its own edits than it knows takes a new id", "[crdt]") {
  Site<OrSet> a(0, Style::delta);
  Site<OrSet> b(1, Style::delta);
  const sim::Disk old = a.fixture.disk();
  a.edit(adding("x"));
  b.gets(kA, *a.said<Interval>(kB));
  const ReplicaId before = a.replica.id;
  a.fixture.disk() = old;  // restored from a backup
  a.restarts();
  REQUIRE(a.replica.id == before);
  b.gossips_with(kA);
  a.gets(kB, *b.said<Interval>(kA));
  CHECK(a.replica.id != before);
  CHECK(a.value() == Words{"x"});
  // Its known edits count as its first delta, so that no peer takes the next one for the first.
  a.edit(adding("y"));
  Site<OrSet> c(2, Style::delta);
  c.gets(kA, *a.said<Interval>(kC));
  CHECK(c.replica.known.counts.empty());
  a.gossips_with(kC);
  c.gets(kA, *a.said<Interval>(kC));
  CHECK(c.value() == Words{"x", "y"});
}

TEST_CASE("crdt claims: a mixed list is told from one in which words stay together", "[crdt][text]") {
  const auto letter = [](std::uint32_t who, std::uint64_t n, Dot left, Dot right) {
    return TextItem{{Dot{{NodeId{who}, 1}, n}, who == 1 ? "a" : "b", left, right}, false};
  };
  const auto dot = [](std::uint32_t who, std::uint64_t n) { return Dot{{NodeId{who}, 1}, n}; };
  const Dot none{};
  // Forwards: a1 a2 and b1 b2.
  const TextItem a1 = letter(1, 1, none, none);
  const TextItem a2 = letter(1, 2, dot(1, 1), none);
  const TextItem b1 = letter(2, 1, none, none);
  const TextItem b2 = letter(2, 2, dot(2, 1), none);
  CHECK_FALSE(interleaved({a1, a2, b1, b2}));
  CHECK(interleaved({a1, b1, a2, b2}));
  // Backwards: each is typed before the last.
  const TextItem c2 = letter(1, 2, none, dot(1, 1));
  const TextItem d2 = letter(2, 2, none, dot(2, 1));
  CHECK_FALSE(interleaved({c2, a1, d2, b1}));
  CHECK(interleaved({c2, d2, a1, b1}));
}
