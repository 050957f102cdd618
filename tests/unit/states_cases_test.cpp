// Small protocols on which a search and a sweep could disagree: namesakes, disks, clocks, durations, settings and members.
#include "sim/script/script.hpp"
#include "tests/unit/states_bench.hpp"

namespace {

using namespace sim::literals;
using sim::Ctx;
using sim::NodeId;
using sim::check::Cluster;
using sim::check::Violation;
using sim::states::Searched;
using states_tests::calls_it_checked;
using states_tests::Trial;

namespace reads {
struct Request {
  int key = 0;
  SIM_DESCRIBE(Request, key)
};
}  // namespace reads
namespace writes {
struct Request {
  int key = 0;
  SIM_DESCRIBE(Request, key)
};
}  // namespace writes
template <int N>
struct Phase {
  SIM_DESCRIBE(Phase)
};
struct Go {
  SIM_DESCRIBE(Go)
};
struct Later {
  SIM_DESCRIBE(Later)
};
struct Ask {
  SIM_DESCRIBE(Ask)
};
struct Debit {
  int n = 0;
  SIM_DESCRIBE(Debit, n)
};
struct Credit {
  int n = 0;
  SIM_DESCRIBE(Credit, n)
};

bool first(const Ctx& ctx) { return ctx.self() == ctx.peers().front(); }

template <class N, class Bad>
sim::check::Spec<N> spec_with(Bad is_bad) {
  sim::check::Spec<N> spec("case", "a small case");
  spec.always("good", "the bad state is not reached", [is_bad](const Cluster<N>& c, NodeId id) -> Violation {
    if (is_bad(c, id)) return "it is";
    return {};
  });
  return spec;
}
template <class N>
sim::check::Spec<N> spec_of() {
  return spec_with<N>([](const Cluster<N>& c, NodeId id) { return c.node(id).bad; });
}

std::string reason(const Searched& searched) {
  const sim::check::Caveat* gap = searched.caveats.undecided();
  return gap == nullptr ? "" : gap->what;
}

// ---- namesakes ---------------------------------------------------------------------------------------------------------

/// Both are on their way, and only the order "writes first" is bad.
struct SameName {
  bool read = false;
  bool bad = false;
  SIM_DESCRIBE(SameName, read, bad)
  using Inbox = sim::Accepts<reads::Request, writes::Request>;
  void start(Ctx& ctx) {
    if (!first(ctx)) return;
    ctx.send(ctx.peers()[1], reads::Request{1});
    ctx.send(ctx.peers()[1], writes::Request{1});
  }
  void on(Ctx&, NodeId, const reads::Request&) { read = true; }
  void on(Ctx&, NodeId, const writes::Request&) { bad = !read; }
};

struct SameTimer {
  bool bad = false;
  SIM_DESCRIBE(SameTimer, bad)
  using Inbox = sim::Accepts<Phase<1>, Phase<2>>;
  void start(Ctx& ctx) {
    if (ctx.choose("phase", 2) == 0) return ctx.set_timer(Phase<1>{}, 1_ms);
    ctx.set_timer(Phase<2>{}, 1_ms);
  }
  void on(Ctx&, const Phase<1>&) {}
  void on(Ctx&, const Phase<2>&) { bad = true; }
};

struct SameSlot {
  bool bad = false;
  SIM_DESCRIBE(SameSlot, bad)
  using Inbox = sim::Accepts<Go>;
  void start(Ctx& ctx) {
    ctx.save(reads::Request{1});
    bad = ctx.saved<writes::Request>().key != 0;
    ctx.save(writes::Request{2});
    ctx.set_timer(Go{}, 10_ms);
  }
  void on(Ctx& ctx, const Go&) { bad = ctx.saved<reads::Request>().key != 1 || ctx.saved<writes::Request>().key != 2; }
};

template <int N>
struct Job {
  int steps = N;
  SIM_DESCRIBE(Job, steps)
  struct State {
    SIM_DESCRIBE(State)
  };
  static sim::Task<> run(sim::Proc p, Job, State&) { co_await p.sleep(10_s); }
};

/// Durable scripts of two types with one name have a journal each.
struct SameJournal {
  sim::Scripts<Job<1>> ones{sim::Durability::durable};
  sim::Scripts<Job<2>> twos{sim::Durability::durable};
  bool bad = false;
  SIM_DESCRIBE(SameJournal, ones, twos, bad)
  using Inbox = sim::Accepts<>;
  void start(Ctx& ctx) {
    ones.recover(ctx);
    twos.recover(ctx);
    if (ctx.saved<Debit>().n == 0) {
      ctx.save(Debit{1});
      ones.begin(ctx, 1, {});
      twos.begin(ctx, 2, {});
    }
    bad = ones.running().size() != 1 || twos.running().size() != 1 || !twos.contains(2);
  }
};

// ---- disks -------------------------------------------------------------------------------------------------------------

struct TwoSaves {
  bool bad = false;
  SIM_DESCRIBE(TwoSaves, bad)
  using Inbox = sim::Accepts<Go>;
  void start(Ctx& ctx) {
    bad = ctx.saved<Debit>().n != ctx.saved<Credit>().n;
    if (ctx.saved<Debit>().n == 0) ctx.set_timer(Go{}, 100_ms);
  }
  void on(Ctx& ctx, const Go&) {
    ctx.save(Debit{1});
    ctx.save(Credit{1});
  }
};

/// Writes the records 1, 2 and 3 at once, and has them as a number after a crash.
struct ThreeRecords {
  int digits = 0;
  SIM_DESCRIBE(ThreeRecords, digits)
  using Inbox = sim::Accepts<>;
  void start(Ctx& ctx) {
    auto log = ctx.log<int>("log");
    for (std::uint64_t i = log.first(); i <= log.last(); ++i) digits = digits * 10 + log.at(i);
    for (const int record : {1, 2, 3}) log.append(record);
  }
};

/// A read comes in a later step than the write, and is answered without waiting for the disk.
struct DirtyRead {
  int value = 0;
  SIM_DESCRIBE(DirtyRead, value)
  using Inbox = sim::Accepts<Go, Ask, Credit>;
  void start(Ctx& ctx) {
    value = ctx.saved<Credit>().n;
    ctx.set_timer(Go{}, first(ctx) ? 100_ms : 101_ms);
  }
  void on(Ctx& ctx, const Go&) {
    if (!first(ctx)) return ctx.send(ctx.peers().front(), Ask{});
    value = 1;
    ctx.save(Credit{1});
  }
  void on(Ctx& ctx, NodeId from, const Ask&) { ctx.send_at_once(from, Credit{value}); }
  void on(Ctx&, NodeId, const Credit& credit) { value = credit.n; }
};

/// Trusts that Debit comes before Credit. `kHurries`: Credit does not wait for the disk.
template <bool kHurries>
struct InOrder {
  bool bad = false;
  SIM_DESCRIBE(InOrder, bad)
  using Inbox = sim::Accepts<Debit, Credit>;
  void start(Ctx& ctx) {
    if (!first(ctx) || ctx.saved<Debit>().n != 0) return;
    ctx.save(Debit{1});
    ctx.send(ctx.peers()[1], Debit{1});
    if (kHurries) return ctx.send_at_once(ctx.peers()[1], Credit{});
    ctx.send(ctx.peers()[1], Credit{});
  }
  void on(Ctx&, NodeId, const Debit&) {}
  void on(Ctx&, NodeId, const Credit&) {}
};

// ---- time --------------------------------------------------------------------------------------------------------------

/// The server lets a lease expire when the next request comes. The holder never lets go.
struct LazyLease {
  bool taken = false;
  bool holds = false;
  sim::Time until{};
  SIM_DESCRIBE(LazyLease, taken, holds, until)
  using Inbox = sim::Accepts<Go, Ask, Credit>;
  void start(Ctx& ctx) {
    if (!first(ctx)) ctx.set_timer(Go{}, ctx.jitter(1_ms, 500_ms));
  }
  void on(Ctx& ctx, const Go&) { ctx.send(ctx.peers().front(), Ask{}); }
  void on(Ctx& ctx, NodeId from, const Ask&) {
    if (taken && ctx.now() < until) return;
    taken = true;
    until = ctx.now() + 100_ms;
    ctx.send(from, Credit{});
  }
  void on(Ctx&, NodeId, const Credit&) { holds = true; }
};

/// Go takes from 10 ms to `kLongest`, and must fire before Later.
template <int kLongest>
struct Ordered {
  bool ready = false;
  bool bad = false;
  SIM_DESCRIBE(Ordered, ready, bad)
  using Inbox = sim::Accepts<Go, Later>;
  void start(Ctx& ctx) {
    ctx.set_timer(Go{}, ctx.jitter(10_ms, 1_ms * kLongest));
    ctx.set_timer(Later{}, 1_s);
  }
  void on(Ctx&, const Go&) { ready = true; }
  void on(Ctx&, const Later&) { bad = !ready; }
};

/// The second node has given up after 100 ms, and then a message of the first comes.
struct TooLate {
  bool gave_up = false;
  bool bad = false;
  SIM_DESCRIBE(TooLate, gave_up, bad)
  using Inbox = sim::Accepts<Later, Ask>;
  void start(Ctx& ctx) {
    if (first(ctx)) return ctx.send(ctx.peers()[1], Ask{});
    ctx.set_timer(Later{}, 100_ms);
  }
  void on(Ctx&, const Later&) { gave_up = true; }
  void on(Ctx&, NodeId, const Ask&) { bad = gave_up; }
};

struct Lucky {
  bool bad = false;
  SIM_DESCRIBE(Lucky, bad)
  using Inbox = sim::Accepts<>;
  void start(Ctx& ctx) { bad = ctx.choose_for_run("luck", 1000) == 0; }
};

// ---- members -----------------------------------------------------------------------------------------------------------

/// The newest member takes over at once, and the old one learns that only at its timer.
struct Newest {
  bool leads = false;
  SIM_DESCRIBE(Newest, leads)
  using Inbox = sim::Accepts<Go>;
  void start(Ctx& ctx) { on(ctx, Go{}); }
  void on(Ctx& ctx, const Go&) {
    leads = ctx.self() == ctx.peers().back();
    ctx.set_timer(Go{}, 10_ms);
  }
};

}  // namespace

TEST_CASE("a search tells messages and timers with one name apart, and so does the run of its counterexample", "[states]") {
  const Trial messages(spec_of<SameName>(), 2);
  CHECK(messages.failing_seeds(20) > 0);
  const Searched found = messages.search();
  REQUIRE(found.counterexample);
  CHECK(found.tally.depth == 1);
  const sim::Decisions& decisions = found.counterexample->decisions;
  CHECK(decisions.moves.back().namesake == 1);
  const auto read = sim::read_decisions(to_value(decisions, messages.scenario), messages.scenario, "");
  REQUIRE(read.ok());
  CHECK(read->moves.back().namesake == 1);

  CHECK(Trial(spec_of<SameTimer>(), 1).search().counterexample);
}

TEST_CASE("types with one name have their own places on a disk", "[states]") {
  const auto spec = spec_with<SameSlot>([](const Cluster<SameSlot>& c, NodeId id) {
    return c.node(id).bad || c.saved<reads::Request>(id).key != 1 || c.saved<writes::Request>(id).key != 2;
  });
  const Trial slots(spec, 1);
  CHECK(slots.failing_seeds(3) == 0);
  CHECK(calls_it_checked(slots.search()));
  sim::Run run(slots.scenario, 1);
  run.finish();
  std::string shown;
  run.world().disk(NodeId{0}).json(shown);
  CHECK(shown == R"({"slots":{"Request":{"key":1},"Request#2":{"key":2}},"logs":{},"files":{}})");

  const Trial journals(spec_of<SameJournal>(), 1, "", R"(, "faults": [{"at": "100ms", "for": "100ms", "crash": "n1"}])");
  CHECK(journals.failing_seeds(3) == 0);
}

TEST_CASE("a crash keeps each unsynced value by itself, and a prefix of a log", "[states]") {
  const Trial saves(spec_of<TwoSaves>(), 1, "", R"(, "faults": [{"at": "50ms", "for": "100ms", "crash": "n1", "in_save": true}])");
  CHECK(saves.failing_seeds(20) > 0);
  CHECK(saves.search({.crashes = 1}).counterexample);

  std::set<int> kept;
  const auto spec = spec_with<ThreeRecords>([&](const Cluster<ThreeRecords>& c, NodeId id) {
    kept.insert(c.node(id).digits);
    return false;
  });
  CHECK(calls_it_checked(Trial(spec, 1).search({.crashes = 1})));
  CHECK(kept == std::set<int>{0, 1, 12, 123});
}

TEST_CASE("a write stays unsynced over later steps", "[states]") {
  const auto spec = spec_with<DirtyRead>(
      [](const Cluster<DirtyRead>& c, NodeId) { return c.up(NodeId{0}) && c.node(NodeId{1}).value > c.node(NodeId{0}).value; });
  const Trial trial(spec, 2, R"(, "fsync": "50ms")", R"(, "faults": [{"at": "120ms", "for": "100ms", "crash": "n1"}])");
  CHECK(trial.failing_seeds(20) > 0);
  CHECK(trial.search({.crashes = 1}).counterexample);
  CHECK(reason(trial.search()) == "faults");
}

TEST_CASE("a search does not trust a fifo link where a message need not wait for the disk", "[states]") {
  const std::string fifo = R"(, "network": {"fifo": true})";
  CHECK(calls_it_checked(Trial(spec_of<InOrder<false>>(), 2, "", fifo).search()));
  CHECK(reason(Trial(spec_of<InOrder<true>>(), 2, "", fifo).search()) == "the order of the messages of n1");
  CHECK(calls_it_checked(Trial(spec_of<InOrder<true>>(), 2).search()));
}

TEST_CASE("no claim counts as checked if a node reads its clock, or a server draws", "[states]") {
  const auto spec =
      spec_with<LazyLease>([](const Cluster<LazyLease>& c, NodeId) { return c.node(NodeId{1}).holds && c.node(NodeId{2}).holds; });
  const Trial lease(spec, 3);
  CHECK(lease.failing_seeds(20) > 0);
  const Searched searched = lease.search();
  CHECK_FALSE(calls_it_checked(searched));
  CHECK(reason(searched) == "the clock of n1");
  const Searched on_trust = lease.search({.ignore_clocks = true});
  CHECK(calls_it_checked(on_trust));
  CHECK(on_trust.caveats.assumed.size() == 1);

  CHECK(reason(Trial(spec_of<Lucky>(), 1).search()) == "luck");
}

TEST_CASE("a counterexample says if its order cannot happen in time", "[states]") {
  const auto needs = [](const Trial& trial) {
    const Searched searched = trial.search();
    REQUIRE(searched.counterexample);
    CHECK((trial.failing_seeds(50) == 0) == !searched.caveats.assumed.empty());
    return searched.caveats.assumed.empty() ? "" : searched.caveats.assumed.front().why;
  };
  CHECK(needs(Trial(spec_of<Ordered<10>>(), 1)) == "Go at n1 fires within 10ms; Later at n1 needs 1s");
  CHECK(needs(Trial(spec_of<Ordered<2000>>(), 1)).empty());
  CHECK(needs(Trial(spec_of<TooLate>(), 2)) == "Ask from n1 to n2 takes at most 7ms; Later at n2 needs 100ms");
  CHECK(needs(Trial(spec_of<TooLate>(), 2, "", R"(, "network": {"latency": {"uniform": ["1ms", "200ms"]}})")).empty());
}

TEST_CASE("a setting that is not used is named, and no claim counts as checked unless the bounds cover it", "[states]") {
  struct Row {
    std::string members;
    std::string named;
    std::optional<sim::states::Bounds> covered_by;
  };
  const std::vector<Row> rows{
      {R"("network": {"duplicate": "20%"})", "network.duplicate", {{.duplicates = 1}}},
      {R"("network": {"links": [{"from": "n1", "to": "n2", "duplicate": "1%"}]})", "network.duplicate", {{.duplicates = 1}}},
      {R"("network": {"loss": "5%", "fifo": true})", "network.loss", {{.losses = 1}}},
      {R"("network": {"corrupt": "5%", "checksum": false})", "network.corrupt", {}},
      {R"("faults": [{"at": "1ms", "kill": "n1"}])", "faults", {{.crashes = 1}}},
      {R"("faults": [{"at": "1ms", "crash": "n1", "wipe": true}])", "faults", {}},
      {R"("faults": [{"at": "1ms", "spawn": "case"}])", "faults", {{.changes = 1}}},
  };
  for (const Row& row : rows) {
    CAPTURE(row.members);
    const Trial trial(spec_of<InOrder<false>>(), 2, "", ", " + row.members);
    CHECK(reason(trial.search()) == row.named);
    const Searched wider = trial.search(row.covered_by.value_or(sim::states::Bounds{.losses = 1, .duplicates = 1, .crashes = 1}));
    CHECK(calls_it_checked(wider) == row.covered_by.has_value());
    REQUIRE(wider.caveats.not_checked.size() == 1);
    CHECK(wider.caveats.not_checked.front().what == row.named);
  }
}

TEST_CASE("a search adds and retires members, and the engine repeats that", "[states]") {
  const auto two_lead = [](std::size_t members) {
    return spec_with<Newest>([members](const Cluster<Newest>& c, NodeId) {
      const auto leads = [&](NodeId id) { return c.node(id).leads; };
      if (members == 1) return c.members().size() == 1 && leads(NodeId{0}) && leads(NodeId{1});
      return std::count_if(c.members().begin(), c.members().end(), leads) > 1;
    });
  };
  using Kind = sim::search::Move::Kind;
  for (const auto& [members, kind] : {std::pair(std::size_t{3}, Kind::spawn), std::pair(std::size_t{1}, Kind::retire)}) {
    const Trial trial(two_lead(members), 2);
    CHECK(calls_it_checked(trial.search()));
    const Searched found = trial.search({.changes = 1});
    REQUIRE(found.counterexample);
    CHECK(found.counterexample->decisions.moves.at(2).kind == kind);
  }
}
