// The library, as the author of an actor uses it, against the rules of Erlang's supervisor and of Pekko's delivery and sharding.
#include <functional>

#include "protocols/compute/actors/claims.hpp"
#include "protocols/compute/actors/spec.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catch.hpp"

namespace actors_test {

using namespace protocols::actors;  // NOLINT(google-build-using-namespace)
using Script = std::function<void(Self&)>;

std::vector<Script> scripts;
std::string heard;
void hear(const std::string& what) { heard += (heard.empty() ? "" : " ") + what; }

struct Do {
  std::size_t script = 0;
  SIM_DESCRIBE(Do, script)
};
Do act(Script script) {
  scripts.push_back(std::move(script));
  return {scripts.size() - 1};
}
void run(Self& self, Do it) {
  const Script copy = scripts[it.script];  // NOLINT(performance-unnecessary-copy-initialization): it may add scripts
  copy(self);
}

struct Word {
  std::string text;
  SIM_DESCRIBE(Word, text)
};

/// Does what it is told. One with a name says when it starts and stops.
struct Puppet {
  std::string name{};
  std::optional<Do> first{};
  std::string words{};
  SIM_DESCRIBE(Puppet, name, first, words)
  using Inbox = sim::Accepts<Do, Word, Terminated, TimedOut, DeadLetter>;
  using Events = sim::Accepts<Word>;

  void start(Self& self) const {
    if (!name.empty()) hear("+" + name);
    if (first) run(self, *first);
  }
  void stopped(Self&) const {
    if (!name.empty()) hear("-" + name);
  }
  void apply(const Word& word) { words += word.text; }
  static void on(Self& self, const Do& it) { run(self, it); }
  void on(Self& self, const Word& word) { hear((self.answered() != 0 ? "answer:" : "") + (words += word.text)); }
  static void on(Self&, const Terminated& it) { hear("terminated:" + sim::enum_name(it.why)); }
  static void on(Self&, const TimedOut&) { hear("timed-out"); }
  static void on(Self&, const DeadLetter& it) { hear("dead:" + sim::enum_name(it.why)); }
};

struct Main {
  SIM_DESCRIBE(Main)
  using Inbox = sim::Accepts<>;
  static void start(Self& self) { self.spawn(Puppet{.first = Do{0}}); }
};

/// Runs a script in one actor of each node. Returns what was heard, and the violated claim if there is one.
std::string play(Script script, const std::vector<std::string>& sets = {}, std::uint64_t seed = 1) {
  scripts = {std::move(script)};
  heard.clear();
  sim::Registry registry;
  registry.add(spec_of<Main>("mine", "a test"));
  registry.add(journal_spec());
  auto document = sim::parse_json(R"({"name": "x", "duration": "10s", "quiet": "0s", "systems": [
    {"protocol": "mine", "nodes": ["n1"], "config": {"journal": "db"}}, {"name": "db", "protocol": "actors-journal", "nodes": 1}]})");
  for (const std::string& set : sets) REQUIRE_FALSE(sim::set_member(*document, set));
  const sim::Loaded loaded = sim::load_scenario(*document, registry);
  for (const sim::Error& error : loaded.errors) FAIL(error.where << ": " << error.what);
  sim::Run whole(*loaded.scenario, seed);
  whole.finish();
  const sim::Report report = whole.report();
  if (report.violation() != nullptr) hear(report.violation()->name);
  return heard;
}

void crash(Self& self) { self.fail("on purpose"); }
void quit(Self& self) { self.stop(); }
template <class M>
void send_later(Self& self, Duration delay, Ref to, const M& message) {
  self.after(delay, act([to, message](Self& later) { later.send(to, message); }));
}

// ---- supervision ----------------------------------------------------------------------------------------------------

TEST_CASE("actors: the three strategies stop in reverse order and start in order", "[actors]") {
  const auto c_fails = [](Strategy strategy, Restart last = Restart::permanent) {
    return play([=](Self& self) {
      self.supervise({.strategy = strategy});
      for (const char* name : {"a", "b", "c"}) self.spawn(Puppet{name}, {.name = name, .restart = Restart::permanent});
      self.spawn(Puppet{"d"}, {.restart = last});
      self.send(named(self.ctx().self(), "c"), act(crash));
    });
  };
  CHECK(c_fails(Strategy::one_for_one) == "+a +b +c +d -c +c");
  CHECK(c_fails(Strategy::one_for_all) == "+a +b +c +d -c -d -b -a +a +b +c +d");
  CHECK(c_fails(Strategy::rest_for_one) == "+a +b +c +d -c -d +c +d");
  CHECK(c_fails(Strategy::one_for_all, Restart::temporary) == "+a +b +c +d -c -d -b -a +a +b +c");
}

TEST_CASE("actors: a child is restarted as its kind says", "[actors]") {
  const auto ends = [](Restart restart, const Script& how) {
    return play([=](Self& self) { self.send(self.spawn(Puppet{"a"}, {.restart = restart}), act(how)); });
  };
  CHECK(ends(Restart::permanent, quit) == "+a -a +a");
  CHECK(ends(Restart::transient, quit) == "+a -a");
  CHECK(ends(Restart::transient, crash) == "+a -a +a");
  CHECK(ends(Restart::temporary, crash) == "+a -a");
  CHECK(play([](Self& self) {
          const Ref child = self.spawn(Puppet{"a"}, {.restart = Restart::permanent});
          self.after(1_s, act([=](Self& later) { later.stop(child); }));
        }) == "+a -a");
}

TEST_CASE("actors: a second restart within five whole seconds ends the supervisor, and its parent decides", "[actors]") {
  const auto second_at = [](Duration when, Restart supervisor) {
    return play([=](Self& self) {
      const Do first = act([](Self& it) { it.spawn(Puppet{"a"}, {.name = "a", .restart = Restart::permanent}); });
      self.watch(self.spawn(Puppet{"s", first}, {.restart = supervisor}));
      for (const Duration at : {1_ms, when}) send_later(self, at, named(self.ctx().self(), "a"), act(crash));
    });
  };
  CHECK(second_at(6_s, Restart::transient) == "+s +a -a +a -a +a");
  CHECK(second_at(5900_ms, Restart::transient) == "+s +a -a +a -a -s terminated:shutdown");
  CHECK(second_at(5_s, Restart::permanent) == "+s +a -a +a -a -s +s +a");
}

TEST_CASE("actors: a restart keeps the mailbox, and loses the state, the timers and the failing message", "[actors]") {
  CHECK(play([](Self& self) {
          const Ref child = self.spawn(Puppet{}, {.restart = Restart::transient});
          self.send(child, Word{"x"});
          self.send(child, act([](Self& it) {
                      it.after(1_s, Word{"!"});
                      it.fail("poison");
                    }));
          self.send(child, Word{"a"});
          self.send(child, Word{"b"});
        }) == "x a ab");
}

TEST_CASE("actors: a child that fails in start() does not loop for ever", "[actors]") {
  CHECK(play([](Self& self) { self.spawn(Puppet{"a", act(crash)}, {.restart = Restart::permanent}); }) == "+a -a +a -a");
}

// ---- mail -----------------------------------------------------------------------------------------------------------

TEST_CASE("actors: a full mailbox, an unknown message and an old address make dead letters", "[actors]") {
  CHECK(play([](Self& self) {
          self.listen_to_dead_letters();
          const Ref small = self.spawn(Puppet{.first = act([](Self& it) { it.pause(1_ms); })}, {.mailbox = 2});
          for (const char* text : {"a", "b", "c"}) self.send(small, Word{text});
          send_later(self, 1_s, small, sim::Text{"?"});
          send_later(self, 2_s, small, act(quit));
          self.after(3_s, act([=](Self& later) {
                       CHECK(later.spawn(Puppet{}).slot == small.slot);
                       later.send(small, Word{"d"});
                     }));
        }) == "dead:mailbox-full a ab dead:unhandled dead:no-actor");
}

struct Closed {
  SIM_DESCRIBE(Closed)
  using Inbox = sim::Accepts<Word, Do>;
  static void on(Self& self, const Word&) { self.stash(); }
  static void on(Self& self, const Do&) {
    self.become(Puppet{.words = "open:"});
    self.unstash_all();
  }
};

TEST_CASE("actors: stashed messages come first after become, and a full stash is a failure", "[actors]") {
  const Script script = [](Self& self) {
    const Ref door = self.spawn(Closed{});
    self.watch(door);
    self.send(door, Word{"a"});
    self.send(door, Word{"b"});
    self.send(door, Do{});
    self.send(door, Word{"c"});
  };
  CHECK(play(script) == "open:a open:ab open:abc");
  CHECK(play(script, {"systems.0.config.stash=1"}) == "terminated:failed");
}

TEST_CASE("actors: an ask gets its answer or a timeout, never both", "[actors]") {
  const auto answered_after = [](Duration delay) {
    return play([=](Self& self) {
      self.listen_to_dead_letters();
      self.ask(self.spawn(Puppet{}), act([=](Self& it) { send_later(it, delay, it.sender(), Word{"yes"}); }), 1_s);
    });
  };
  CHECK(answered_after(900_ms) == "answer:yes");
  CHECK(answered_after(1100_ms) == "timed-out dead:too-late");
}

TEST_CASE("actors: a watch ends exactly once, and kills a watcher that does not listen", "[actors]") {
  CHECK(play([](Self& self) {
          const Ref child = self.spawn(Puppet{});
          self.watch(child);
          self.watch(child);
          self.send(child, act(quit));
          self.after(1_s, act([=](Self& later) { later.watch(child); }));
          self.after(2_s, act([=](Self& later) {
                       later.watch(child);
                       later.unwatch(child);
                     }));
        }) == "terminated:normal terminated:no-actor");
  const Script deaf = [](Self& it) {
    it.watch(named(it.ctx().self(), "nobody"));
    it.become(Closed{});
  };
  CHECK(play([&](Self& self) { self.watch(self.spawn(Puppet{.first = act(deaf)})); }) == "terminated:failed");
}

TEST_CASE("actors: asks and watches cross nodes, and a lost node ends a watch", "[actors]") {
  const auto then = [](const Script& last, const std::string& faults) {
    return play(
        [=](Self& self) {
          if (self.ctx().name() == "n2") return void(self.spawn(Puppet{}, {.name = "far"}));
          const Ref far = named(self.ctx().peers()[1], "far");
          self.watch(far);
          self.ask(far, act([](Self& it) { it.reply(Word{it.ctx().name()}); }), 1_s);
          if (last) send_later(self, 1_s, far, act(last));
        },
        {R"(systems.0.nodes=["n1", "n2"])", "faults=[" + faults + "]"});
  };
  CHECK(then({}, "") == "answer:n2");
  CHECK(then(crash, "") == "answer:n2 terminated:failed");
  for (const char* fault : {"crash", "kill", "partition"})
    CHECK(then({}, std::string(R"({"at": "2s", "for": "2s", ")") + fault + R"(": "n2"})") == "answer:n2 terminated:no-connection");
  CHECK(then({}, R"({"at": "2s", "for": "100ms", "crash": "n2"})") == "answer:n2 terminated:no-connection");
}

TEST_CASE("actors: the seed chooses the order of two senders", "[actors]") {
  const Script two = [](Self& self) {
    for (const char* text : {"a", "b"}) self.send(self.spawn(Puppet{}), act([=](Self& it) { it.reply(Word{text}); }));
  };
  std::set<std::string> orders;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) orders.insert(play(two, {}, seed));
  CHECK(orders == std::set<std::string>{"a ab", "b ba"});
}

TEST_CASE("actors: calls that make no sense are named", "[actors]") {
  for (const Script& wrong : std::vector<Script>{[](Self& self) { self.persist(Word{}); }, [](Self& self) { self.stash(); },
                                                 [](Self& self) { self.send(entity<Puppet>(1), Word{}); },
                                                 [](Self& self) { self.spawn(Puppet{}, {.name = "root"}); }})
    CHECK(play(wrong) == "mine.library-used-rightly");
}

// ---- entities -------------------------------------------------------------------------------------------------------

TEST_CASE("actors: an entity has its persisted state after passivation and after a failure", "[actors]") {
  const Script script = [](Self& self) {
    self.shard(Puppet{"e"});
    const Ref it = entity<Puppet>(7);
    for (const char* text : {"a", "b", "c"}) self.send(it, act([=](Self& e) { e.persist(Word{text}); }));
    send_later(self, 3_s, it, Word{"."});
    send_later(self, 3100_ms, it, act([](Self& e) {
                 e.persist(Word{"lost"});
                 e.fail("before the write");
               }));
    send_later(self, 3200_ms, it, Word{"!"});
  };
  for (const char* every : {"0", "1", "2"}) {
    CHECK(play(script, {"systems.0.config.passivate_after=1s", std::string("systems.0.config.snapshot_every=") + every}) ==
          "+e -e +e abc. -e +e abc! -e");
  }
}

TEST_CASE("actors: messages during a hand-off arrive once and in order", "[actors]") {
  constexpr int kMessages = 400;
  std::vector<int> got;
  std::string homes;
  const Script script = [&](Self& self) {
    self.shard(Puppet{});
    if (self.ctx().name() != "n2") return;
    // All shards begin on n1 and n2. n3 comes later, and the rebalance takes the lowest shard of each.
    for (std::uint64_t id = 0; id < 6; ++id) send_later(self, 500_ms, entity<Puppet>(id), act([](Self&) {}));
    for (int i = 0; i < kMessages; ++i) {
      send_later(self, 1800_ms + 2_ms * i, entity<Puppet>(0), act([&, i](Self& e) {
                   got.push_back(i);
                   if (!homes.ends_with(e.ctx().name())) homes += e.ctx().name();
                 }));
    }
  };
  const std::vector<std::string> sets{R"(systems.0.nodes=["n1", "n2", "n3"])", "systems.0.config.rebalance_interval=2s",
                                      "duration=4s", R"(faults=[{"at": "0s", "for": "1s", "crash": "n3"}])"};
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    CHECK(play(script, sets, seed).empty());
    CHECK(std::exchange(homes, {}) == "n1n3");
    CHECK(got.size() == kMessages);
    CHECK(std::adjacent_find(got.begin(), got.end(), std::greater_equal<>()) == got.end());
    got.clear();
  }
}

TEST_CASE("actors: a rebalance moves what LeastShardAllocationStrategy moves", "[actors]") {
  using Shards = std::vector<std::uint32_t>;
  const auto moved = [](const std::vector<std::uint32_t>& sizes, std::size_t limit) {
    std::map<NodeId, Shards> regions;
    std::uint32_t next = 1;
    for (std::uint32_t node = 0; node < sizes.size(); ++node) {
      for (Shards& shards = regions[NodeId{node}]; shards.size() < sizes[node];) shards.push_back(next++);
    }
    return shards_to_move(regions, limit);
  };
  CHECK(moved({1, 2, 0}, 20) == Shards{2});
  CHECK(moved({4, 4, 0}, 20) == Shards{1, 5});
  CHECK(moved({1, 1, 0}, 20).empty());
  CHECK(moved({1, 9, 0}, 3) == Shards{2, 3, 4});
  CHECK(moved({3, 3, 3, 0}, 20) == Shards{1, 4});
}

TEST_CASE("actors: pair-order agrees with a comparison of all pairs of takes", "[actors]") {
  int overtaken = 0;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    sim::Rng rng(seed, "takes", 0);
    const auto anyone = [&] {
      const auto node = static_cast<std::uint32_t>(rng.below(2));
      return Ref{NodeId{node}, 0, rng.below(2)};
    };
    PairOrder claim;
    std::vector<Take> before;
    for (std::uint64_t i = 1; i <= 30; ++i) {
      const Take take{anyone(), anyone(), rng.below(10) == 0 ? 0 : i + rng.below(4)};
      const bool wrong = take.number != 0 && std::any_of(before.begin(), before.end(), [&](const Take& it) {
                           return it.from == take.from && it.to == take.to && it.number >= take.number;
                         });
      REQUIRE((claim.overtaken_by(take) != 0) == wrong);
      overtaken += wrong ? 1 : 0;
      before.push_back(take);
      if (take.number == 0) std::erase_if(before, [&](const Take& it) { return it.to == take.to; });
    }
  }
  CHECK(overtaken > 20);
}

}  // namespace actors_test
